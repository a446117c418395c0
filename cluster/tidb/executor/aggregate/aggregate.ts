import {
  BIGINT,
  DOUBLE,
  decimalType,
  JSON_TYPE,
  type SqlType,
  TEXT,
  UNSIGNED_BIGINT,
} from '../../schema/catalog-type.ts';
import type { Compiled } from '../context.ts';
import type { TableBytes } from '../go-map-bytes.ts';

export type BitsName = 'BIT_AND' | 'BIT_OR' | 'BIT_XOR';
export type ListingName = 'GROUP_CONCAT' | 'JSON_ARRAYAGG';
type PickingName = 'MIN' | 'MAX' | 'FIRST_ROW';

/** Variance and standard deviation, of a population or a sample. */
export type VarianceName = 'VAR_POP' | 'VAR_SAMP' | 'STDDEV_POP' | 'STDDEV_SAMP';

export function isVariance(name: string): name is VarianceName {
  return name.startsWith('VAR_') || name.startsWith('STDDEV_');
}

/** A compiled aggregate function. */
export interface Aggregate {
  readonly name: 'COUNT' | 'SUM' | 'AVG' | ListingName | PickingName | BitsName | VarianceName;
  readonly distinct: boolean;
  /** Empty for COUNT(*). In a final aggregation, the columns of the partial results. */
  readonly args: readonly Compiled[];
  readonly separator: string;
  /** GROUP_CONCAT's ORDER BY keys are its last arguments; true for each descending one. */
  readonly order?: readonly boolean[];
  readonly type: SqlType;
}

/** The arguments without GROUP_CONCAT's ORDER BY keys. */
export function ownArguments({ args, order = [] }: Aggregate): readonly Compiled[] {
  return args.slice(0, args.length - order.length);
}

/** The result type of an aggregate. Source: MySQL, "Aggregate Function Descriptions". */
export function aggregateType(name: Aggregate['name'], args: readonly Compiled[]): SqlType {
  const of = args[0]?.type ?? BIGINT;
  if (name === 'COUNT') return BIGINT;
  if (name === 'GROUP_CONCAT') return TEXT;
  if (name === 'JSON_ARRAYAGG') return JSON_TYPE;
  if (name.startsWith('BIT_')) return UNSIGNED_BIGINT;
  if (isVariance(name)) return DOUBLE;
  // A DOUBLE result keeps the scale that its operand was declared with.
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
 * Column types of an aggregate's partial result: one column in general, a count and a sum for AVG,
 * and three for the variances. DISTINCT aggregates have no partial result. Source: TiDB
 * `aggregation.BuildFinalModeAggregation`.
 */
export function partialTypes({ name, args, type }: Aggregate): readonly SqlType[] {
  if (isVariance(name)) return [BIGINT, DOUBLE, DOUBLE];
  const allDigits = args[0]?.type.ownDigits === true && /^(?:SUM|AVG)$/.test(name);
  const sum = name === 'AVG' ? aggregateType('SUM', args) : type;
  const partial = allDigits ? { ...sum, ownDigits: true as const } : sum;
  // A final AVG already has the count and the sum as its arguments.
  return name === 'AVG' ? [BIGINT, args[1]?.type ?? partial] : [partial];
}

/** The final-mode aggregate over the partial results that start at column `first`. */
export function finalAggregate(aggregate: Aggregate, first: number): Aggregate {
  const args = partialTypes(aggregate).map((type, i) => columnOf(type, first + i));
  return { ...aggregate, args };
}

/** A plain column reference. */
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
/** Pointers to GROUP_CONCAT's two buffers: the current value and the result. */
const CONCAT = 16;
const BUFFER = 40;
const SLICE = 24;

/** Size of a value in a Go struct; for a string, the size of its header. */
function valueBytes({ kind }: SqlType): number {
  if (kind === 'decimal') return DECIMAL;
  return kind === 'string' || kind === 'null' || kind === 'time' ? 16 : 8;
}

/** Size of a new group's partial result. Source: TiDB `executor/aggfuncs`, `DefPartialResult…`. */
export function stateBytes(aggregate: Aggregate, tables: TableBytes): number {
  const plain = plainBytes(aggregate);
  return aggregate.distinct ? plain + POINTER + distinctBucket(aggregate.args, tables) : plain;
}

function plainBytes({ name, args, type }: Aggregate): number {
  if (name === 'COUNT' || name.startsWith('BIT_')) return COUNTER;
  if (name === 'SUM' || name === 'AVG') return valueBytes(type) + COUNTER;
  if (name === 'GROUP_CONCAT') return CONCAT + BUFFER;
  if (name === 'JSON_ARRAYAGG') return SLICE;
  if (isVariance(name)) return COUNTER + 16;
  if (name === 'FIRST_ROW') return firstRowBytes(type);
  return valueBytes(args[0]?.type ?? type) + FLAG + POINTER;
}

/** Size of FIRST_ROW's partial result: two flags, padding, then the value. */
export function firstRowBytes(type: SqlType): number {
  return type.kind === 'decimal' ? DECIMAL + 4 : valueBytes(type) + FLAG;
}

/** The input types as TiDB sees them: integer arguments of SUM and AVG are cast to DECIMAL. */
export function typesWithSumCasts(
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

/** Bucket size of the set that holds a group's distinct values. */
export function distinctBucket(args: readonly Compiled[], tables: TableBytes): number {
  return isNumber(args) ? tables.numberSetBucket : tables.stringSetBucket;
}

export function isNumber(args: readonly Compiled[]): boolean {
  const kind = args[0]?.type.kind;
  return args.length === 1 && (kind === 'int' || kind === 'real');
}
