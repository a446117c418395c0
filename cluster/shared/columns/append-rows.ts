import { type Column, type IntColumn, ROWS_ON_HEAP } from './column.ts';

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
  if (from.vacant) {
    appendNulls(to, count);
    return;
  }
  if (to.vacant) to.furnish();
  if (to.kind === 'string' && from.kind === 'string') {
    to.reserve(to.length + count);
    if (rows === undefined) appendRun(to.codes, to.length, from.codes, start, count);
    else gatherCodes(to.codes, to.length, from.codes, rows, count);
    to.length += count;
  } else if (to.kind === 'real' && from.kind === 'real') {
    to.reserve(to.length + count);
    if (rows === undefined) appendRun(to.floats, to.length, from.floats, start, count);
    else gatherFloats(to.floats, to.length, from.floats, rows, count);
    to.length += count;
  } else if (to.kind === 'int' && from.kind === 'int') {
    appendInts(to, from, rows, start, count);
  } else throw new Error(`cannot append a ${from.kind} column to a ${to.kind} column`);
}

function appendNulls(to: Column, count: number): void {
  if (to.vacant) to.furnish();
  to.reserve(to.length + count);
  for (let i = 0; i < count; i++) to.set(to.length + i, null);
  to.length += count;
}

function appendInts(
  to: IntColumn,
  from: IntColumn,
  rows: Int32Array | undefined,
  start: number,
  count: number,
): void {
  if (from.bigs !== undefined) to.widen();
  to.reserve(to.length + count);
  const at = to.length;
  if (to.bigs === undefined) {
    if (rows === undefined) appendRun(to.floats, at, from.floats, start, count);
    else gatherFloats(to.floats, at, from.floats, rows, count);
  } else if (from.bigs === undefined) {
    for (let i = 0; i < count; i++) {
      to.set(at + i, from.get(rows === undefined ? start + i : (rows[i] as number)));
    }
  } else {
    const [toNulls, fromNulls] = [to.nulls as Uint8Array, from.nulls as Uint8Array];
    if (rows === undefined) {
      appendRun(to.bigs, at, from.bigs, start, count);
      appendRun(toNulls, at, fromNulls, start, count);
    } else {
      if (to.bigs.length > ROWS_ON_HEAP) gatherWords(to.words, at, from.words, rows, count);
      else for (let i = 0; i < count; i++) to.bigs[at + i] = from.bigs[rows[i] as number] as bigint;
      gatherFlags(toNulls, at, fromNulls, rows, count);
    }
  }
  to.length += count;
}

type Typed = Float64Array | Int32Array | Uint8Array | BigInt64Array;

/** So few are copied one by one: a view of them would cost more to make. */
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

// One function for each kind of array: a loop that meets several kinds runs three times as long.

function gatherFloats(
  to: Float64Array,
  at: number,
  from: Float64Array,
  rows: Int32Array,
  count: number,
): void {
  for (let i = 0; i < count; i++) to[at + i] = from[rows[i] as number] as number;
}

function gatherCodes(
  to: Int32Array,
  at: number,
  from: Int32Array,
  rows: Int32Array,
  count: number,
): void {
  for (let i = 0; i < count; i++) to[at + i] = from[rows[i] as number] as number;
}

function gatherFlags(
  to: Uint8Array,
  at: number,
  from: Uint8Array,
  rows: Int32Array,
  count: number,
): void {
  for (let i = 0; i < count; i++) to[at + i] = from[rows[i] as number] as number;
}

/** 64-bit integers in two words each: to read one whole would make an object. */
function gatherWords(
  to: Int32Array,
  at: number,
  from: Int32Array,
  rows: Int32Array,
  count: number,
): void {
  for (let i = 0; i < count; i++) {
    const row = rows[i] as number;
    to[2 * (at + i)] = from[2 * row] as number;
    to[2 * (at + i) + 1] = from[2 * row + 1] as number;
  }
}
