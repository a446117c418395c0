/** Finds NULLs in columns. */
import type { Column } from './column.ts';

/** Whether one of the first `rows` rows is NULL. */
export function hasNull(column: Column, rows: number): boolean {
  return nullCount(column, 0, rows) > 0;
}

/** How many rows of `[from, to)` are NULL. */
export function nullCount(column: Column, from: number, to: number): number {
  if (column.nullFree) return 0;
  if (column.allNull) return to - from;
  let count = 0;
  if (column.kind === 'string') {
    const { codes } = column;
    for (let row = from; row < to; row++) count += (codes[row] as number) >>> 31;
  } else if (column.kind === 'int' && column.nulls !== undefined) {
    for (let row = from; row < to; row++) count += column.nulls[row] as number;
  } else {
    const { floats } = column;
    for (let row = from; row < to; row++) if (Number.isNaN(floats[row])) count++;
  }
  return count;
}
