/** The line that shows the progress of any long work. */
import { count, counted } from '../../base/counted.ts';
import { RESULT_COLUMNS } from '../../reports/text/row-lines.ts';

export const ERASE_LINE = '\r\u001b[2K';
const BETWEEN = ' · ';

/** Where progress is printed: standard error, or a mock. */
export interface ProgressStream {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

/** A list has shorter alternatives after the text. `false` stands for a part that is left out. */
export type ProgressPart = string | readonly string[] | false;

/** A terminal wraps after its last column, and a wrapped line cannot be erased. */
export function widthOf({ columns }: ProgressStream): number {
  return columns ? columns - 1 : RESULT_COLUMNS;
}

/**
 * On a terminal a line that the next one overwrites, and elsewhere a line of its own. A part that
 * does not fit is left out, so the most important come first.
 */
export function progressLine(parts: readonly ProgressPart[], stream: ProgressStream): string {
  let line = '';
  for (const part of parts) {
    const longer = [part || []].flat().map((text) => (line === '' ? text : line + BETWEEN + text));
    line = longer.find(({ length }) => length <= widthOf(stream)) ?? line;
  }
  return stream.isTTY === true ? ERASE_LINE + line : `${line}\n`;
}

/** What a run or a soak has done so far. */
export interface WorkDone {
  readonly transfers: number;
  /** The successful operations, which are shown if none is a transfer. */
  readonly operations: number;
  readonly breaches: number;
  readonly panics: number;
}

export function partsOfWork({ transfers, operations, breaches, panics }: WorkDone): ProgressPart[] {
  return [
    panics > 0 && counted(panics, 'panic'),
    transfers > 0
      ? amount(transfers, 'transfer')
      : operations > 0 && amount(operations, 'operation'),
    breaches > 0 && amount(breaches, 'breach'),
  ];
}

/** `801k transfers`: a progress line has no room for all digits. */
function amount(n: number, noun: string): string {
  const exact = counted(n, noun);
  return n < 10_000 ? exact : exact.replace(/^\S+/, `${count(Math.floor(n / 1000))}k`);
}
