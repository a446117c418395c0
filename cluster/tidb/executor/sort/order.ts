import { folds } from '../../../shared/collations/sort-key.ts';
import type { Column } from '../../../shared/columns/column.ts';
import { compareWide } from '../../../shared/columns/wide-order.ts';
import type { Chunk } from '../../chunk.ts';
import { RowBuffer, take } from '../../row-buffer.ts';
import { isWrapped, type SqlType, TEXT } from '../../schema/catalog-type.ts';
import type { Compiled, StatementContext } from '../context.ts';
import { orderWithNull } from '../expression/compare.ts';
import { readValue } from '../expression/value.ts';
import { rowNumbers } from '../rows/columns.ts';
import { computeKey } from '../rows/sort-keys.ts';

/** A sort key. NULL sorts first, or last when descending. */
export interface SortKey {
  readonly compiled: Compiled;
  readonly descending: boolean;
}

/** Keys in EXPLAIN: `test.t.a, test.t.b:desc`. */
export function orderText(keys: readonly SortKey[]): string {
  return keys
    .map(({ compiled: { text = '' }, descending }) => `${text}${descending ? ':desc' : ''}`)
    .join(', ');
}

type Order<T> = (a: T, b: T) => number;

/** A comparator for a chunk's rows. Ties are left to the caller. */
function rowOrder(ctx: StatementContext, chunk: Chunk, keys: readonly SortKey[]): Order<number> {
  if (keys.length === 1) return keyOrder(ctx, chunk, keys[0] as SortKey);
  return firstDifference(keys.map((key) => keyOrder(ctx, chunk, key)));
}

function keyOrder(ctx: StatementContext, chunk: Chunk, key: SortKey): Order<number> {
  const column = computeKey(ctx, key.compiled, chunk);
  const { type } = key.compiled;
  const sign = key.descending ? -1 : 1;
  const integers = column.kind === 'int' && !isWrapped(type);
  if (column.kind === 'real' || (integers && column.bigs === undefined)) {
    return floatOrder(column.floats, sign);
  }
  const compare = integers
    ? compareWide(column)
    : valueOrder(column, folds(type.collation) ? TEXT : type);
  return key.descending ? (a, b) => compare(b, a) : compare;
}

/** Combines comparators lexicographically. */
export function firstDifference<T>(compares: readonly Order<T>[]): Order<T> {
  return (a, b) => {
    for (let i = 0; i < compares.length; i++) {
      const sign = (compares[i] as Order<T>)(a, b);
      if (sign !== 0) return sign;
    }
    return 0;
  };
}

/** The row indices of a chunk, stably sorted. */
export function sortedNumbers(ctx: StatementContext, chunk: Chunk, keys: readonly SortKey[]) {
  const numbers = rowNumbers(0, chunk.length);
  return numbers.length > 1 ? numbers.sort(rowOrder(ctx, chunk, keys)) : numbers;
}

function floatOrder(floats: Float64Array, sign: number): Order<number> {
  return (a, b) => (sign * compareFloats(floats[a] as number, floats[b] as number)) | 0;
}

function valueOrder(column: Column, type: SqlType): Order<number> {
  const order = orderWithNull(type);
  return (a, b) => order(readValue(column, a, type), readValue(column, b, type));
}

/** Computed keys are evaluated even for a single row, because they may warn. */
const isColumn = ({ compiled }: SortKey): boolean => compiled.column !== undefined;

/** NaN is NULL. */
function compareFloats(a: number, b: number): number {
  if (a < b) return -1;
  if (a > b) return 1;
  if (a === b) return 0;
  return Number.isNaN(a) ? (Number.isNaN(b) ? 0 : -1) : 1;
}

/** Extra rows buffered before the buffer is sorted and trimmed again. */
const SLACK_ROWS = 4096;
const NO_ROWS: Chunk = { columns: [], length: 0 };

/** Keeps the top rows of its input under an order. Ties are broken arbitrarily. */
export class TopRows {
  rows: Chunk = NO_ROWS;
  /** The buffer behind `rows`, once they come from more than one chunk. */
  private gathered: RowBuffer | undefined = undefined;

  constructor(
    private readonly ctx: StatementContext,
    private readonly keys: readonly SortKey[],
    private readonly wanted: number,
  ) {}

  /** Adds rows without retaining the chunk. */
  add(chunk: Chunk): void {
    this.gather(this.best(chunk));
  }

  /** Like `add`, for a chunk that will not change, so a single row need not be copied. */
  keep(chunk: Chunk): void {
    const isSorted = chunk.length === 1 && this.keys.every(isColumn);
    this.gather(isSorted ? chunk : this.best(chunk));
  }

  private gather(chunk: Chunk): void {
    if (this.gathered === undefined && this.rows.length > 0) {
      this.gathered = new RowBuffer();
      this.gathered.append(this.rows);
    }
    this.gathered?.append(chunk);
    this.rows = this.gathered ?? chunk;
    if (this.rows.length > this.wanted + SLACK_ROWS) this.result();
  }

  /** Trims to the top rows and returns them in order. */
  result(): Chunk {
    if (this.rows.length > 1) this.rows = this.best(this.rows);
    this.gathered = undefined;
    return this.rows;
  }

  /** The top `wanted` rows of a chunk, in order. */
  private best(chunk: Chunk): Chunk {
    const order = rowOrder(this.ctx, chunk, this.keys);
    if (this.wanted === 1) {
      let first = 0;
      for (let row = 1; row < chunk.length; row++) if (order(row, first) < 0) first = row;
      return take(chunk, undefined, first, Math.min(1, chunk.length));
    }
    const rows = rowNumbers(0, chunk.length).sort(order);
    return take(chunk, rows, 0, Math.min(this.wanted, chunk.length));
  }
}
