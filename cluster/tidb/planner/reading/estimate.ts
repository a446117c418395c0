/**
 * Cardinality estimation, with TiDB's constants: `planner/core/stats.go`,
 * `statistics/selectivity.go`.
 */
import type { ColumnCondition } from '../../executor/read/ranges.ts';
import type { TableInfo } from '../../schema/catalog.ts';
import type { SqlType } from '../../schema/catalog-type.ts';

/** Assumed row count of a table without statistics. Source: `PseudoTable`. */
export const PSEUDO_ROWS = 10_000;
/** Without statistics, an equality matches one row in this many. */
const PSEUDO_EQUAL = 1000;
/** A one-sided range matches one row in this many. */
const PSEUDO_LESS = 3;
/** A two-sided range matches one row in this many. */
const PSEUDO_BETWEEN = 40;
/** Assumed distinct values, as a fraction of the rows. */
const DISTINCT_FRACTION = 0.8;
/** Selectivity of a condition about which nothing is known. */
export const DEFAULT_SELECTIVITY = 0.8;
/** Assumed maximum of the average string in an analyzed table, bytes. */
const STRING_BYTES = 10;
/** TiDB adds this to the size of each column that a store sends. */
const SENT_CELL_BYTES = 8;
/** Cost of sending one byte from a store, ns. */
const NETWORK_FACTOR = 3.96;
/** `tidb_distsql_scan_concurrency`: the stores work in parallel. */
export const STORE_CONCURRENCY = 15;

export class TableEstimate {
  readonly rows: number;
  /** Never analyzed: `stats:pseudo`. */
  readonly pseudo: boolean;

  constructor(
    private readonly table: TableInfo,
    private readonly analyzed: Analyzed | undefined,
  ) {
    this.rows = analyzed?.rows ?? PSEUDO_ROWS;
    this.pseudo = analyzed === undefined;
  }

  distinct(offset: number): number {
    if (this.isUnique([offset])) return this.rows;
    return this.analyzed?.distinct[offset] ?? this.rows * DISTINCT_FRACTION;
  }

  /** Size of a row that a store sends. Source: TiDB `GetAvgRowSizeDataInDiskByRows`. */
  sentRowBytes(types: readonly SqlType[]): number {
    return (
      (this.pseudo ? rowWidth(types) : typicalRowWidth(types)) + SENT_CELL_BYTES * types.length
    );
  }

  /** Whether some columns together identify a row. */
  isUnique(offsets: readonly number[]): boolean {
    const { clustered, handle, indexes } = this.table;
    const covers = (key: readonly number[]): boolean => key.every((at) => offsets.includes(at));
    if (clustered && covers(handle)) return true;
    return indexes.some(({ unique, columns }) => unique && covers(columns));
  }

  /** The selectivity of a condition on a column. */
  selectivity(offset: number, condition: ColumnCondition): number {
    if (condition.kind === 'interval') {
      const isClosed = condition.low.length > 0 && condition.high.length > 0;
      return 1 / (isClosed ? PSEUDO_BETWEEN : PSEUDO_LESS);
    }
    const values = condition.values.length + Number(condition.orNull);
    const known = this.analyzed?.distinct[offset];
    if (known !== undefined) return Math.min(1, values / Math.max(1, known));
    if (this.isUnique([offset])) return Math.min(1, values / Math.max(1, this.rows));
    return Math.min(1, values / PSEUDO_EQUAL);
  }
}

/** Estimated group count: the largest distinct count of any key. */
export function groupEstimate(rows: number, distinct: readonly number[]): number {
  if (distinct.length === 0) return 1;
  return Math.max(1, Math.min(rows, Math.max(...distinct)));
}

/** Estimated distinct values of an arbitrary expression. */
export function distinctOf(rows: number): number {
  return Math.max(1, rows * DISTINCT_FRACTION);
}

/** TiDB's estimate of a row's size. Source: `chunk.EstimateTypeWidth`. */
export function rowWidth(types: readonly SqlType[]): number {
  return types.reduce((sum, type) => sum + typeWidth(type), 0);
}

/** The size of a row whose strings are as short as most are. */
export function typicalRowWidth(types: readonly SqlType[]): number {
  const widthOf = (type: SqlType): number =>
    type.kind === 'string' ? Math.min(type.length, STRING_BYTES) : typeWidth(type);
  return types.reduce((sum, type) => sum + widthOf(type), 0);
}

/** Cost of sending rows to TiDB, in cost model 2. Source: TiDB `netCostVer2`. */
export function sendingCost(rows: number, rowBytes: number): number {
  return (rows * rowBytes * NETWORK_FACTOR) / STORE_CONCURRENCY;
}

function typeWidth({ kind, length }: SqlType): number {
  if (kind === 'decimal') return 40;
  if (kind !== 'string') return 8;
  if (length < 32) return length;
  return length < 1000 ? 32 + (length - 32) / 2 : 516;
}

export interface Analyzed {
  readonly rows: number;
  /** Distinct count of each analyzed column, by offset. */
  readonly distinct: readonly (number | undefined)[];
  /** Wall clock, µs since the world began. */
  readonly atUs: number;
}

/**
 * The results of ANALYZE TABLE, by table id. TiDB keeps histograms and sketches in system tables;
 * this planner needs only row and distinct counts.
 */
export type TableStatistics = Map<number, Analyzed>;
