import { ER } from '../../../../base/error-codes.ts';
import { logarithm2 } from '../../executor/expression/functions/exponential.ts';
import { type ColumnCondition, RangeBuilder, type RangeLimit } from '../../executor/read/ranges.ts';
import {
  hasIntHandle,
  type IndexInfo,
  indexNamed,
  type TableInfo,
  typeAt,
  typesAt,
} from '../../schema/catalog.ts';
import { isWholeInKey } from '../../schema/catalog-keys.ts';
import { isWrapped, type SqlType, storageKind } from '../../schema/catalog-type.ts';
import type { Expression } from '../../sql/ast/ast.ts';
import { costSettings, type PlanEnvironment } from '../scope.ts';
import { type AccessRequest, type Bounding, boundings, rangeText } from './bounding.ts';
import { rowWidth, STORE_CONCURRENCY, type TableEstimate } from './estimate.ts';

/** A way to read a table: its records or an index, over the ranges that conditions give. */
export interface AccessPath {
  /** Undefined for a table scan. */
  readonly index: IndexInfo | undefined;
  readonly ranges: RangeBuilder;
  /** Offsets of the columns that it is sorted by, up to the first whose key order differs. */
  readonly order: readonly number[];
  /** Columns that have a single value in its output. */
  readonly fixed: ReadonlySet<number>;
  /** Conditions that its ranges already enforce. */
  readonly fulfilled: ReadonlySet<Expression>;
  /** The index covers all needed columns. */
  readonly covers: boolean;
  /** Number of key columns with equality bounds, plus 0.5 for a trailing interval. */
  readonly score: number;
  readonly rows: number;
  readonly rowCost: number;
  /** It is selective enough to prefer when the table has no statistics; see `bestPath`. */
  readonly narrows: boolean;
  /** The maximum row count if a whole unique key is known; otherwise undefined. */
  readonly points: number | undefined;
  /** For EXPLAIN: the looked-up values of its first column, such as `7 9`. */
  readonly firstPoints: string;
  /** For EXPLAIN: `range:["acc1","acc1"]`, or nothing for a full scan. */
  readonly text: string;
}

/** All access paths of a table that the hints allow, the table scan first. */
export function accessPaths(
  request: AccessRequest,
  estimate: TableEstimate,
  env: PlanEnvironment,
): AccessPath[] {
  const { table, wanted } = request;
  const bounds = boundings(request, env);
  const { model, concurrency } = costSettings(env);
  const pathOf = (index: IndexInfo | undefined): AccessPath => {
    const columns = index?.columns ?? table.handle;
    const types = typesAt(table, columns);
    const usable = index !== undefined || table.clustered ? bounds : [];
    const {
      used,
      fixed,
      fulfilled,
      score,
      part: selectivity,
    } = keyBounds(table, columns, usable, estimate);
    const conditions = used.map(({ condition }) => condition);
    const sorted = types.findIndex((type) => !sortsAsKey(type));
    const covers = wanted.every((offset) => isInIndex(table, index, offset));
    const rows = Math.max(selectivity * estimate.rows, score === 0 ? 0 : 1);
    const isWhole = index?.unique !== false && used.length === columns.length;
    const read = { index, covers, rows };
    return {
      ...read,
      ranges: new RangeBuilder(index?.space ?? table.records, types, conditions),
      order: sorted < 0 ? columns : columns.slice(0, sorted),
      fixed,
      fulfilled,
      rowCost:
        model === 2
          ? costOfModel2(table, read, concurrency)
          : costOfModel1(request, read, !estimate.pseudo),
      narrows: covers || score >= 1 || fulfilled.size * 2 > request.conditions.length,
      score,
      points: isWhole ? pointsOf(conditions) : undefined,
      firstPoints: used[0]?.points?.join(' ') ?? '',
      text: rangeText(used),
    };
  };
  const { use, ignore } = hintedIndexes(request, env);
  const allowed = table.indexes.filter(({ name }) => {
    return use?.includes(name.toLowerCase()) !== false && !ignore?.includes(name.toLowerCase());
  });
  const { snapshot = Number.POSITIVE_INFINITY } = env.session;
  const filled = allowed.filter(({ filledTs }) => filledTs <= snapshot);
  const { state } = env;
  state.volatile ||= filled.length < allowed.length;
  state.filledTs = Math.max(state.filledTs, ...[table, ...filled].map(({ filledTs }) => filledTs));
  // The primary key of a nonclustered table is an index like any other.
  const namesRecords = table.clustered && use?.includes('primary');
  const withoutRecords = filled.length > 0 && use !== undefined && !namesRecords;
  return (withoutRecords ? filled : [undefined, ...filled]).map(pathOf);
}

