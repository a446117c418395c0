import { type Column, NumberColumn, StringColumn } from '../../../shared/columns/column.ts';
import { emptyLike } from '../../../shared/columns/column-view.ts';
import { type Decimal, toInt } from '../../../shared/datum.ts';
import type { Chunk } from '../../chunk.ts';
import { dataBytes, datumBytes, utf8Bytes } from '../../memory/chunk-bytes.ts';
import {
  BIGINT,
  DOUBLE,
  isWrapped,
  type SqlType,
  UNSIGNED_BIGINT,
} from '../../schema/catalog-type.ts';
import type { Compiled, StatementContext } from '../context.ts';
import { ensureCapacity } from '../ensure-capacity.ts';
import {
  type NotNull,
  toDecimal,
  toInteger,
  toReal,
  toText,
  warnOrThrow,
} from '../expression/coerce.ts';
import { type Compare, orderOf, tupleOrder } from '../expression/compare.ts';
import { addDecimals, decimal, divideDecimals } from '../expression/decimal.ts';
import { datumToJson } from '../expression/json/json-conversion.ts';
import { storedJson } from '../expression/json/json-document.ts';
import { readValue, toStored, type Value } from '../expression/value.ts';
import { LOAD_FACTOR } from '../go-map-bytes.ts';
import { extraBuckets, sumOf } from '../held-bytes.ts';
import { append, columnFor, computeColumn, RowBuffer, take } from '../rows/columns.ts';
import {
  type Aggregate,
  type BitsName,
  distinctBucket,
  isNumber,
  isVariance,
  ownArguments,
  partialTypes,
} from './aggregate.ts';
import { GroupTable } from './group-table.ts';

/** The group assignment of a chunk's rows. */
export interface GroupedRows {
  readonly groups: Int32Array;
  /** Total number of groups, including those that these rows started. */
  readonly count: number;
  /** The rows that started a new group, in group order. New groups have the highest numbers. */
  readonly fresh: Int32Array;
  /** Number of new groups, and of valid entries in `fresh`. */
  readonly opened: number;
  /** Each group's rows are contiguous, from one entry of `fresh` to the next. */
  readonly sorted: boolean;
}

/** Rows sorted by group. `groups` is computed only on demand. */
export class SortedRows implements GroupedRows {
  readonly sorted = true;
  readonly count: number;
  readonly opened: number;
  private written: Int32Array | undefined = undefined;

  /**
   * @param length rows in the chunk
   * @param before previous group count; rows before `fresh[0]` belong to the last such group
   */
  constructor(
    private readonly length: number,
    readonly fresh: Int32Array,
    before: number,
  ) {
    this.opened = fresh.length;
    this.count = before + fresh.length;
  }

  get groups(): Int32Array {
    if (this.written !== undefined) return this.written;
    const { length, fresh, opened, count } = this;
    const before = count - opened;
    this.written = new Int32Array(length).fill(before - 1, 0, fresh[0]);
    for (let at = 0; at < opened; at++) this.written.fill(before + at, fresh[at], fresh[at + 1]);
    return this.written;
  }
}

/**
 * The state of one aggregate function for all groups. Wherever possible it is stored in columns
 * with one row per group, so there is no object per group. Partial results use the same columns on
 * the network, between workers and on disk.
 */
export abstract class AggregateState {
  /** Bytes used by variable-length values so far. */
  valueBytes = 0;
  /** Number of groups to reserve capacity for. */
  capacity = 0;
  /** The first argument; COUNT(*) has none. */
  protected readonly arg: Compiled;

  constructor(protected readonly aggregate: Aggregate) {
    this.arg = aggregate.args[0] as Compiled;
  }

  abstract update(ctx: StatementContext, chunk: Chunk, rows: GroupedRows): void;

  /**
   * Merges partial results from the argument columns. By default they are treated as input values.
   */
  merge(ctx: StatementContext, chunk: Chunk, rows: GroupedRows): void {
    this.update(ctx, chunk, rows);
  }

  /** Partial results of groups `[0, count)`; the columns may be the state's own. */
  partials(ctx: StatementContext, count: number): Column[] {
    return [this.results(ctx, count)];
  }

