import { Chalk } from 'chalk';
import { printable } from './printable.ts';

export interface TextOptions {
  /** Whether to colour: true only for a terminal that wants it. */
  readonly colour: boolean;
}

/** A cause must stay one line, even if an error message has several. */
export function oneLine(text: string): string {
  return printable(text.replace(/\s*[\r\n]+\s*/g, ' '));
}

const PAINT = new Chalk({ level: 1 });
const STYLES = { valid: PAINT.green, unknown: PAINT.yellow, invalid: PAINT.red, plain: PAINT };

/** A text in bold, and in the colour of a verdict. */
export function painted({ colour }: TextOptions, style: keyof typeof STYLES, text: string): string {
  return colour ? STYLES[style].bold(text) : text;
}

/** At most so many characters; by default those of a cause, whose report has the rest. */
export function shortened(text: string, most = 160): string {
  return text.length > most ? `${text.slice(0, most - 1)}…` : text;
}

/** The parts that there are, with a line feed or a blank line between them. */
export function joined(parts: readonly (string | false | undefined)[], between = '\n'): string {
  return parts.filter(Boolean).join(between);
}
