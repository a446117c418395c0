/** Read-only, zero-copy views of columns. */
import { type Column, NumberColumn, StringColumn } from './column.ts';
import { SharedArray, type SharedOrigin } from './shared-array.ts';

export type Typed = Float64Array | Int32Array | Uint8Array | BigInt64Array;

/** An empty column that rows of `column` can be appended to. */
export function emptyLike(column: Column, capacity = 32): Column {
  if (column.kind === 'string') return new StringColumn(capacity, column.dictionary);
  return new NumberColumn(capacity, column.kind);
}

/** A view of consecutive rows. It keeps the whole array alive, so avoid small, long-lived views. */
export function columnView(column: Column, start: number, count: number): Column {
  const part = emptyLike(column, 0);
  part.length = count;
  part.allNull = column.allNull;
  part.nullFree = column.nullFree;
  part.shared = column.shared;
  if (column.allNull) return part;
  const end = start + count;
  if (part.kind === 'string') part.codes = (column as StringColumn).codes.subarray(start, end);
  else {
    part.floats = (column as NumberColumn).floats.subarray(start, end);
    part.bigs = (column as NumberColumn).bigs?.subarray(start, end);
    part.nulls = (column as NumberColumn).nulls?.subarray(start, end);
  }
  return part;
}

/** Declares that the column's rows will not change, and that many responses will contain them. */
export function share(column: Column, origin: SharedOrigin): void {
  if (column.allNull) return;
  const { buffer } = valuesOf(column);
  // A column that was reallocated since it was last shared needs a new cache.
  if (column.shared?.buffer === buffer) column.shared.origin = origin;
  else column.shared = new SharedArray(origin, buffer, column.length);
}

/** The shared array of a column without NULLs that is a view of a store's flat copy. */
export function sharedCopy({ shared, nullFree }: Column): SharedArray | undefined {
  return nullFree && shared?.origin === 'flat-copy' ? shared : undefined;
}

/** The shared array of a column whose rows `[from, to)` are a whole cached aggregation result. */
export function sharedAggregation(
  { shared, length }: Column,
  from: number,
  to: number,
): SharedArray | undefined {
  if (shared?.origin !== 'aggregation') return undefined;
  return from === 0 && to === length && length === shared.rows ? shared : undefined;
}

/** Whether the rows of `next` starting at `from` directly follow those of a view in memory. */
export function adjoins(view: Column, next: Column, from: number): boolean {
  if (view.allNull || next.allNull || !follows(valuesOf(view), valuesOf(next), from)) return false;
  if (view.kind !== 'int' || view.nulls === undefined) return true;
  const { nulls } = next as NumberColumn;
  return nulls !== undefined && follows(view.nulls, nulls, from);
}

/** Extends a view by rows that directly follow it in memory. */
export function lengthenView(view: Column, count: number): void {
  view.length += count;
  if (view.kind === 'string') {
    const { buffer, byteOffset } = view.codes;
    view.codes = new Int32Array(buffer, byteOffset, view.length);
  } else if (view.kind === 'int' && view.bigs !== undefined) {
    view.bigs = new BigInt64Array(view.bigs.buffer, view.bigs.byteOffset, view.length);
    const { buffer, byteOffset } = view.nulls as Uint8Array;
    view.nulls = new Uint8Array(buffer, byteOffset, view.length);
  } else {
    const { buffer, byteOffset } = view.floats;
    view.floats = new Float64Array(buffer, byteOffset, view.length);
  }
}

function valuesOf(column: Column): Typed {
  return column.kind === 'string' ? column.codes : (column.bigs ?? column.floats);
}

function follows(view: Typed, next: Typed, from: number): boolean {
  const { buffer, byteOffset, length, BYTES_PER_ELEMENT: bytes } = view;
  return (
    buffer === next.buffer &&
    bytes === next.BYTES_PER_ELEMENT &&
    byteOffset + length * bytes === next.byteOffset + from * bytes
  );
}