/** Names of the indexes to use and to ignore. A hint with only unknown indexes is dropped. */
function hintedIndexes({ table, alias }: AccessRequest, { hints, state }: PlanEnvironment) {
  const named: { use?: string[]; ignore?: string[] } = {};
  for (const { action, indexes } of hints.indexes.filter((choice) => choice.table === alias)) {
    const missing = indexes.filter((name) => name !== 'primary' && !indexNamed(table, name));
    for (const name of missing) {
      const message = `Key '${name}' doesn't exist in table '${table.name}'`;
      if (!state.warnings.some((warning) => warning.message === message))
        state.warn(ER.KEY_DOES_NOT_EXITS, message);
    }
    if (missing.length > 0 && missing.length === indexes.length) continue;
    named[action] = [...(named[action] ?? []), ...indexes];
  }
  return named;
}

/** Maximum keys for a batch point get. */
const MAX_POINTS = 1024;

/** The number of keys, if every column has point conditions. */
function pointsOf(conditions: readonly ColumnCondition[]): number | undefined {
  let points = 1;
  for (const condition of conditions) {
    if (condition.kind !== 'points' || condition.orNull) return undefined;
    points *= condition.values.length;
  }
  return points <= MAX_POINTS ? points : undefined;
}

/** The bounds usable by a key's leading columns, one per column, and their selectivity. */
function keyBounds(
  table: TableInfo,
  columns: readonly number[],
  bounds: readonly Bounding[],
  estimate: TableEstimate,
) {
  const used: Bounding[] = [];
  const fixed = new Set<number>();
  const fulfilled = new Set<Expression>();
  let score = 0;
  let selectivity = 1;
  for (const offset of columns) {
    const own = bounds.filter((bound) => bound.offset === offset);
    const equal = own.find(({ condition }) => condition.kind === 'points');
    const bound =
      equal ?? (isStoredAsString(typeAt(table, offset)) ? undefined : intersection(own));
    if (bound === undefined) break;
    const { condition } = bound;
    used.push(bound);
    for (const { source } of equal ? [equal] : own) fulfilled.add(source);
    score += equal ? 1 : 0.5;
    selectivity *= estimate.selectivity(offset, condition);
    if (condition.kind === 'interval') break;
    if (condition.values.length + Number(condition.orNull) > 1) continue;
    fixed.add(offset);
    const isOneRow = estimate.isUnique(columns.slice(0, used.length));
    if (isOneRow) selectivity = Math.min(selectivity, 1 / Math.max(1, estimate.rows));
  }
  return { used, fixed, fulfilled, score, part: selectivity };
}

/** Intersects the intervals on one column. */
function intersection(bounds: readonly Bounding[]): Bounding | undefined {
  const limits = (end: 'low' | 'high'): RangeLimit[] =>
    bounds.flatMap(({ condition }) => (condition.kind === 'interval' ? condition[end] : []));
  const condition = { kind: 'interval', low: limits('low'), high: limits('high') } as const;
  return bounds[0] && { ...bounds[0], condition };
}

/** Wide decimals are stored as strings, which do not sort numerically. */
function isStoredAsString(type: SqlType): boolean {
  return type.kind === 'decimal' && storageKind(type) === 'string';
}

/** Whether key order equals value order for this type. */
function sortsAsKey(type: SqlType): boolean {
  return !isStoredAsString(type) && !isWrapped(type);
}

/**
 * Whether an index can supply a column. Keys hold strings only in collated form, without trailing
 * spaces, so their values must come from the record.
 */
