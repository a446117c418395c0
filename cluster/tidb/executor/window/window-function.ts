import { ER } from '../../../../base/error-codes.ts';
import { toInt } from '../../../shared/datum.ts';
import { SqlError } from '../../../shared/errors.ts';
import { decimal, divideDecimals, rescale } from '../../decimal.ts';
import { RowBuffer } from '../../row-buffer.ts';
import { BIGINT, DOUBLE, type SqlType, UNSIGNED_BIGINT } from '../../schema/catalog-type.ts';
import {
  type Aggregate,
  aggregateType,
  type BitsName,
  type ListingName,
  type VarianceName,
} from '../aggregate/aggregate.ts';
import { NO_BITS, withBits } from '../aggregate/states/bits.ts';
import { type Compiled, constantValue, type StatementContext } from '../context.ts';
import { type NotNull, toDecimal, toInteger, toReal } from '../expression/coerce.ts';
import { orderOf } from '../expression/compare.ts';
import { commonType, converted } from '../expression/expression-case.ts';
import type { Value } from '../expression/value.ts';
import type { SortKey } from '../sort/order.ts';

/** Functions that exist only with OVER. */
type RankingName = keyof typeof STATES;

/** Aggregates that can be used as window functions. */
type FrameAggregateName = Exclude<Aggregate['name'], ListingName | 'FIRST_ROW' | VarianceName>;

export type WindowName = RankingName | FrameAggregateName;

/** A compiled window function. */
export type WindowFunction = Call & { readonly name: WindowName };

const ROW_COUNT: SqlType = { ...BIGINT, length: 21 };

/** The result type of a window function. Source: TiDB `aggregation.windowFuncDesc`, `typeInfer`. */
export function windowType(name: WindowName, args: readonly Compiled[]): SqlType {
  const of = args[0]?.type ?? BIGINT;
  if (!isRanking(name)) return aggregateType(name, args);
  if (name === 'NTILE') return { ...UNSIGNED_BIGINT, length: 21 };
  if (name === 'PERCENT_RANK' || name === 'CUME_DIST') return DOUBLE;
  if (name === 'LAG' || name === 'LEAD') return args[2] ? commonType([of, args[2].type]) : of;
  return name.endsWith('_VALUE') ? of : ROW_COUNT;
}

/** The rows of one partition that have been read so far, in order. */
export class WindowPartition {
  readonly rows = new RowBuffer();
  /** The partition is complete. */
  isComplete = false;

  constructor(
    readonly ctx: StatementContext,
    readonly orderBy: readonly SortKey[],
  ) {}

  /** Rows so far. */
  get length(): number {
    return this.rows.length;
  }

  value(compiled: Compiled, row: number): Value {
    return compiled.evaluate(this.ctx, this.rows, row);
  }

  /** Whether two rows are equal in all ORDER BY keys. Without keys, all rows are peers. */
  arePeers(a: number, b: number): boolean {
    return this.orderBy.every(({ compiled }) => {
      const x = this.value(compiled, a);
      const y = this.value(compiled, b);
      if (x === null || y === null) return x === y;
      return orderOf(compiled.type)(x as NotNull, y as NotNull) === 0;
    });
  }
}

/**
 * Evaluates a window function for a row whose frame is `[start, end)`. It is called for the rows of
 * one partition in order, and frames only advance.
 */
export type WindowState = (row: number, start: number, end: number) => Value;

/** Creates a function's state for a partition. Throws 1210 for invalid arguments. */
export function newWindowState(call: WindowFunction, partition: WindowPartition): WindowState {
  const { name, args } = call;
  return isRanking(name) ? STATES[name](partition, call) : frameAggregate(name, args, partition);
}

function isRanking(name: WindowName): name is RankingName {
  return name in STATES;
}

interface Call {
  /** Input columns and constants. */
  readonly args: readonly Compiled[];
  readonly type: SqlType;
}

