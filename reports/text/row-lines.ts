import type { ResultRow } from '../result-rows.ts';
import { oneLine, type TextOptions } from './terminal.ts';
import { fill } from './wrap.ts';

const COLUMNS = 80;
const NAME_COLUMNS = 'not checked  '.length;

/** Aligns the rows of a result. They fit 80 columns also in a file or a pipe. */
export function rowLines(rows: readonly ResultRow[], { columns = COLUMNS }: TextOptions): string[] {
  const width = Math.min(columns, COLUMNS) - NAME_COLUMNS;
  return rows.flatMap(([name, value]) =>
    fill(phrasesOf(oneLine(value), width), width, '').map(
      (line, i) => (i === 0 ? name : '').padEnd(NAME_COLUMNS) + line,
    ),
  );
}

/** A line ends after a clause or else a phrase where it can, so that a number keeps its words. */
function phrasesOf(text: string, width: number): string[] {
  return [/(?<=;) /, /(?<=,) /, / /].reduce(
    (parts, gap) => parts.flatMap((part) => (part.length > width ? part.split(gap) : part)),
    [text],
  );
}