export function isInIndex(table: TableInfo, index: IndexInfo | undefined, offset: number): boolean {
  if (index === undefined) return true;
  const type = typeAt(table, offset);
  if (table.handle.includes(offset)) return isWholeInKey(type);
  return index.columns.includes(offset) && type.kind !== 'string';
}

/** A column's position in the key values followed by the stored values. */
export function positionOf(table: TableInfo, index: IndexInfo | undefined, offset: number): number {
  if (index === undefined) return table.position[offset] as number;
  const indexed = index.columns.indexOf(offset);
  if (indexed >= 0) return indexed;
  const at = table.handle.indexOf(offset);
  return (index.unique ? index.space.keyKinds.length : index.columns.length) + at;
}

export function pathCost({ rows, rowCost }: Pick<AccessPath, 'rows' | 'rowCost'>): number {
  return rows * rowCost;
}

/**
 * Without statistics, the path with the most bounded columns wins. With statistics, or on a tie,
 * the cheapest does. Source: TiDB's preference for range scans, `skylinePruning`.
 */
export function bestPath(paths: readonly AccessPath[], estimate: TableEstimate): AccessPath {
  return paths.reduce((best, path) => {
    if (!estimate.pseudo || path.score === best.score) {
      return pathCost(path) < pathCost(best) ? path : best;
    }
    return path.score > best.score && path.narrows ? path : best;
  });
}

/** A store's cost per row, ns, to be multiplied by the logarithm of the row width. */
const SCAN_FACTOR = 40.7;
/** Per-row cost of an IndexLookUp's table read: 32 requests of 6 ms per batch of 20,000 rows. */
const LOOK_UP = (32 / 20_000) * 6_000_000;

/** The properties of a path that determine its cost. */
type Read = Pick<AccessPath, 'index' | 'covers' | 'rows'>;

/** Cost of reading one row from v6.5 on. Source: TiDB `plan_cost_ver2.go`. */
function costOfModel2(table: TableInfo, { index, covers }: Read, workers: number): number {
  const held = index ? [...index.columns, ...table.handle] : [...table.columns.keys()];
  const scan =
    (SCAN_FACTOR * logarithm2(Math.max(2, rowWidth(typesAt(table, held))))) / STORE_CONCURRENCY;
  return covers ? scan : scan + LOOK_UP / workers;
}

// The cost model before v6.5, which counts bytes. Sources: TiDB `planner/core/task.go`,
// `statistics/table.go`.

/** Cost of scanning one byte in a store. */
const BYTE_FACTOR = 1.5;
/** Cost of one operation on one row in TiDB. */
const CPU_FACTOR = 3;
const WORKERS = 5;
/** Index entries that are sorted and looked up as one batch. */
const BATCH = 20_000;
/** Key overhead besides the index columns, bytes. */
const KEY = 20;
/** Flag byte per column. */
const FLAG = 1;
/** Size of a number in a key, or of any value without statistics. */
const FULL = 8;
/** Assumed average sizes after ANALYZE: numbers are small and strings are short. */
const SMALL_NUMBER = 2;
const SHORT_STRING = 9;

function costOfModel1({ table, wanted }: AccessRequest, read: Read, analyzed: boolean): number {
  const { index, covers, rows } = read;
  const key = table.clustered && hasIntHandle(table) ? table.handle : [];
  const held = index
    ? [...index.columns, ...table.handle.filter((at) => !covers || wanted.includes(at))]
    : [...table.columns.keys()].filter((at) => !key.includes(at));
  const width = ({ kind, length }: SqlType): number => {
    if (analyzed && kind === 'string') return Math.min(length + 1, SHORT_STRING);
    return analyzed && kind === 'int' && index === undefined ? SMALL_NUMBER : FULL;
  };
  const bytes = typesAt(table, held).reduce((sum, type) => sum + width(type) + FLAG, 0);
  const scan = (BYTE_FACTOR * (bytes + KEY)) / STORE_CONCURRENCY;
  if (covers) return scan;
  // Entries are sent to TiDB before their records are looked up.
  const sorting = (CPU_FACTOR * logarithm2(Math.min(BATCH, Math.max(2, rows)))) / WORKERS;
  return scan + bytes / STORE_CONCURRENCY + CPU_FACTOR + sorting;
}
