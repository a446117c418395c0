import { Chalk } from 'chalk';
import { printable } from './printable.ts';
import { wrap } from './wrap.ts';

export interface TextOptions {
  /** Whether to use colour; true only for a terminal that supports it. */
  readonly colour: boolean;
  /** Whether to print the statistics and the evidence, too. */
  readonly verbose?: boolean;
  /** Width of the terminal; absent for a file, in which a sentence stays one line. */
  readonly columns?: number;
}

/** A cause must stay one line, even if an error message has several. */
export function oneLine(text: string): string {
  return printable(text.replace(/\s*[\r\n]+\s*/g, ' '));
}

/** Breaks prose between words, because a terminal would break it inside one. */
export function fitted({ columns }: TextOptions, text: string): string {
  return columns === undefined ? text : wrap(text, columns);
}

const PAINT = new Chalk({ level: 1 });
const STYLES = { valid: PAINT.green, unknown: PAINT.yellow, invalid: PAINT.red, plain: PAINT };

/** Text in bold, in the colour of a verdict. */
export function painted({ colour }: TextOptions, style: keyof typeof STYLES, text: string): string {
  return colour ? STYLES[style].bold(text) : text;
}

/**
 * Truncates to `most` characters, between two words unless the last is very long. The default suits
 * a cause, which the report has in full. For a sentence, `abridged` leaves out whole clauses.
 */
export function shortened(text: string, most = 160): string {
  if (text.length <= most) return text;
  const end = text.lastIndexOf(' ', most - ' …'.length);
  return end < most / 4 ? `${text.slice(0, most - 1)}…` : `${text.slice(0, end)} …`;
}

/** Joins the non-empty parts. */
export function joined(parts: readonly (string | false | undefined)[], between = '\n'): string {
  return parts.filter(Boolean).join(between);
}