const STATES = {
  ROW_NUMBER: () => (row) => row + 1,
  RANK: (partition) => ranks(partition, false),
  DENSE_RANK: (partition) => ranks(partition, true),
  PERCENT_RANK: percentRank,
  CUME_DIST: cumeDist,
  NTILE: ntile,
  LAG: (partition, call) => neighbour(partition, call, 'lag'),
  LEAD: (partition, call) => neighbour(partition, call, 'lead'),
  FIRST_VALUE: (partition, { args }) => valueInFrame(partition, args, 0),
  LAST_VALUE: (partition, { args }) => valueInFrame(partition, args, -1),
  NTH_VALUE: nthValue,
} satisfies Record<string, (partition: WindowPartition, call: Call) => WindowState>;

/** RANK: 1 + the rows before the first peer. DENSE_RANK: the peer groups so far. */
function ranks(partition: WindowPartition, dense: boolean): (row: number) => number {
  let rank = 0;
  return (row) => {
    if (row === 0 || !partition.arePeers(row - 1, row)) rank = dense ? rank + 1 : row + 1;
    return rank;
  };
}

/** PERCENT_RANK: the fraction of the other rows that rank lower. */
function percentRank(partition: WindowPartition): WindowState {
  const rankOf = ranks(partition, false);
  return (row) => {
    const before = rankOf(row) - 1;
    return before === 0 ? 0 : before / (partition.length - 1);
  };
}

/** CUME_DIST: the fraction of rows up to and including the last peer. */
function cumeDist(partition: WindowPartition): WindowState {
  let end = 0;
  return (row) => {
    while (end < partition.length && (end <= row || partition.arePeers(row, end))) end++;
    return end / partition.length;
  };
}

/** NTILE: the bucket number. If rows do not divide evenly, the first buckets get one more. */
function ntile(partition: WindowPartition, { args }: Call): WindowState {
  const tiles = positive(constantValue(args[0] as Compiled, partition.ctx), 'ntile');
  return (row) => {
    if (tiles === undefined) return null;
    const size = Math.floor(partition.length / tiles);
    const larger = partition.length % tiles;
    const before = larger * (size + 1);
    if (row < before) return Math.floor(row / (size + 1)) + 1;
    return larger + Math.floor((row - before) / size) + 1;
  };
}

/** LAG and LEAD: the value at an offset before or after the row, or a default. */
function neighbour(partition: WindowPartition, { args, type }: Call, name: string): WindowState {
  const [value, distance, otherwise] = args;
  const arg = converted(value as Compiled, type);
  const substitute = otherwise === undefined ? undefined : converted(otherwise, type);
  const rows = distance === undefined ? 1 : constantValue(distance, partition.ctx);
  const count = rows === 0 ? 0 : positive(rows, name);
  if (count === undefined) throw wrongArguments(name);
  const shift = name === 'lag' ? -count : count;
  return (row) => {
    const at = row + shift;
    if (at >= 0 && at < partition.length) return partition.value(arg, at);
    return substitute === undefined ? null : partition.value(substitute, row);
  };
}

function nthValue(partition: WindowPartition, { args }: Call): WindowState {
  const nth = positive(constantValue(args[1] as Compiled, partition.ctx), 'nth_value');
  return nth === undefined ? () => null : valueInFrame(partition, args, nth - 1);
}

/** @param index of the row in its frame, from 0; -1 is the last row */
function valueInFrame(
  partition: WindowPartition,
  [arg]: readonly Compiled[],
  index: number,
): WindowState {
  return (_, start, end) => {
    const at = index < 0 ? end - 1 : start + index;
    return at >= start && at < end ? partition.value(arg as Compiled, at) : null;
  };
}

/** A positive number; undefined for NULL. Throws 1210. */
function positive(value: Value, name: string): number | undefined {
  if (value === null) return undefined;
  const isComplete = typeof value === 'number' || typeof value === 'bigint';
  if (isComplete && value > 0) return Math.min(Number(value), Number.MAX_SAFE_INTEGER);
  throw wrongArguments(name);
}

function wrongArguments(name: string): SqlError {
  return new SqlError(ER.WRONG_ARGUMENTS, `Incorrect arguments to ${name}`);
}

