import {
  BIGINT,
  DOUBLE,
  decimalType,
  type SqlType,
  TEXT,
  UNSIGNED_BIGINT,
} from '../../schema/catalog-type.ts';
import type { Compiled } from '../context.ts';
import type { TableBytes } from '../go-map-bytes.ts';

export type BitsName = 'BIT_AND' | 'BIT_OR' | 'BIT_XOR';
type PickingName = 'MIN' | 'MAX' | 'FIRST_ROW';

/** The aggregates of how far values lie apart: of all values, or estimated from a sample. */
export type SpreadName = 'VAR_POP' | 'VAR_SAMP' | 'STDDEV_POP' | 'STDDEV_SAMP';

export function isSpread(name: string): name is SpreadName {
  return name.startsWith('VAR_') || name.startsWith('STDDEV_');
}

/** An aggregate function of a query, ready to run. */
export interface Aggregate {
  readonly name: 'COUNT' | 'SUM' | 'AVG' | 'GROUP_CONCAT' | PickingName | BitsName | SpreadName;
  readonly distinct: boolean;
  /** COUNT(*) has none. An aggregate that merges partial results has their columns here. */
  readonly args: readonly Compiled[];
  readonly separator: string;
  /** GROUP_CONCAT sorts by its last arguments: for each of them, whether it descends. */
  readonly order?: readonly boolean[];
  readonly type: SqlType;
}

/** The arguments without those that are only sorted by. */
export function ownArguments({ args, order = [] }: Aggregate): readonly Compiled[] {
  return args.slice(0, args.length - order.length);
}

/** The type an aggregate gives. Source: MySQL, "Aggregate Function Descriptions". */
export function aggregateType(name: Aggregate['name'], args: readonly Compiled[]): SqlType {
  const of = args[0]?.type ?? BIGINT;
  if (name === 'COUNT') return BIGINT;
  if (name === 'GROUP_CONCAT') return TEXT;
  if (name.startsWith('BIT_')) return UNSIGNED_BIGINT;
  if (isSpread(name)) return DOUBLE;
  // A DOUBLE is shown with the digits that its operand was defined with.
  const fixed = of.kind === 'real' && of.scale > 0;
  if (name !== 'SUM' && name !== 'AVG') return fixed ? { ...of, fixed } : of;
  if (of.kind === 'int' || of.kind === 'decimal') {
    const scale = of.kind === 'int' ? 0 : of.scale;
    if (name === 'SUM') return decimalType(of.length + 22, scale);
    return decimalType(of.length + 4, scale + 4);
  }
  if (name === 'AVG' && /date|time/.test(of.kind)) return { ...DOUBLE, scale: 4, fixed: true };
  return fixed ? { ...DOUBLE, scale: of.scale, fixed } : DOUBLE;
}

/**
 * Types of the columns in which an aggregate's partial result travels: one, but for AVG, whose is
 * a count and a sum, and for variances, which need a third. Not for DISTINCT, which has none.
 * Source: TiDB `aggregation.BuildFinalModeAggregation`.
 */
export function partialTypes({ name, args, type }: Aggregate): readonly SqlType[] {
  if (isSpread(name)) return [BIGINT, DOUBLE, DOUBLE];
  const allDigits = args[0]?.type.ownDigits === true && /^(?:SUM|AVG)$/.test(name);
  const sum = name === 'AVG' ? aggregateType('SUM', args) : type;
  const partial = allDigits ? { ...sum, ownDigits: true as const } : sum;
  // An AVG that merges partial results has such a pair as arguments itself.
  return name === 'AVG' ? [BIGINT, args[1]?.type ?? partial] : [partial];
}

/** The aggregate that reads the partial results which begin in column `first`. */
export function finalAggregate(aggregate: Aggregate, first: number): Aggregate {
  const args = partialTypes(aggregate).map((type, i) => columnOf(type, first + i));
  return { ...aggregate, args };
}

/** An expression that merely repeats a column. */
export function columnOf(type: SqlType, column: number): Compiled {
  const evaluate = (): never => {
    throw new Error('a partial result is read by its column');
  };
  return { type, evaluate, column, constant: false };
}

const POINTER = 8;
const COUNTER = 8;
const FLAG = 8;
const DECIMAL = 40;
/** A buffer for one value and the pointer to the one that collects them. */
const CONCAT = 16;
const BUFFER = 40;

/** Bytes of a value as it lies in a structure of Go; of a string its header. */
function valueBytes({ kind }: SqlType): number {
  if (kind === 'decimal') return DECIMAL;
  return kind === 'string' || kind === 'null' || kind === 'time' ? 16 : 8;
}

/**
 * Bytes of the partial result of a fresh group. Source: TiDB `executor/aggfuncs`,
 * `DefPartialResult…`.
 */
export function stateBytes(aggregate: Aggregate, tables: TableBytes): number {
  const plain = plainBytes(aggregate);
  return aggregate.distinct ? plain + POINTER + distinctBucket(aggregate.args, tables) : plain;
}

function plainBytes({ name, args, type }: Aggregate): number {
  if (name === 'COUNT' || name.startsWith('BIT_')) return COUNTER;
  if (name === 'SUM' || name === 'AVG') return valueBytes(type) + COUNTER;
  if (name === 'GROUP_CONCAT') return CONCAT + BUFFER;
  if (isSpread(name)) return COUNTER + 16;
  if (name === 'FIRST_ROW') return firstRowBytes(type);
  return valueBytes(args[0]?.type ?? type) + FLAG + POINTER;
}

/** Bytes of the partial result of FIRST_ROW. Two flags stand before the value, aligned to it. */
export function firstRowBytes(type: SqlType): number {
  return type.kind === 'decimal' ? DECIMAL + 4 : valueBytes(type) + FLAG;
}

/** Types of rows as TiDB aggregates them: integers that are added have been made decimals. */
export function typesAdded(
  types: readonly SqlType[],
  aggregates: readonly Aggregate[],
): readonly SqlType[] {
  const added = [...types];
  for (const { name, args } of aggregates) {
    const [arg] = args;
    if ((name !== 'SUM' && name !== 'AVG') || arg?.column === undefined) continue;
    if (arg.type.kind === 'int') added[arg.column] = decimalType(arg.type.length, 0);
  }
  return added;
}

/** Bytes of a bucket of the set in which a group's distinct values are kept. */
export function distinctBucket(args: readonly Compiled[], tables: TableBytes): number {
  return isNumber(args) ? tables.numberSetBucket : tables.stringSetBucket;
}

export function isNumber(args: readonly Compiled[]): boolean {
  const kind = args[0]?.type.kind;
  return args.length === 1 && (kind === 'int' || kind === 'real');
}
