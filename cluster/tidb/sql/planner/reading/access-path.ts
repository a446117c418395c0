import { logarithm2 } from '../../../executor/expression/functions/exponential.ts';
import { type ColumnCondition, type Limit, RangeBuilder } from '../../../executor/read/ranges.ts';
import {
  type IndexInfo,
  indexNamed,
  isNumbered,
  type TableInfo,
  typeAt,
  typesAt,
} from '../../../schema/catalog.ts';
import { isWholeInKey } from '../../../schema/catalog-keys.ts';
import { isWrapped, type SqlType, storageKind } from '../../../schema/catalog-type.ts';
import type { Expression } from '../../ast/ast.ts';
import { costSettings, type PlanEnvironment } from '../scope.ts';
import { type AccessRequest, type Bounding, boundings, rangeText } from './bounding.ts';
import { rowWidth, type TableEstimate } from './estimate.ts';

/** Reading the records or an index, between the limits that conditions set. */
export interface AccessPath {
  /** Undefined: the records. */
  readonly index: IndexInfo | undefined;
  readonly ranges: RangeBuilder;
  /** Offsets of the columns it comes in order of, as long as values sort as keys do. */
  readonly order: readonly number[];
  /** Columns that have one value in all rows it gives. */
  readonly fixed: ReadonlySet<number>;
  /** Conditions that its ranges fulfil. */
  readonly fulfilled: ReadonlySet<Expression>;
  /** The index holds all columns wanted. */
  readonly covers: boolean;
  /** Columns bounded, and a half for a last one that lies between limits. */
  readonly score: number;
  readonly rows: number;
  readonly rowCost: number;
  /** It is worth a look-up where nothing is known of the table: see `preferRange`. */
  readonly narrows: boolean;
  /** All of a unique key is known: most rows there can be; undefined: any number. */
  readonly points: number | undefined;
  /** For EXPLAIN: `7 9`, the values of its first column that are looked for. */
  readonly firstPoints: string;
  /** For EXPLAIN: `range:["acc1","acc1"]`, or nothing for a full scan. */
  readonly text: string;
}

