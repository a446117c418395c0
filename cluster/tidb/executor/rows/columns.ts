/** Whole-column operations that several operators share. */
import { appendRows } from '../../../shared/columns/append-rows.ts';
import { type Column, newColumn, type StringColumn } from '../../../shared/columns/column.ts';
import { columnView, emptyLike } from '../../../shared/columns/column-view.ts';
import type { Stored } from '../../../shared/key.ts';
import { type Chunk, MAX_CHUNK_ROWS } from '../../chunk.ts';
import { type SqlType, storageKind } from '../../schema/catalog-type.ts';
import type { Compiled, StatementContext } from '../context.ts';
import { toStored } from '../expression/value.ts';
import { type Executor, operator, type Rows } from '../plan.ts';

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

/** Filters a chunk; returns the chunk itself if every row passes. */
export function takeWhere(chunk: Chunk, isWanted: (row: number) => boolean): Chunk {
  const rows = new Int32Array(chunk.length);
  let count = 0;
  for (let row = 0; row < chunk.length; row++) if (isWanted(row)) rows[count++] = row;
  return count === chunk.length ? chunk : take(chunk, rows, 0, count);
}

/**
 * A read-only, zero-copy view of consecutive rows. It retains the whole chunk, so a small view
 * should not be kept for long.
 */
export function view({ columns }: Chunk, start: number, count: number): Chunk {
  return { columns: columns.map((column) => columnView(column, start, count)), length: count };
}

/** The rows of a chunk, each as the list of its stored values. */
export function tuplesOf({ columns, length }: Chunk): Stored[][] {
  const tuples: Stored[][] = [];
  for (let row = 0; row < length; row++) tuples.push(columns.map((column) => column.get(row)));
  return tuples;
}

/** Consecutive row indices. `Int32Array.from` would be many times slower. */
export function rowNumbers(start: number, count: number): Int32Array<ArrayBuffer> {
  const numbers = new Int32Array(count);
  for (let at = 0; at < count; at++) numbers[at] = start + at;
  return numbers;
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

export function computeColumn(ctx: StatementContext, compiled: Compiled, chunk: Chunk): Column {
  if (compiled.column !== undefined) return chunk.columns[compiled.column] as Column;
  const { type, evaluate } = compiled;
  const column = newColumn(storageKind(type), ctx.scratch, chunk.length);
  for (let row = 0; row < chunk.length; row++) {
    column.push(toStored(evaluate(ctx, chunk, row), type));
  }
  return column;
}

export function columnFor(type: SqlType, ctx: StatementContext, capacity = 32): Column {
  return newColumn(storageKind(type), ctx.scratch, capacity);
}

/** Splits a chunk into zero-copy views of at most `rows` rows. */
export function* pagesOf(chunk: Chunk, rows = MAX_CHUNK_ROWS): Generator<Chunk, void, unknown> {
  if (chunk.length <= rows) {
    if (chunk.length > 0) yield chunk;
    return;
  }
  for (let at = 0; at < chunk.length; at += rows) {
    yield view(chunk, at, Math.min(rows, chunk.length - at));
  }
}

/** Splits an executor's chunks to the maximum chunk size. */
export function paged(executor: Executor): Executor {
  return operator(() => pagedRows(executor), executor);
}

function* pagedRows(executor: Executor): Rows {
  for (let chunk = yield* executor.next(); chunk !== undefined; chunk = yield* executor.next()) {
    yield* pagesOf(chunk);
  }
}
