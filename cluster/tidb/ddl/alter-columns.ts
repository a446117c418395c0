import { ER } from '../../../base/error-codes.ts';
import { VIRTUAL_EPOCH_US } from '../../shared/calendar.ts';
import { SqlError } from '../../shared/errors.ts';
import type { Stored } from '../../shared/key.ts';
import type { Wait } from '../../sim/index.ts';
import { zeroOf } from '../executor/write/assign.ts';
import { generate, generatedColumns } from '../executor/write/generate.ts';
import { invalidAutoRandom } from '../schema/auto-random.ts';
import {
  type ColumnInfo,
  columnNamed,
  columnsAt,
  hasIntHandle,
  type IndexInfo,
  primaryKey,
  type TableInfo,
} from '../schema/catalog.ts';
import {
  buildColumn,
  checkColumns,
  type TableContext,
  withKeySpaces,
} from '../schema/catalog-build.ts';
import type { Row } from '../schema/catalog-keys.ts';
import { checkKey } from '../schema/check-column.ts';
import { dependencyOn, unsupportedOnGenerated } from '../schema/generated-columns.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { ColumnPosition, TableChange } from '../sql/index.ts';
import { checkModification, converterOf, unsupportedChange } from './modify-column.ts';
import { rewriteTable } from './rewrite-table.ts';

type ColumnChange = Extract<TableChange, { change: `${'add' | 'drop' | 'modify'}-column` }>;

export function isColumnChange(change: TableChange): change is ColumnChange {
  return /^(?:add|drop|modify)-column$/.test(change.change);
}

/** Changes a table's columns by rewriting all rows. Throws 1054, 1060, 1090, 1091, 1138, 8200. */
export function* alterColumns(
  session: StatementSession,
  table: TableInfo,
  changes: readonly ColumnChange[],
  context: TableContext,
): Wait<void> {
  // Drops are applied last, so other changes can still refer to those columns.
  const dropped = changes.filter(({ change }) => change === 'drop-column');
  const inOrder = [...changes.filter((change) => !dropped.includes(change)), ...dropped];
  let next = sameColumns(table);
  for (const change of inOrder) next = changedColumns(table, next, change, context);
  const altered = withColumns(table, yield* session.node.parts.storage.allocateIds(1), next);
  yield* rewriteTable(session, table, altered, () => rowConverter(session, table, altered, next));
}

/** Builds the rows of the new table from those of the old one. */
function rowConverter(
  session: StatementSession,
  table: TableInfo,
  altered: TableInfo,
  next: readonly NextColumn[],
): (row: Row) => Row {
  const ctx = session.newContext();
  ctx.strictNulls = false;
  const nowUs = VIRTUAL_EPOCH_US + session.node.parts.process.wallUs();
  const readers = next.map(({ info, from }): ((row: Row) => Stored) => {
    if (from === undefined) return () => initialValue(info, nowUs);
    const convert = converterOf(table.columns[from] as ColumnInfo, info, session);
    return (row) => convert(row[from] as Stored);
  });
  // Only virtual columns can be added or redefined. TiDB computes those on reading, without errors.
  const virtual = generatedColumns(altered, session).filter(
    ({ column }) => column.generated?.stored === false,
  );
  return (row) => {
    const values = readers.map((read) => read(row));
    const warned = ctx.warnings.length;
    generate(ctx, values, virtual, { statement: 'UPDATE', row: 1 });
    ctx.warnings.length = warned;
    return values;
  };
}

function initialValue({ defaultValue, nullable, type }: ColumnInfo, nowUs: number): Stored {
  if (defaultValue.kind === 'value') return defaultValue.value;
  if (defaultValue.kind === 'now') return nowUs - (nowUs % 1_000_000);
  return nullable ? null : (type.members?.[0] ?? zeroOf(type));
}

/** Applies one change to a column list. Throws 1054, 1060, 1090, 1091, 8200, … */
export function changedColumns(
  table: TableInfo,
  columns: readonly NextColumn[],
  change: ColumnChange,
  context: TableContext,
): NextColumn[] {
  const find = (name: string): number =>
    columns.findIndex(({ info }) => info.lowerName === name.toLowerCase() && !info.hidden);
  if (change.change === 'drop-column') {
    const at = find(change.name);
    if (at < 0) {
      throw new SqlError(
        ER.CANT_DROP_FIELD_OR_KEY,
        `Can't DROP '${change.name}'; check that column/key exists`,
      );
    }
    const dependency = dependencyOn(table.columns, change.name);
    if (dependency !== undefined) throw dependency;
    if (columns.filter(({ info }) => !info.hidden).length === 1) {
      throw new SqlError(
        ER.CANT_REMOVE_ALL_FIELDS,
        `can't drop only column ${change.name} in table ${table.name}`,
      );
    }
    return columns.filter((_, i) => i !== at);
  }
  const { column } = change;
  checkConstraints(table, change);
  const was = change.change === 'modify-column' ? columnNamed(table, change.from) : undefined;
  const info = buildColumn(column, 0, primaryKey(table).includes(was?.offset ?? -1), context);
  const at = change.change === 'add-column' ? -1 : find(change.from);
  const duplicate = find(column.name);
  if (duplicate >= 0 && duplicate !== at) {
    throw new SqlError(ER.DUP_FIELDNAME, `Duplicate column name '${column.name}'`);
  }
  if (change.change === 'add-column') {
    const visible = columns.filter(({ info }) => !info.hidden);
    return columns.toSpliced(indexOfPosition(change.position, visible, table), 0, {
      info,
      from: undefined,
    });
  }
  if (at < 0)
    throw new SqlError(ER.BAD_FIELD_ERROR, `Unknown column '${change.from}' in '${table.name}'`);
  const old = columns[at] as NextColumn;
  checkModification(table, old.info, info);
  const next = { info, from: old.from };
  if (change.position.place === 'last') return columns.with(at, next);
  const rest = columns.toSpliced(at, 1);
  return rest.toSpliced(indexOfPosition(change.position, rest, table), 0, next);
}