  /** Results of groups `[0, count)`, even empty ones; the column may be the state's own. */
  abstract results(ctx: StatementContext, count: number): Column;

  /** For the memory audit: `valueBytes`, recomputed from the values. */
  countValueBytes(): number {
    return 0;
  }
}

/** A column with a value for each of the groups `[0, count)`. */
function columnOfValues(
  ctx: StatementContext,
  type: SqlType,
  count: number,
  compute: (group: number) => Value,
): Column {
  const column = columnFor(type, ctx, Math.max(1, count));
  for (let group = 0; group < count; group++) column.push(toStored(compute(group), type));
  return column;
}

/** Extends a state's column to `count` groups, filling with NULL. */
function extendWithNulls(column: Column, count: number): void {
  if (column.length >= count) return;
  column.reserve(count);
  const { length } = column;
  column.length = count;
  if (column.kind === 'string') column.codes.fill(-1, length, count);
  else if (column.kind === 'int' && column.bigs !== undefined) column.nulls?.fill(1, length, count);
  else column.floats.fill(Number.NaN, length, count);
}

function countColumn(counts: Float64Array, count: number): NumberColumn {
  const column = new NumberColumn(0);
  column.allNull = false;
  column.floats = ensureCapacity(counts, count);
  column.length = count;
  return column;
}

export function newState(aggregate: Aggregate): AggregateState {
  const { name, distinct } = aggregate;
  if (distinct) return new DistinctState(aggregate);
  return isVariance(name) ? new VarianceState(aggregate) : new STATES[name](aggregate);
}

/** COUNT(*), or COUNT of non-NULL values. */
class CountState extends AggregateState {
  private counts = new Float64Array(0);

  update(ctx: StatementContext, chunk: Chunk, { groups, count }: GroupedRows): void {
    this.counts = ensureCapacity(this.counts, count);
    const { counts } = this;
    const [arg] = this.aggregate.args;
    const column = arg === undefined ? undefined : computeColumn(ctx, arg, chunk);
    for (let row = 0; row < chunk.length; row++) {
      if (column !== undefined && column.get(row) === null) continue;
      const group = groups[row] as number;
      counts[group] = (counts[group] as number) + 1;
    }
  }

  override merge(ctx: StatementContext, chunk: Chunk, { groups, count }: GroupedRows): void {
    this.counts = ensureCapacity(this.counts, count);
    const column = computeColumn(ctx, this.arg, chunk);
    for (let row = 0; row < chunk.length; row++) {
      const group = groups[row] as number;
      this.counts[group] = (this.counts[group] as number) + Number(column.get(row));
    }
  }

  results(_ctx: StatementContext, count: number): Column {
    return countColumn(this.counts, count);
  }
}

/** FIRST_ROW, which carries columns that depend on the GROUP BY keys through an aggregation. */
class FirstRowState extends AggregateState {
  private values: Column | undefined = undefined;

  update(ctx: StatementContext, chunk: Chunk, { fresh, opened }: GroupedRows): void {
    if (opened === 0) return;
    const column = computeColumn(ctx, this.arg, chunk);
    this.values ??= emptyLike(column);
    const { values } = this;
    const before = values.length;
    append(values, column, fresh, 0, opened);
    this.valueBytes += dataBytes(values, values.length, before);
  }

  results(ctx: StatementContext, count: number): Column {
    this.values ??= columnFor(this.arg.type, ctx, Math.max(1, count));
    extendWithNulls(this.values, count);
    return this.values;
  }

  override countValueBytes(): number {
    return this.values === undefined ? 0 : dataBytes(this.values, this.values.length);
  }
}

/** SUM and AVG. Sums are kept in doubles while that is exact, and overflow into decimals. */
class SumState extends AggregateState {
  /** A final AVG has a count and a sum as arguments. */
  private readonly value = this.aggregate.args.at(-1) as Compiled;
  private readonly counted = this.aggregate.args.at(-2);
  private readonly type = this.aggregate.type;
  private readonly average = this.aggregate.name === 'AVG';
  /** Type of the sum; for AVG, of the dividend. */
  private readonly sumType = partialTypes(this.aggregate).at(-1) as SqlType;
  private sums = new Float64Array(0);
  private counts = new Float64Array(0);
  private readonly exact = new Map<number, Decimal>();

