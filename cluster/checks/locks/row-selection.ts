/** The rows that a locking statement on one table selects, read from its syntax tree. */
import { type Key, makeKey, type Stored } from '../../shared/key.ts';
import {
  type ColumnInfo,
  conjuncts,
  type Expression,
  type FinishedStatement,
  type IndexInfo,
  integerRange,
  type Statement,
  type TableInfo,
  type TidbShared,
} from '../../tidb/index.ts';
import { orderOf, type RowTest, TableConditions } from './conditions.ts';

export type SelectingStatement = Extract<Statement, { kind: 'select' | 'update' | 'delete' }>;

type Tuple = readonly Stored[];

/** Prefixes of the keys under which all matching rows are. The empty prefix is the whole table. */
export interface KeyPrefixes {
  /** Undefined for the records. */
  readonly index: IndexInfo | undefined;
  readonly prefixes: readonly Tuple[];
}

export interface RowSelection extends KeyPrefixes {
  readonly table: TableInfo;
  readonly matches: RowTest;
  readonly limit:
    | { readonly rows: number; readonly order: (a: Tuple, b: Tuple) => number }
    | undefined;
  /** The unique keys that the condition names, if it does nothing else. */
  readonly points: readonly Key[];
}

/** Lists on several columns multiply. */
const MAX_PREFIXES = 256;

/** Undefined for a statement that the audit does not understand. */
export function selectionOf(
  statement: SelectingStatement,
  finished: FinishedStatement,
  { schema, statistics }: TidbShared,
): RowSelection | undefined {
  const { from, where, hints, orderBy } = statement;
  if (from?.kind !== 'table' || statement.with !== undefined || !keepsRows(statement))
    return undefined;
  const table = schema.find(from.table.schema ?? finished.database, from.table.name);
  if (table === undefined || schema.version !== finished.source.schemaVersion) return undefined;
  // A transaction does not use an index that was filled after its start.
  if (table.indexes.some(({ filledTs }) => filledTs > finished.txn.startTs)) return undefined;
  const conditions = new TableConditions(table, finished.source);
  const matches = where === undefined ? () => true : conditions.test(where);
  const limit = limitOf(statement, conditions);
  if (matches === undefined || (statement.limit && limit === undefined)) return undefined;
  const parts = conjuncts(where);
  const paths = [undefined, ...table.indexes].map((index) => prefixesOf(index, parts, conditions));
  const longest = paths.reduce((best, next) => (lengthOf(next) > lengthOf(best) ? next : best));
  // Hints, other keys and statistics let the planner choose a scan, which locks no absent key.
  const [only, other] = paths.filter((path) => lengthOf(path) > 0);
  const isPlain = hints.length + from.indexHints.length + orderBy.length === 0 && !limit && !other;
  const isPointGet =
    only && isPlain && lengthOf(only) === parts.length && !statistics.has(table.id);
  const points = isPointGet ? pointsOf(table, only) : [];
  return { index: longest.index, prefixes: longest.prefixes, table, matches, limit, points };
}

/** Whether each selected row is a row of the result. */
function keepsRows(statement: SelectingStatement): boolean {
  if (statement.kind !== 'select') return true;
  const { items, distinct, groupBy, having, orderBy } = statement;
  if (distinct || groupBy.length > 0 || having !== undefined) return false;
  return [...items, ...orderBy].every(
    (item) => !('expression' in item) || item.expression.kind === 'column',
  );
}

function limitOf(
  statement: SelectingStatement,
  conditions: TableConditions,
): RowSelection['limit'] {
  const { limit, orderBy } = statement;
  const rows = limit && limit.offset === undefined ? conditions.constant(limit.count) : undefined;
  if (typeof rows !== 'number') return undefined;
  const items = statement.kind === 'select' ? statement.items : [];
  const aliases = items.map((item) => item.kind === 'expression' && item.alias?.toLowerCase());
  const keys: { readonly offset: number; readonly sign: number }[] = [];
  for (const { expression, descending } of orderBy) {
    const column = conditions.column(expression);
    if (column?.type.kind !== 'int' || aliases.includes(column.lowerName)) return undefined;
    keys.push({ offset: column.offset, sign: descending ? -1 : 1 });
  }
  const order = (a: Tuple, b: Tuple): number =>
    keys.reduce(
      (found, { offset, sign }) => found || sign * orderOf(a[offset] ?? null, b[offset] ?? null),
      0,
    );
  return { rows, order };
}

function prefixesOf(
  index: IndexInfo | undefined,
  parts: readonly Expression[],
  conditions: TableConditions,
): KeyPrefixes {
  let prefixes: Tuple[] = [[]];
  for (const offset of index?.columns ?? conditions.table.handle) {
    const values = parts.map((part) => conditions.valuesOf(part, offset)).find(Boolean);
    if (values === undefined || values.length * prefixes.length > MAX_PREFIXES) break;
    prefixes = prefixes.flatMap((prefix) => values.map((value) => [...prefix, value]));
  }
  return { index, prefixes };
}

function lengthOf({ prefixes }: KeyPrefixes): number {
  return prefixes[0]?.length ?? 0;
}

function pointsOf(table: TableInfo, path: KeyPrefixes): Key[] {
  const { index, prefixes } = path;
  const offsets = index?.columns ?? table.handle;
  const isUnique = index ? index.unique && !index.prefixes.some(Boolean) : table.clustered;
  if (!isUnique || lengthOf(path) < offsets.length || table.partitioning) return [];
  if (offsets.length > 1 && prefixes.length > 1) return [];
  const noHandle = index?.handleInKey ? table.handle.map(() => null) : [];
  return prefixes
    .filter((values) =>
      offsets.every((offset, at) => fits(table.columns[offset] as ColumnInfo, values[at])),
    )
    .map((values) => makeKey(index?.space ?? table.records, [...values, ...noHandle]));
}

/** A key that no row can have needs no lock. */
function fits({ type }: ColumnInfo, value: Stored | undefined): boolean {
  if (typeof value === 'string') return value.length <= type.length;
  const [least, most] = integerRange(type);
  return Number(value) >= least && Number(value) <= most;
}
