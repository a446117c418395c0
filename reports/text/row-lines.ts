import type { ResultRow } from '../../checker/rows/run-check.ts';
import { oneLine, type TextOptions } from '../terminal/terminal.ts';
import { fill } from '../terminal/wrap.ts';
import { signed } from '../wording/wording.ts';

/** The width of a result, also in a file or a pipe. */
export const RESULT_COLUMNS = 80;
const USUAL_NAME = 'recovery'.length;
const GAP = 2;

/** The lines of a row, the first with the sign of its verdict. */
export function linesOfRow(row: ResultRow, withDetails = true): string[] {
  const { verdict, lines, details = [] } = row;
  const stated = lines.map((line, at) => (at === 0 && verdict ? signed(verdict, line) : line));
  return withDetails ? [...stated, ...details] : stated;
}

/** Aligns the rows of a result. Only `verbose` shows their details. */
export function rowLines(rows: readonly ResultRow[], options: TextOptions): string[] {
  const { columns = RESULT_COLUMNS, verbose = false } = options;
  const shown = rows.filter((row) => linesOfRow(row, verbose).length > 0);
  const names = Math.max(USUAL_NAME, ...shown.map(({ name }) => name.length)) + GAP;
  const width = Math.min(columns, RESULT_COLUMNS) - names;
  return shown.flatMap((row) =>
    linesOfRow(row, verbose)
      .flatMap((line) => wrapped(oneLine(line), width))
      .map((line, at) => (at === 0 ? row.name : '').padEnd(names) + line),
  );
}

/** Lines that end with a clause read best, but are not worth a further line. */
function wrapped(text: string, width: number): string[] {
  const [byPhrases, byWords] = [
    fill(phrasesOf(text, width), width, ''),
    fill(wordsOf(text), width, ''),
  ];
  return byPhrases.length <= byWords.length ? byPhrases : byWords;
}

/** A number keeps the word that follows it. */
function wordsOf(text: string): string[] {
  return text.split(/(?<!(?:^| )\d[\d.,]*(?<=\d)) /);
}

/** A line ends after a clause or else a phrase where it can, so that a number keeps its words. */
function phrasesOf(text: string, width: number): string[] {
  return [/(?<=[;:.]) /, /(?<=,) /, / /].reduce(
    (parts, gap) => parts.flatMap((part) => (part.length > width ? part.split(gap) : part)),
    [text],
  );
}