  override partials(ctx: StatementContext, count: number): Column[] {
    const sums = columnOfValues(ctx, this.sumType, count, (group) => this.sum(group));
    return this.average ? [countColumn(this.counts, count), sums] : [sums];
  }

  results(ctx: StatementContext, count: number): Column {
    return columnOfValues(ctx, this.type, count, (group) => this.result(group));
  }

  update(ctx: StatementContext, chunk: Chunk, { groups, count }: GroupedRows): void {
    const counts = this.counted && computeColumn(ctx, this.counted, chunk);
    this.sums = ensureCapacity(this.sums, count);
    this.counts = ensureCapacity(this.counts, count);
    const { type } = this.value;
    const column = computeColumn(ctx, this.value, chunk);
    const plain =
      type.kind === 'int' && !isWrapped(type) && column.kind === 'int' && column.bigs === undefined;
    const ints = plain && !column.allNull ? column.floats : undefined;
    const alone = ints !== undefined && count === 1 && counts === undefined;
    for (let row = alone ? this.addInts(ints, chunk.length) : 0; row < chunk.length; row++) {
      const value = ints === undefined ? readValue(column, row, type) : (ints[row] as number);
      if (value === null || Number.isNaN(value)) continue;
      const group = groups[row] as number;
      const added = counts === undefined ? 1 : Number(counts.get(row));
      this.counts[group] = (this.counts[group] as number) + added;
      this.add(ctx, group, value);
    }
  }

  /** Fast path for one group: adds until a NULL or an inexact sum; returns the rows added. */
  private addInts(ints: Float64Array, length: number): number {
    let sum = this.sums[0] as number;
    let row = 0;
    while (row < length && Math.abs(sum + (ints[row] as number)) <= Number.MAX_SAFE_INTEGER) {
      sum += ints[row++] as number;
    }
    this.sums[0] = sum;
    this.counts[0] = (this.counts[0] as number) + row;
    return row;
  }

  private add(ctx: StatementContext, group: number, value: NotNull): void {
    const sum = this.sums[group] as number;
    if (this.type.kind === 'real') {
      this.sums[group] = sum + toReal(value, this.value.type, ctx);
      return;
    }
    const next = sum + wholeNumber(value, this.value.type);
    if (Number.isSafeInteger(next)) {
      this.sums[group] = next;
      return;
    }
    const before = this.exact.get(group);
    const wide = toDecimal(value, this.value.type, ctx);
    this.exact.set(group, before === undefined ? wide : addDecimals(before, wide));
  }

  private sum(group: number): Value {
    if ((this.counts[group] ?? 0) === 0) return null;
    const sum = this.sums[group] as number;
    if (this.type.kind === 'real') return sum;
    const exact = this.exact.get(group) ?? decimal(0n, this.sumType.scale);
    return addDecimals(exact, decimal(BigInt(sum), 0));
  }

  private result(group: number): Value {
    const sum = this.sum(group);
    if (!this.average || sum === null) return sum;
    const count = this.counts[group] as number;
    return typeof sum === 'object'
      ? divideDecimals(sum, decimal(BigInt(count), 0))
      : Number(sum) / count;
  }
}

/** The value as a double if it is a safe integer, else NaN. */
function wholeNumber(value: NotNull, { kind }: SqlType): number {
  if (typeof value === 'number') return kind === 'int' ? value : Number.NaN;
  if (typeof value !== 'object' || value.scale !== 0) return Number.NaN;
  const whole = Number(value.unscaled);
  return Number.isSafeInteger(whole) ? whole : Number.NaN;
}

/**
 * VARIANCE and STDDEV, from counts, sums and sums of squared deviations. Source: TiDB
 * `aggfuncs/func_varpop.go`.
 */
class VarianceState extends AggregateState {
  private counts = new Float64Array(0);
  private sums = new Float64Array(0);
  private squares = new Float64Array(0);

  update(ctx: StatementContext, chunk: Chunk, { groups, count }: GroupedRows): void {
    this.reserve(count);
    const { arg } = this;
    const column = computeColumn(ctx, arg, chunk);
    for (let row = 0; row < chunk.length; row++) {
      const value = readValue(column, row, arg.type);
      if (value !== null) this.addValue(groups[row] as number, toReal(value, arg.type, ctx));
    }
  }

