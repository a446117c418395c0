/** Whole-column operations that several operators share. */
import { type Column, newColumn } from '../../../shared/columns/column.ts';
import { columnView } from '../../../shared/columns/column-view.ts';
import type { Stored } from '../../../shared/key.ts';
import { type Chunk, MAX_CHUNK_ROWS } from '../../chunk.ts';
import { take } from '../../row-buffer.ts';
import { type SqlType, storageKind } from '../../schema/catalog-type.ts';
import type { Compiled, StatementContext } from '../context.ts';
import { toStored } from '../expression/value.ts';
import { type Executor, operator, type Rows } from '../plan.ts';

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
