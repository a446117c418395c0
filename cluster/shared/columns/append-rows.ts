import { type Column, type NumberColumn, ROWS_ON_HEAP, type StringColumn } from './column.ts';
import type { Typed } from './column-view.ts';

/**
 * Appends rows of `from` to `to`: those listed in `rows[0..count)`, or the run `[start,
 * start+count)` when `rows` is undefined. Both columns are of one kind and, for strings, one
 * dictionary.
 */
export function appendRows(
  to: Column,
  from: Column,
  rows: Int32Array | undefined,
  start: number,
  count: number,
): void {
  if (to.allNull) to.allocate();
  if (to.kind === 'int' && from.kind === 'int' && from.bigs !== undefined) to.widen();
  const at = to.length;
  to.reserve(at + count);
  if (from.allNull) for (let i = 0; i < count; i++) to.set(at + i, null);
  else if (to.kind !== from.kind) {
    throw new Error(`cannot append a ${from.kind} column to a ${to.kind} column`);
  } else if (to.kind === 'string') {
    const { codes } = from as StringColumn;
    if (rows === undefined) appendRun(to.codes, at, codes, start, count);
    else gatherCodes(to.codes, at, codes, rows, count);
  } else if (to.bigs === undefined) {
    const { floats } = from as NumberColumn;
    if (rows === undefined) appendRun(to.floats, at, floats, start, count);
    else gatherFloats(to.floats, at, floats, rows, count);
  } else appendWide(to, from as NumberColumn, rows, start, count);
  to.length += count;
}

function appendWide(
  to: NumberColumn,
  from: NumberColumn,
  rows: Int32Array | undefined,
  start: number,
  count: number,
): void {
  const { length: at } = to;
  const bigs = to.bigs as BigInt64Array;
  if (from.bigs === undefined) {
    for (let i = 0; i < count; i++) to.set(at + i, from.get(rows?.[i] ?? start + i));
  } else if (rows === undefined) {
    appendRun(bigs, at, from.bigs, start, count);
    appendRun(to.nulls as Uint8Array, at, from.nulls as Uint8Array, start, count);
  } else {
    if (bigs.length > ROWS_ON_HEAP) gatherWords(to.words, at, from.words, rows, count);
    else for (let i = 0; i < count; i++) bigs[at + i] = from.bigs[rows[i] as number] as bigint;
    gatherFlags(to.nulls as Uint8Array, at, from.nulls as Uint8Array, rows, count);
  }
}

/** Up to this many rows are copied one by one, because creating a view would cost more. */
const FEW_ROWS = 48;

function appendRun<T extends Typed>(
  to: T,
  at: number,
  from: T,
  start: number,
  count: number,
): void {
  if (count > FEW_ROWS) to.set(from.subarray(start, start + count) as never, at);
  else for (let i = 0; i < count; i++) to[at + i] = from[start + i] as never;
}

/** One function per array type: a polymorphic loop runs three times as long. */
type Gather<T> = (to: T, at: number, from: T, rows: Int32Array, count: number) => void;

const gatherFloats: Gather<Float64Array> = (to, at, from, rows, count) => {
  for (let i = 0; i < count; i++) to[at + i] = from[rows[i] as number] as number;
};

const gatherCodes: Gather<Int32Array> = (to, at, from, rows, count) => {
  for (let i = 0; i < count; i++) to[at + i] = from[rows[i] as number] as number;
};

const gatherFlags: Gather<Uint8Array> = (to, at, from, rows, count) => {
  for (let i = 0; i < count; i++) to[at + i] = from[rows[i] as number] as number;
};

/** Copies 64-bit integers as two words each, because reading one whole would allocate a BigInt. */
const gatherWords: Gather<Int32Array> = (to, at, from, rows, count) => {
  for (let i = 0; i < count; i++) {
    const row = rows[i] as number;
    to[2 * (at + i)] = from[2 * row] as number;
    to[2 * (at + i) + 1] = from[2 * row + 1] as number;
  }
};