  override merge(ctx: StatementContext, chunk: Chunk, { groups, count }: GroupedRows): void {
    this.reserve(count);
    const columns = this.aggregate.args.map((arg) => computeColumn(ctx, arg, chunk));
    for (let row = 0; row < chunk.length; row++) {
      const [values = 0, sum = 0, squares = 0] = columns.map((column) => Number(column.get(row)));
      this.addPart(groups[row] as number, values, sum, squares);
    }
  }

  override partials(ctx: StatementContext, count: number): Column[] {
    this.reserve(count);
    const reals = (of: Float64Array) => columnOfValues(ctx, DOUBLE, count, (at) => of[at] ?? 0);
    return [countColumn(this.counts, count), reals(this.sums), reals(this.squares)];
  }

  results(ctx: StatementContext, count: number): Column {
    this.reserve(count);
    const { name } = this.aggregate;
    const missing = name.endsWith('SAMP') ? 1 : 0;
    return columnOfValues(ctx, DOUBLE, count, (group) => {
      const divisor = (this.counts[group] as number) - missing;
      if (divisor <= 0) return null;
      const variance = (this.squares[group] as number) / divisor;
      return name.startsWith('STD') ? Math.sqrt(variance) : variance;
    });
  }

  private addValue(group: number, value: number): void {
    const count = (this.counts[group] as number) + 1;
    const sum = (this.sums[group] as number) + value;
    this.counts[group] = count;
    this.sums[group] = sum;
    if (count === 1) return;
    const distance = count * value - sum;
    const apart = (distance * distance) / (count * (count - 1));
    this.squares[group] = (this.squares[group] as number) + apart;
  }

  private addPart(group: number, count: number, sum: number, squares: number): void {
    if (count === 0) return;
    const before = this.counts[group] as number;
    const sumBefore = this.sums[group] as number;
    const distance = before === 0 ? 0 : (count / before) * sumBefore - sum;
    const apart = (before / count / (before + count)) * distance * distance;
    this.counts[group] = before + count;
    this.sums[group] = sumBefore + sum;
    this.squares[group] = (this.squares[group] as number) + squares + apart;
  }

  private reserve(count: number): void {
    this.counts = ensureCapacity(this.counts, count);
    this.sums = ensureCapacity(this.sums, count);
    this.squares = ensureCapacity(this.squares, count);
  }
}

/** Results of the bit aggregates for empty input. */
export const NO_BITS: Readonly<Record<BitsName, bigint>> = {
  BIT_AND: (1n << 64n) - 1n,
  BIT_OR: 0n,
  BIT_XOR: 0n,
};

/** Folds one more integer into a 64-bit aggregate. */
export function withBits(name: BitsName, bits: bigint, value: number | bigint): bigint {
  const operand = BigInt.asUintN(64, BigInt(value));
  if (name === 'BIT_AND') return bits & operand;
  return name === 'BIT_OR' ? bits | operand : bits ^ operand;
}

class BitsState extends AggregateState {
  private readonly name = this.aggregate.name as BitsName;
  private readonly bits: bigint[] = [];

  update(ctx: StatementContext, chunk: Chunk, { groups }: GroupedRows): void {
    const { arg, name, bits } = this;
    const column = computeColumn(ctx, arg, chunk);
    for (let row = 0; row < chunk.length; row++) {
      const value = readValue(column, row, arg.type);
      if (value === null) continue;
      const group = groups[row] as number;
      bits[group] = withBits(name, bits[group] ?? NO_BITS[name], toInteger(value, arg.type, ctx));
    }
  }

  results(ctx: StatementContext, count: number): Column {
    const none = NO_BITS[this.name];
    return columnOfValues(ctx, UNSIGNED_BIGINT, count, (group) => toInt(this.bits[group] ?? none));
  }
}

/** MIN and MAX. */
class MinMaxState extends AggregateState {
  private readonly order: Compare = orderOf(this.arg.type);
  private readonly sign = this.aggregate.name === 'MAX' ? 1 : -1;
  private best: Column | undefined = undefined;