/** Throws 8200 for key and AUTO_INCREMENT attributes, which TiDB allows only in CREATE TABLE. */
function checkConstraints(
  { database, name: table }: TableInfo,
  { change, column }: Exclude<ColumnChange, { readonly change: 'drop-column' }>,
): void {
  const adds = change === 'add-column';
  if (adds && column.autoRandom !== undefined) {
    const action = `add column '${column.name}' constraint AUTO_RANDOM`;
    throw invalidAutoRandom(`unsupported ${action} when altering '${database}.${table}'`);
  }
  if (adds && column.generated?.stored === true) {
    throw unsupportedOnGenerated('Adding generated stored column through ALTER TABLE');
  }
  if (!adds && column.references !== undefined)
    throw unsupportedChange("can't modify with references");
  const numbers = adds && column.autoIncrement ? 'AUTO_INCREMENT' : undefined;
  const key = column.primaryKey ? 'PRIMARY KEY' : column.unique ? 'UNIQUE KEY' : numbers;
  if (key === undefined) return;
  throw new SqlError(
    ER.UNSUPPORTED_DDL_OPERATION,
    adds
      ? `unsupported add column '${column.name}' constraint ${key} when altering '${database}.${table}'`
      : `can't change column constraint (${key})`,
  );
}

function indexOfPosition(
  position: ColumnPosition,
  columns: NextColumn[],
  { name }: TableInfo,
): number {
  if (position.place === 'first') return 0;
  if (position.place === 'last') return columns.filter(({ info }) => !info.hidden).length;
  const before = columns.findIndex(({ info }) => info.lowerName === position.column.toLowerCase());
  if (before < 0)
    throw new SqlError(ER.BAD_FIELD_ERROR, `Unknown column '${position.column}' in '${name}'`);
  return before + 1;
}

/** A column of the new table, and the offset of its values in the old table. */
interface NextColumn {
  readonly info: ColumnInfo;
  readonly from: number | undefined;
}

/** The table's current columns, including the hidden one. */
export function sameColumns({ columns }: TableInfo): NextColumn[] {
  return columns.map((info) => ({ info, from: info.offset }));
}

/** The table with new columns and a new id. Keys on dropped columns are removed. Throws 8200. */
function withColumns(table: TableInfo, id: number, next: readonly NextColumn[]): TableInfo {
  const columns = next.map(({ info }, offset) => ({ ...info, offset }));
  const moved = (offsets: readonly number[]): number[] =>
    offsets.map((offset) => next.findIndex(({ from }) => from === offset));
  const handle = moved(table.handle);
  if (handle.includes(-1)) {
    const alone = table.clustered && hasIntHandle(table);
    const subject = alone ? 'integer primary key' : 'primary key column';
    throw new SqlError(ER.UNSUPPORTED_DDL_OPERATION, `Unsupported drop ${subject}`);
  }
  const indexes = table.indexes
    .map((index) => ({ ...index, columns: moved(index.columns) }))
    .map((index) => ({ ...index, prefixes: keptPrefixes(index, columns) }))
    .filter((index) => !(index.columns.length === 1 && index.columns[0] === -1));
  const broken = indexes.find((index) => index.columns.includes(-1));
  if (broken !== undefined) {
    const lost = table.columns.find(({ offset }) => !next.some(({ from }) => from === offset));
    const text = `can't drop column ${lost?.name} with composite index covered or Primary Key covered now`;
    throw new SqlError(ER.UNSUPPORTED_DDL_OPERATION, text);
  }
  checkColumns(columns);
  for (const index of indexes) checkKey(columnsAt({ columns }, index.columns), index.prefixes);
  const autoColumn = columns.find(({ autoIncrement }) => autoIncrement)?.offset;
  const foreignKeys = table.foreignKeys
    .map((key) => ({ ...key, columns: moved(key.columns) }))
    .filter((key) => !key.columns.includes(-1));
  return withKeySpaces({ ...table, id, columns, handle, indexes, foreignKeys, autoColumn });
}

/** An index's prefix lengths, without those that no longer shorten their column. */
function keptPrefixes(index: IndexInfo, columns: readonly ColumnInfo[]): IndexInfo['prefixes'] {
  return index.prefixes.map((prefix = Number.POSITIVE_INFINITY, i) => {
    const type = columns[index.columns[i] as number]?.type;
    return type?.kind === 'string' && prefix < type.length ? prefix : undefined;
  });
}