/** An aggregate over a frame. */
function frameAggregate(
  name: FrameAggregateName,
  args: readonly Compiled[],
  partition: WindowPartition,
): WindowState {
  const [arg] = args as readonly [Compiled];
  if (name === 'COUNT') return sliding(countOf(partition, args));
  if (name === 'SUM' || name === 'AVG') return sliding(sumOf(partition, arg, name === 'AVG'));
  if (name === 'MIN') return sliding(extremeOf(partition, arg, -1));
  if (name === 'MAX') return sliding(extremeOf(partition, arg, 1));
  return sliding(bitsIn(partition, arg, name), name === 'BIT_XOR');
}

/** An aggregate that rows can be added to and removed from. */
interface Running {
  clear(): void;
  /** Adds (1) or removes (-1) a row. */
  move(row: number, sign: 1 | -1): void;
  result(): Value;
}

/**
 * Maintains an aggregate incrementally as its frame slides, or recomputes it if rows cannot be
 * removed. Source: TiDB `executor/aggfuncs`, `SlidingWindowAggFunc`.
 */
function sliding(running: Running, canRemove = true): WindowState {
  let from = 0;
  let to = 0;
  return (_, start, end) => {
    const last = Math.max(start, end);
    if (start >= to || (start > from && !canRemove)) {
      running.clear();
      from = start;
      to = start;
    }
    for (; from < start; from++) running.move(from, -1);
    for (; to < last; to++) running.move(to, 1);
    return running.result();
  };
}

/** COUNT(*), or COUNT of the rows with no NULL argument. */
function countOf(partition: WindowPartition, args: readonly Compiled[]): Running {
  let count = 0;
  return {
    clear: () => {
      count = 0;
    },
    move: (row, sign) => {
      if (args.every((arg) => partition.value(arg, row) !== null)) count += sign;
    },
    result: () => count,
  };
}

/** SUM and AVG: exact for integers and decimals, else in doubles. NULL if there is no value. */
function sumOf(partition: WindowPartition, arg: Compiled, average: boolean): Running {
  const { type } = arg;
  const { ctx } = partition;
  const isReal = aggregateType('SUM', [arg]).kind === 'real';
  let [count, real, exact] = [0, 0, 0n];
  return {
    clear: () => {
      [count, real, exact] = [0, 0, 0n];
    },
    move: (row, sign) => {
      const value = partition.value(arg, row);
      if (value === null) return;
      count += sign;
      if (isReal) real += sign * toReal(value, type, ctx);
      else exact += BigInt(sign) * rescale(toDecimal(value, type, ctx), type.scale).unscaled;
    },
    result: () => {
      if (count === 0) return null;
      if (isReal) return average ? real / count : real;
      const sum = decimal(exact, type.scale);
      return average ? divideDecimals(sum, decimal(BigInt(count), 0)) : sum;
    },
  };
}

/** MIN and MAX, with a monotonic queue of the rows that can still become the result. */
function extremeOf(partition: WindowPartition, arg: Compiled, sign: 1 | -1): Running {
  let candidates: { readonly row: number; readonly value: NotNull }[] = [];
  /** Candidates before this one have left the frame. */
  let first = 0;
  const order = orderOf(arg.type);
  return {
    clear: () => {
      candidates = [];
      first = 0;
    },
    move: (row, direction) => {
      if (direction < 0 && candidates[first]?.row === row) first++;
      const value = direction < 0 ? null : partition.value(arg, row);
      if (value === null) return;
      for (let last = candidates.at(-1); last !== undefined; last = candidates.at(-1)) {
        // Among equal values the first one wins while it is in the frame.
        if (candidates.length <= first || order(value, last.value) * sign <= 0) break;
        candidates.pop();
      }
      candidates.push({ row, value });
    },
    result: () => candidates[first]?.value ?? null,
  };
}

/** BIT_AND, BIT_OR and BIT_XOR. Only BIT_XOR can remove a row, by applying it again. */
function bitsIn(partition: WindowPartition, arg: Compiled, name: BitsName): Running {
  let bits = NO_BITS[name];
  const move = (row: number): void => {
    const value = partition.value(arg, row);
    if (value !== null) bits = withBits(name, bits, toInteger(value, arg.type, partition.ctx));
  };
  return {
    clear: () => {
      bits = NO_BITS[name];
    },
    move,
    result: () => toInt(bits),
  };
}