  update(ctx: StatementContext, chunk: Chunk, rows: GroupedRows): void {
    const column = computeColumn(ctx, this.arg, chunk);
    const best = this.results(ctx, rows.count);
    const from = this.plain(column);
    const to = this.plain(best);
    if (from === undefined || to === undefined) {
      this.compareAll(column, chunk.length, rows.groups, best);
    } else if (rows.opened === chunk.length) {
      to.set(from.subarray(0, rows.opened), rows.count - rows.opened);
    } else if (rows.sorted) this.compareRuns(from, chunk.length, rows, to);
    else this.compareRows(from, chunk.length, rows.groups, to);
  }

  results(ctx: StatementContext, count: number): Column {
    this.best ??= columnFor(this.arg.type, ctx, Math.max(1, count, this.capacity));
    extendWithNulls(this.best, count);
    return this.best;
  }

  override countValueBytes(): number {
    const { best, arg } = this;
    let bytes = 0;
    for (let group = 0; best && arg.type.kind === 'string' && group < best.length; group++) {
      bytes += utf8Bytes(String(readValue(best, group, arg.type) ?? ''));
    }
    return bytes;
  }

  /** The column's doubles, if they sort like its values. */
  private plain(column: Column): Float64Array | undefined {
    if (column.allNull || column.kind === 'string') return undefined;
    return column.bigs === undefined && !isWrapped(this.arg.type) ? column.floats : undefined;
  }

  private compareRows(
    from: Float64Array,
    length: number,
    groups: Int32Array,
    to: Float64Array,
  ): void {
    const { sign } = this;
    for (let row = 0; row < length; row++) {
      const value = from[row] as number;
      const group = groups[row] as number;
      const before = to[group] as number;
      // NULL is NaN, for which every comparison is false.
      if ((value - before) * sign > 0 || (Number.isNaN(before) && !Number.isNaN(value))) {
        to[group] = value;
      }
    }
  }

  private compareRuns(
    from: Float64Array,
    length: number,
    { fresh, opened, count }: GroupedRows,
    to: Float64Array,
  ): void {
    const { sign } = this;
    let row = 0;
    for (let at = 0; at <= opened; at++) {
      const end = at < opened ? (fresh[at] as number) : length;
      const group = count - opened - 1 + at;
      if (end === row) continue;
      let best = (to[group] as number) * sign;
      while (row < end && Number.isNaN(best)) best = (from[row++] as number) * sign;
      for (; row < end; row++) {
        const value = (from[row] as number) * sign;
        if (value > best) best = value;
      }
      to[group] = best * sign;
    }
  }

  private compareAll(column: Column, length: number, groups: Int32Array, best: Column): void {
    const { type } = this.arg;
    for (let row = 0; row < length; row++) {
      const value = readValue(column, row, type);
      if (value === null) continue;
      const group = groups[row] as number;
      const before = readValue(best, group, type);
      if (before !== null && this.order(value, before) * this.sign <= 0) continue;
      if (typeof value === 'string') {
        this.valueBytes += utf8Bytes(value) - (typeof before === 'string' ? utf8Bytes(before) : 0);
      }
      best.set(group, toStored(value, type));
    }
  }
}

/** `unsafe.Sizeof(bytes.Buffer{})`, allocated with a group's first value. */
const BUFFER_BYTES = 40;

/** GROUP_CONCAT. */
class ConcatState extends AggregateState {
  private readonly args = ownArguments(this.aggregate);
  private readonly by = this.aggregate.args.slice(this.args.length);
  private readonly compare = tupleOrder(this.by, this.aggregate.order);
  private readonly strings: (string[] | undefined)[] = [];
  /** Sort keys of each string, parallel to `strings`. */
  private readonly keys: Value[][][] = [];

  update(ctx: StatementContext, chunk: Chunk, { groups }: GroupedRows): void {
    const { args, by } = this;
    for (let row = 0; row < chunk.length; row++) {
      const values = args.map((arg) => arg.evaluate(ctx, chunk, row));
      if (values.includes(null)) continue;
      const text = values.map((value, i) => toText(value as NotNull, (args[i] as Compiled).type));
      const group = groups[row] as number;
      this.add(group, text.join(''));
      if (by.length === 0) continue;
      this.keys[group] ??= [];
      const sortKey = by.map((key) => key.evaluate(ctx, chunk, row));
      this.keys[group].push(sortKey);
      this.valueBytes += sortKeyBytes(sortKey);
    }
  }

