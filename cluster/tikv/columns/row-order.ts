import type { Column, StringColumn } from '../../shared/columns/column.ts';
import { compareWide } from '../../shared/columns/wide-order.ts';

/** Bits that a double holds exactly. */
const EXACT_BITS = 53;

/**
 * Sorts row numbers by the values of the columns, as keys sort. Each row is packed into one double:
 * as many bits of its first value as fit, then its number. These are sorted natively, and only ties
 * are compared value by value. Ten million keys take a few seconds instead of a minute.
 */
export function rowOrder(columns: readonly Column[], rows: number): Int32Array {
  const filled = columns.filter(({ allNull }) => !allNull);
  const order = new Int32Array(rows);
  for (const column of filled) if (column.kind === 'string') giveLabels(column, rows);
  const [first] = filled;
  if (first === undefined) {
    for (let row = 0; row < rows; row++) order[row] = row;
    return order;
  }
  const rowSpan = 2 ** Math.max(1, 32 - Math.clz32(rows));
  const prefixes = prefixesOf(first, rows, 2 ** EXACT_BITS / rowSpan);
  const packed = new Float64Array(rows);
  for (let row = 0; row < rows; row++) packed[row] = (prefixes[row] as number) * rowSpan + row;
  // Typed arrays sort by value; a comparator would only make that ten times slower.
  packed.sort(undefined);
  for (let at = 0; at < rows; at++) order[at] = (packed[at] as number) % rowSpan;
  sortTies(order, prefixes, filled);
  return order;
}

/** Sorts each run of rows with the same prefix. */
function sortTies(order: Int32Array, prefixes: Float64Array, columns: readonly Column[]): void {
  const comparisons = columns.map((column) => comparisonOf(column, order.length));
  const compare = (a: number, b: number): number => {
    for (const comparison of comparisons) {
      const found = comparison(a, b);
      if (found !== 0) return found;
    }
    return a - b;
  };
  const { length } = order;
  for (let from = 0; from < length; ) {
    const prefix = prefixes[order[from] as number];
    let to = from + 1;
    while (to < length && prefixes[order[to] as number] === prefix) to++;
    if (to - from > 1) order.subarray(from, to).sort(compare);
    from = to;
  }
}

/** Integers in `[0, span)` that are monotonic in a column's values. */
function prefixesOf(column: Column, rows: number, span: number): Float64Array {
  const values = roughValues(column, rows);
  let [least, most] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  for (let row = 0; row < rows; row++) {
    const value = values[row] as number;
    if (value < least) least = value;
    if (value > most) most = value;
  }
  // NULL gets its own lowest value. Halving avoids an overflow in the difference of large doubles.
  const width = most / 2 - least / 2;
  const scale = width < span / 4 - 1 ? 2 : span / 4 / (width + 1);
  for (let row = 0; row < rows; row++) {
    const value = values[row] as number;
    const place = (value / 2 - least / 2) * scale;
    values[row] = Number.isNaN(value) ? 0 : 1 + Math.floor(place);
  }
  return values;
}

/** Doubles that are monotonic in a column's values; NaN is NULL. */
function roughValues(column: Column, rows: number): Float64Array {
  const values = new Float64Array(rows);
  if (column.kind === 'string') {
    const { labels } = column.dictionary.order;
    return values.map((_, row) => labels[column.codes[row] as number] ?? Number.NaN);
  }
  if (column.bigs === undefined) {
    values.set(column.floats.subarray(0, rows));
    return values;
  }
  const { words } = column;
  for (let row = 0; row < rows; row++) {
    const isNull = (column.nulls as Uint8Array)[row] === 1;
    values[row] = isNull ? Number.NaN : (words[2 * row + 1] as number);
  }
  return values;
}

/** Assigning a label may change earlier ones, so all are assigned before any is read. */
function giveLabels({ codes, dictionary: { order } }: StringColumn, rows: number): void {
  for (let row = 0; row < rows; row++) {
    if ((codes[row] as number) >= 0) order.label(codes[row] as number);
  }
  // Even spacing gives few ties, and lets a search interpolate.
  order.spread();
}

type Comparison = (a: number, b: number) => number;

function comparisonOf(column: Column, rows: number): Comparison {
  if (column.kind === 'int' && column.bigs !== undefined) return compareWide(column);
  const values = column.kind === 'string' ? roughValues(column, rows) : column.floats;
  return (a, b) => compareDoubles(values[a] as number, values[b] as number);
}

/** NaN, which is NULL, comes first. */
function compareDoubles(a: number, b: number): number {
  if (a < b) return -1;
  if (a > b) return 1;
  return a === b ? 0 : Number(Number.isNaN(b)) - Number(Number.isNaN(a));
}