/** All ways to reach a table's rows, the records first; hints leave some out. */
export function accessPaths(
  request: AccessRequest,
  estimate: TableEstimate,
  env: PlanEnvironment,
): AccessPath[] {
  const { table, wanted } = request;
  const bounds = boundings(request, env);
  const { model } = costSettings(env);
  const pathOf = (index: IndexInfo | undefined): AccessPath => {
    const columns = index?.columns ?? table.handle;
    const types = typesAt(table, columns);
    const usable = index !== undefined || table.clustered ? bounds : [];
    const { used, fixed, fulfilled, score, part } = keyBounds(table, columns, usable, estimate);
    const conditions = used.map(({ condition }) => condition);
    const sorted = types.findIndex((type) => !sortsAsKey(type));
    const covers = wanted.every((offset) => isHeld(table, index, offset));
    const rows = Math.max(part * estimate.rows, score === 0 ? 0 : 1);
    const isWhole = index?.unique !== false && used.length === columns.length;
    const read = { index, covers, rows };
    return {
      ...read,
      ranges: new RangeBuilder(index?.space ?? table.records, types, conditions),
      order: sorted < 0 ? columns : columns.slice(0, sorted),
      fixed,
      fulfilled,
      rowCost: model === 2 ? readingCost(table, read) : olderCost(request, read, !estimate.pseudo),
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
  const withoutRecords = filled.length > 0 && use?.includes('primary') === false;
  return (withoutRecords ? filled : [undefined, ...filled]).map(pathOf);
}

/** Names of the indexes to use and to ignore. A hint that names only unknown ones is none. */
function hintedIndexes({ table, alias }: AccessRequest, { hints, state }: PlanEnvironment) {
  const named: { use?: string[]; ignore?: string[] } = {};
  for (const { action, indexes } of hints.indexes.filter((choice) => choice.table === alias)) {
    const missing = indexes.filter((name) => name !== 'primary' && !indexNamed(table, name));
    for (const name of missing) {
      const message = `Key '${name}' doesn't exist in table '${table.name}'`;
      if (!state.warnings.some((warning) => warning.message === message)) state.warn(1176, message);
    }
    if (missing.length > 0 && missing.length === indexes.length) continue;
    named[action] = [...(named[action] ?? []), ...indexes];
  }
  return named;
}

/** More keys than this are not got one by one. */
const MAX_POINTS = 1024;

/** How many keys there are, where all columns are bounded by points. */
function pointsOf(conditions: readonly ColumnCondition[]): number | undefined {
  let points = 1;
  for (const condition of conditions) {
    if (condition.kind !== 'points' || condition.orNull) return undefined;
    points *= condition.values.length;
  }
  return points <= MAX_POINTS ? points : undefined;
}

/** The bounds that a key's leading columns can use, one each, and the part of the rows within. */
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
  let part = 1;
  for (const offset of columns) {
    const own = bounds.filter((bound) => bound.offset === offset);
    const equal = own.find(({ condition }) => condition.kind === 'points');
    const bound = equal ?? (ordersAsText(typeAt(table, offset)) ? undefined : intersection(own));
    if (bound === undefined) break;
    const { condition } = bound;
    used.push(bound);
    for (const { source } of equal ? [equal] : own) fulfilled.add(source);
    score += equal ? 1 : 0.5;
    part *= estimate.part(offset, condition);
    if (condition.kind === 'interval') break;
    if (condition.values.length + Number(condition.orNull) > 1) continue;
    fixed.add(offset);
    const isOneRow = estimate.isUnique(columns.slice(0, used.length));
    if (isOneRow) part = Math.min(part, 1 / Math.max(1, estimate.rows));
  }
  return { used, fixed, fulfilled, score, part };
}

/** The intervals of one column as one. */
function intersection(bounds: readonly Bounding[]): Bounding | undefined {
  const limits = (end: 'low' | 'high'): Limit[] =>
    bounds.flatMap(({ condition }) => (condition.kind === 'interval' ? condition[end] : []));
  const condition = { kind: 'interval', low: limits('low'), high: limits('high') } as const;
  return bounds[0] && { ...bounds[0], condition };
}

/** Decimals of many digits are kept as text, which does not sort as they do. */
function ordersAsText(type: SqlType): boolean {
  return type.kind === 'decimal' && storageKind(type) === 'string';
}

/** Whether values come in their order when keys come in theirs. */
function sortsAsKey(type: SqlType): boolean {
  return !ordersAsText(type) && !isWrapped(type);
}

/** Keys hold strings as they compare, without blanks at their end: only records have those. */
export function isHeld(table: TableInfo, index: IndexInfo | undefined, offset: number): boolean {
  if (index === undefined) return true;
  const type = typeAt(table, offset);
  if (table.handle.includes(offset)) return isWholeInKey(type);
  return index.columns.includes(offset) && type.kind !== 'string';
}

/** Where a column lies among key values followed by stored values. */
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
 * The path with most columns bounded wins as long as nothing is known of the table, the cheapest
 * one otherwise, and where none is bounded. Source: TiDB's preference for range scans,
 * `skylinePruning`.
 */
export function bestPath(paths: readonly AccessPath[], estimate: TableEstimate): AccessPath {
  return paths.reduce((best, path) => {
    if (!estimate.pseudo || path.score === best.score) {
      return pathCost(path) < pathCost(best) ? path : best;
    }
    return path.score > best.score && path.narrows ? path : best;
  });
}

/** Nanoseconds of a store for one row, times the logarithm of its width. */
const SCAN_FACTOR = 40.7;
/** Stores that a reader asks at once: `tidb_distsql_scan_concurrency`. */
const STORES = 15;
/**
 * The second read of a look-up, for each row: 32 requests a batch of 20,000 rows, 6 ms each, shared
 * by five workers.
 */
const LOOK_UP = (32 / 20_000) * 6_000_000 * (1 / 5);

/** The way to some rows, as far as it decides their cost. */
type Read = Pick<AccessPath, 'index' | 'covers' | 'rows'>;

/** Cost of reading one row from v6.5 on. Source: TiDB `plan_cost_ver2.go`. */
function readingCost(table: TableInfo, { index, covers }: Read): number {
  const held = index ? [...index.columns, ...table.handle] : [...table.columns.keys()];
  const scan = (SCAN_FACTOR * logarithm2(Math.max(2, rowWidth(typesAt(table, held))))) / STORES;
  return covers ? scan : scan + LOOK_UP;
}

// The cost model before v6.5, which counts bytes. Sources: TiDB `planner/core/task.go`,
// `statistics/table.go`.

/** A store scans a byte. */
const BYTE_FACTOR = 1.5;
/** TiDB handles one row in one step. */
const CPU_FACTOR = 3;
const WORKERS = 5;
/** Entries whose records are looked up together, sorted before. */
const BATCH = 20_000;
/** Bytes of a key beside the columns of an index. */
const KEY = 20;
/** Every column has a flag. */
const FLAG = 1;
/** A number in a key, or any value of which nothing is known. */
const FULL = 8;
/** Values are mostly small: numbers take few bytes in a record, and texts are short. */
const SMALL_NUMBER = 2;
const SHORT_TEXT = 9;

function olderCost({ table, wanted }: AccessRequest, read: Read, analyzed: boolean): number {
  const { index, covers, rows } = read;
  const key = table.clustered && isNumbered(table) ? table.handle : [];
  const held = index
    ? [...index.columns, ...table.handle.filter((at) => !covers || wanted.includes(at))]
    : [...table.columns.keys()].filter((at) => !key.includes(at));
  const width = ({ kind, length }: SqlType): number => {
    if (analyzed && kind === 'string') return Math.min(length + 1, SHORT_TEXT);
    return analyzed && kind === 'int' && index === undefined ? SMALL_NUMBER : FULL;
  };
  const bytes = typesAt(table, held).reduce((sum, type) => sum + width(type) + FLAG, 0);
  const scan = (BYTE_FACTOR * (bytes + KEY)) / STORES;
  if (covers) return scan;
  // Entries are sent to TiDB before their records are looked up.
  const sorting = (CPU_FACTOR * logarithm2(Math.min(BATCH, Math.max(2, rows)))) / WORKERS;
  return scan + bytes / STORES + CPU_FACTOR + sorting;
}