  override merge(ctx: StatementContext, chunk: Chunk, { groups }: GroupedRows): void {
    const column = computeColumn(ctx, this.arg, chunk);
    for (let row = 0; row < chunk.length; row++) {
      const text = column.get(row);
      if (text !== null) this.add(groups[row] as number, String(text));
    }
  }

  results(ctx: StatementContext, count: number): Column {
    const column = new StringColumn(Math.max(1, count), ctx.scratch);
    const limit = ctx.variable('group_concat_max_len');
    for (let group = 0; group < count; group++) {
      const text = this.inOrder(group)?.join(this.aggregate.separator) ?? null;
      const whole = text === null || utf8Bytes(text) <= limit;
      if (!whole) warnOrThrow(ctx, 1260, 'Some rows were cut by GROUPCONCAT()');
      column.push(whole ? text : truncateToBytes(text, limit));
    }
    return column;
  }

  override countValueBytes(): number {
    const separator = utf8Bytes(this.aggregate.separator);
    const buffers = sumOf(this.strings, (list) =>
      list ? BUFFER_BYTES + sumOf(list, utf8Bytes) + separator * (list.length - 1) : 0,
    );
    return buffers + sumOf(this.keys.flat(), sortKeyBytes);
  }

  private inOrder(group: number): readonly string[] | undefined {
    const strings = this.strings[group];
    const keys = this.keys[group];
    if (strings === undefined || keys === undefined) return strings;
    const indexes = [...strings.keys()];
    indexes.sort((a, b) => this.compare(keys[a] as Value[], keys[b] as Value[]));
    return indexes.map((at) => strings[at] as string);
  }

  private add(group: number, text: string): void {
    const list = this.strings[group];
    this.valueBytes += utf8Bytes(text);
    if (list === undefined) {
      this.strings[group] = [text];
      this.valueBytes += BUFFER_BYTES;
      return;
    }
    list.push(text);
    this.valueBytes += utf8Bytes(this.aggregate.separator);
  }
}

/** TiDB keeps the ORDER BY values of each concatenated row as datums. */
function sortKeyBytes(values: readonly Value[]): number {
  return sumOf(values, (value) => datumBytes(typeof value === 'string' ? value : null));
}

/** The longest prefix of a string that fits in `limit` bytes. */
function truncateToBytes(text: string, limit: number): string {
  let bytes = 0;
  let cut = '';
  for (const character of text) {
    bytes += utf8Bytes(character);
    if (bytes > limit) break;
    cut += character;
  }
  return cut;
}

/** Bytes of the Go interface value that holds an element. */
const ELEMENT_BYTES = 16;

/** JSON_ARRAYAGG. Its partial result is the array so far. */
class JsonArrayState extends AggregateState {
  /** The stored forms of each group's elements. */
  private readonly elements: (string[] | undefined)[] = [];

  update(ctx: StatementContext, chunk: Chunk, { groups }: GroupedRows): void {
    const { type } = this.arg;
    const column = computeColumn(ctx, this.arg, chunk);
    for (let row = 0; row < chunk.length; row++) {
      const element = datumToJson(readValue(column, row, type), type);
      this.add(groups[row] as number, storedJson(element, 1));
    }
  }

  override merge(ctx: StatementContext, chunk: Chunk, { groups }: GroupedRows): void {
    const column = computeColumn(ctx, this.arg, chunk);
    for (let row = 0; row < chunk.length; row++) {
      const array = column.get(row);
      if (array !== null) this.add(groups[row] as number, String(array).slice(1, -1));
    }
  }

  results(ctx: StatementContext, count: number): Column {
    return columnOfValues(ctx, this.aggregate.type, count, (group) => {
      const elements = this.elements[group];
      return elements === undefined ? null : `[${elements.join(', ')}]`;
    });
  }

  override countValueBytes(): number {
    const bytesOf = (stored: string): number => ELEMENT_BYTES + utf8Bytes(stored);
    return sumOf(this.elements, (list = []) => sumOf(list, bytesOf));
  }

  private add(group: number, stored: string): void {
    this.valueBytes += ELEMENT_BYTES + utf8Bytes(stored);
    this.elements[group] ??= [];
    this.elements[group].push(stored);
  }
}

