/** Copies rows between chunks, for operators and for the containers that spill them. */

import { appendRows } from '../shared/columns/append-rows.ts';
import type { Column, StringColumn } from '../shared/columns/column.ts';
import { emptyLike } from '../shared/columns/column-view.ts';
import type { Chunk } from './chunk.ts';

/** Appends rows as `appendRows` does, also between columns of different dictionaries. */
export function append(
  to: Column,
  from: Column,
  rows: Int32Array | undefined,
  start: number,
  count: number,
): void {
  const foreign =
    to.kind !== from.kind ||
    (to.kind === 'string' && to.dictionary !== (from as StringColumn).dictionary);
  if (!foreign) {
    appendRows(to, from, rows, start, count);
    return;
  }
  for (let i = 0; i < count; i++) {
    to.push(from.get(rows === undefined ? start + i : (rows[i] as number)));
  }
}

/**
 * Copies rows into a new chunk.
 *
 * @param wanted whether to copy each column, default true; the others are all-null
 */
export function take(
  chunk: Chunk,
  rows: Int32Array | undefined,
  start: number,
  count: number,
  wanted: readonly boolean[] = [],
): Chunk {
  const columns = chunk.columns.map((column, i) => {
    const isRead = wanted[i] !== false;
    const taken = emptyLike(column, isRead ? Math.max(1, count) : 0);
    if (isRead) appendRows(taken, column, rows, start, count);
    else taken.length = count;
    return taken;
  });
  return { columns, length: count };
}

/** Rows gathered from many chunks. */
export class RowBuffer implements Chunk {
  columns: Column[] = [];
  length = 0;

  /** @param wanted whether to keep each column; default true */
  constructor(private readonly wanted: readonly boolean[] = []) {}

  append(chunk: Chunk, rows?: Int32Array, count = chunk.length): void {
    if (this.columns.length === 0) {
      this.columns = chunk.columns.map((column, i) =>
        emptyLike(column, this.wanted[i] === false ? 0 : Math.max(1, count)),
      );
    }
    for (let i = 0; i < this.columns.length; i++) {
      if (this.wanted[i] === false) continue;
      append(this.columns[i] as Column, chunk.columns[i] as Column, rows, 0, count);
    }
    this.length += count;
  }

  /** Removes the rows but keeps the capacity. */
  clear(): void {
    this.length = 0;
    for (const column of this.columns) column.length = 0;
  }
}