const NUMBER_BYTES = 8;

/**
 * DISTINCT: passes each argument tuple to the inner aggregate once per group. It has no partial
 * result, so the aggregation is single-threaded. Spilling helps little, because the sets of the
 * groups in memory keep growing.
 */
class DistinctState extends AggregateState {
  private readonly args = ownArguments(this.aggregate);
  /** The (group, arguments) tuples seen so far. */
  private readonly seen = new GroupTable([BIGINT, ...this.args.map(({ type }) => type)]);
  private readonly inner = newState({ ...this.aggregate, distinct: false });
  /** Size and bucket count of each group's set; a count of 0 means the initial bucket. */
  private sizes = new Float64Array(0);
  private buckets = new Float64Array(0);
  /** The members of all sets, which `seen` has only as words. Kept only for the memory audit. */
  private readonly members = new RowBuffer();
  private bucketBytes = 0;

  update(ctx: StatementContext, chunk: Chunk, rows: GroupedRows): void {
    const { length } = chunk;
    this.sizes = ensureCapacity(this.sizes, rows.count);
    this.buckets = ensureCapacity(this.buckets, rows.count);
    const values = this.args.map((arg) => computeColumn(ctx, arg, chunk));
    const owners = countColumn(new Float64Array(rows.groups.subarray(0, length)), length);
    const opened = this.seen.assign([owners, ...values], length);
    const { fresh } = this.seen;
    const groups = new Int32Array(opened);
    let count = 0;
    for (let i = 0; i < opened; i++) {
      const row = fresh[i] as number;
      if (values.some((column) => column.isNull(row))) continue;
      groups[count] = rows.groups[row] as number;
      this.charge(ctx, groups[count] as number, values, row);
      fresh[count++] = row;
    }
    if (count === 0) return;
    const grouped = { groups, count: rows.count, fresh: groups, opened: 0, sorted: false };
    const innerBytes = this.inner.valueBytes;
    this.inner.update(ctx, count === length ? chunk : take(chunk, fresh, 0, count), grouped);
    this.valueBytes += this.inner.valueBytes - innerBytes;
    if (ctx.memory.audit === undefined) return;
    this.members.append({ columns: values, length }, fresh, count);
    this.bucketBytes = distinctBucket(this.args, ctx.tableBytes);
  }

  override countValueBytes(): number {
    const { members, args } = this;
    const bytes = this.inner.countValueBytes() + this.bucketBytes * sumOf(this.sizes, extraBuckets);
    if (isNumber(args)) return bytes + NUMBER_BYTES * members.length;
    return bytes + sumOf(members.columns, (column) => textBytes(column, members.length));
  }

  override partials(): Column[] {
    throw new Error('DISTINCT has no partial results');
  }

  results(ctx: StatementContext, count: number): Column {
    return this.inner.results(ctx, count);
  }

  private charge(ctx: StatementContext, group: number, values: Column[], row: number): void {
    const size = (this.sizes[group] as number) + 1;
    const buckets = this.buckets[group] || 1;
    this.sizes[group] = size;
    if (size > LOAD_FACTOR * buckets) {
      this.valueBytes += distinctBucket(this.args, ctx.tableBytes) * buckets;
      this.buckets[group] = buckets * 2;
    }
    if (isNumber(this.args)) this.valueBytes += NUMBER_BYTES;
    else for (const column of values) this.valueBytes += utf8Bytes(String(column.get(row)));
  }
}

/** Bytes of a column's values as strings. */
function textBytes(column: Column, length: number): number {
  if (column.kind === 'string') return dataBytes(column, length);
  let bytes = 0;
  for (let row = 0; row < length; row++) bytes += String(column.get(row)).length;
  return bytes;
}

const STATES = {
  COUNT: CountState,
  SUM: SumState,
  AVG: SumState,
  MIN: MinMaxState,
  MAX: MinMaxState,
  BIT_AND: BitsState,
  BIT_OR: BitsState,
  BIT_XOR: BitsState,
  FIRST_ROW: FirstRowState,
  GROUP_CONCAT: ConcatState,
  JSON_ARRAYAGG: JsonArrayState,
};
