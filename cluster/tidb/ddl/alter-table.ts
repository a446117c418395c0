import { ER } from '../../../base/error-codes.ts';
import { toInt } from '../../shared/datum.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import type { Wait } from '../../sim/index.ts';
import type { Id } from '../schema/auto-ids.ts';
import { counterOption } from '../schema/auto-random.ts';
import {
  type ColumnInfo,
  columnNamed,
  databaseOf,
  existingIndex,
  type ForeignKey,
  indexNamed,
  type SchemaStore,
  type TableInfo,
} from '../schema/catalog.ts';
import {
  idCacheOf,
  missingIndex,
  type TableContext,
  withKeySpaces,
} from '../schema/catalog-build.ts';
import { checkComment } from '../schema/check-name.ts';
import {
  referencesTable,
  referencesTo,
  withForeignKey,
  withoutForeignKey,
} from '../schema/foreign-keys.ts';
import { dependencyOn } from '../schema/generated-columns.ts';
import { checksRenamed } from '../schema/mysql-elements.ts';
import { collationClauses, resolveCollation } from '../schema/resolve-collation.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type {
  AlterTable,
  DefinitionOption,
  ForeignKeyDefinition,
  RenameTables,
  TableChange,
  TableName,
} from '../sql/index.ts';
import { alterColumns, changedColumns, isColumnChange, sameColumns } from './alter-columns.ts';
import { checkColumnChanged, checkForeignKeys, checkRows } from './foreign-key-checks.ts';
import { addIndex, indexed, withoutIndex } from './indexes.ts';
import { checkTogether } from './multi-schema-change.ts';
import { checkPartitionedChange } from './partitioning.ts';
import { replacePrimaryKey, splitNewPrimaryKey } from './replace-primary-key.ts';
import { contextOf, existing, warnOfCheck } from './table-context.ts';

/**
 * ALTER TABLE, atomically: all changes or none. Each is checked against the original table. Source:
 * TiDB `ddl/multi_schema_change.go`.
 */
export function* alterTable(session: StatementSession, statement: AlterTable): Wait<void> {
  const { table: name } = statement;
  const { newKey, others: changes } = splitNewPrimaryKey(statement.changes);
  const table = existing(session, name);
  const altering = { session, name, context: contextOf(session, table.database, table) };
  checkCount(session, statement.changes);
  const warned = session.warnings.length;
  for (const change of changes) checkAlone(altering, table, change);
  // Drop the warnings of the check; applying the change repeats them.
  session.warnings.length = warned;
  if (changes.length > 1) checkTogether(table, changes);
  const { schema } = session;
  try {
    yield* changeAll(altering, changes);
    if (newKey !== undefined) yield* replacePrimaryKey(session, existing(session, name), newKey);
  } catch (error) {
    // Index ids are never reused, because a rolled-back index leaves its entries behind.
    const { nextIndexId } = schema.find(table.database, table.name) ?? table;
    if (statement.changes.length > 1) {
      schema.retired.delete(table.id);
      schema.put({ ...table, nextIndexId });
    }
    throw error;
  }
}

function checkCount({ node }: StatementSession, changes: readonly TableChange[]): void {
  if (changes.length < 2) return;
  if (!node.parts.profile.sql.altersTogether) {
    throw new SqlError(ER.UNSUPPORTED_DDL_OPERATION, 'Unsupported multi schema change');
  }
  for (const change of changes) {
    const isCache =
      'options' in change && change.options.some(({ name }) => name === 'AUTO_ID_CACHE');
    if (!isCache && change.change !== 'rename-table') continue;
    const alone = isCache ? 'modify auto id cache' : 'rename table';
    throw new SqlError(
      ER.UNSUPPORTED_DDL_OPERATION,
      `Unsupported multi schema change for ${alone}`,
    );
  }
}

interface Altering {
  readonly session: StatementSession;
  readonly name: TableName;
  readonly context: TableContext;
}

/** Validates one change in isolation. */
function checkAlone(altering: Altering, table: TableInfo, change: TableChange): void {
  const { session, name, context } = altering;
  checkPartitionedChange(table.partitioning, change);
  if (isColumnChange(change)) {
    if (change.change === 'drop-column') checkColumnChanged(session, table, change.name);
    else if (change.change === 'modify-column') {
      checkColumnChanged(session, table, change.from, change.column.type);
    }
    changedColumns(table, sameColumns(table), change, context);
  } else if (change.change === 'add-index') indexed(session, name, change.index);
  else if (change.change === 'add-foreign-key') withForeignKey(table, change.key, true);
  else redefined(altering, table, change);
}

/** The table after a metadata-only change; undefined for any other change. */
function redefined({ session, context }: Altering, table: TableInfo, change: TableChange) {
  if (change.change === 'rename-column') return withRenamedColumn(table, change.from, change.to);
  if (change.change === 'rename-index') return withRenamedIndex(table, change.from, change.to);
  if (change.change === 'drop-index' && session.node.parts.bugs.has('sql.droppedIndexStays'))
    return table;
  if (change.change === 'drop-index') return withoutIndex(session, table, change.name);
  if (change.change === 'drop-foreign-key') return withoutForeignKey(table, change.name);
  if (change.change !== 'set-default') return undefined;
  const column = columnOf(table, change.name);
  // In TiDB every INSERT would then have to give this nullable column a value.
  if (change.value === undefined && column.nullable) {
    throw notSimulated('DROP DEFAULT of a column that may be NULL');
  }
  const given = change.value && context.defaultOf(column.name, column.type, change.value);
  return withColumn(table, { ...column, defaultValue: given ?? { kind: 'none' } });
}

/** Column changes come last: they rewrite all rows, and only renames cannot fail after them. */
function* changeAll(altering: Altering, changes: readonly TableChange[]): Wait<void> {
  const { session, name, context } = altering;
  const { schema } = session;
  for (const change of changes) {
    if (change.change !== 'rename-column') yield* changeTable(altering, change);
  }
  const columnChanges = changes.filter(isColumnChange);
  if (columnChanges.length > 0) {
    yield* alterColumns(session, existing(session, name), columnChanges, context);
  }
  for (const change of changes) {
    if (change.change !== 'modify-column' && change.change !== 'rename-column') continue;
    const table = existing(session, name);
    if ('to' in change) schema.put(withRenamedColumn(table, change.from, change.to));
    redirect(schema, table, table, [change.from, 'to' in change ? change.to : change.column.name]);
  }
}

/** Applies one change, except to the column list. */
function* changeTable(altering: Altering, change: TableChange): Wait<void> {
  const { session, name } = altering;
  const { schema } = session;
  const table = existing(session, name);
  const next = redefined(altering, table, change);
  if (next !== undefined) return schema.put(next);
  switch (change.change) {
    case 'add-index':
      return yield* addIndex(session, name, change.index);
    case 'drop-primary-key':
      return schema.put(withoutIndex(session, table, 'PRIMARY'));
    case 'add-foreign-key':
      return yield* addForeignKey(altering, change.key);
    case 'set-options':
      return yield* setOptions(altering, change.options);
    case 'rename-table':
      if (schema.find(databaseOf(session, change.to), change.to.name) === table) return;
      return renameTables(session, [{ from: name, to: change.to }]);
    case 'add-check':
    case 'drop-check':
      return warnOfCheck(session);
    case 'add-column':
    case 'modify-column':
      if (change.column.check !== undefined) warnOfCheck(session);
  }
}

/** ALTER TABLE … COMMENT, AUTO_INCREMENT, ENGINE, … Throws 1235 for an unsupported option. */
function* setOptions({ session, name }: Altering, all: readonly DefinitionOption[]): Wait<void> {
  const { schema } = session;
  for (const option of all) {
    const table = existing(session, name);
    if (option.name === 'COMMENT') {
      checkComment('table', table.name, option.value);
      schema.put({ ...table, comment: option.value });
    } else if (option.name === counterOption(table)) {
      yield* rebase(session, table, BigInt(option.value));
    } else if (option.name === 'AUTO_ID_CACHE') {
      const idCache = idCacheOf([option]);
      if ((idCache === 1) !== (table.idCache === 1)) {
        const reason = 'the underlying implementation is different';
        throw new SqlError(
          ER.UNKNOWN_ERROR,
          `Can't Alter AUTO_ID_CACHE between 1 and non-1, ${reason}`,
        );
      }
      yield* resetCounter(session, { ...table, idCache }, schema.ids.of(table.autoIdKey).last);
    } else {
      // The character set follows from the collation.
      const collation = resolveCollation(collationClauses(all), table.collation, session.profile);
      schema.put({ ...table, collation });
    }
  }
}

/** Rebases AUTO_INCREMENT to `wanted`, or to the first id that no node has reserved. */
function* rebase(session: StatementSession, table: TableInfo, wanted: bigint): Wait<void> {
  const { schema } = session;
  const next = BigInt(schema.ids.of(table.autoIdKey).last) + 1n;
  if (wanted < next) {
    const instead = `without FORCE option, using ${next} instead`;
    const message = `Can't reset ${counterOption(table)} to ${wanted} ${instead}`;
    session.warnings.push({ level: 'Warning', code: ER.UNKNOWN_ERROR, message });
  }
  yield* resetCounter(session, table, toInt((wanted < next ? next : wanted) - 1n));
}

/** Switches to a new id counter, which discards the ranges that nodes have cached. */
function* resetCounter({ node }: StatementSession, table: TableInfo, last: Id): Wait<void> {
  const { shared, storage, process } = node.parts;
  const autoIdKey = yield* storage.allocateIds(1);
  shared.schema.ids.begin(autoIdKey, last, process.world.nowUs, table.idCache);
  shared.schema.put({ ...table, autoIdKey });
}

function withRenamedColumn(table: TableInfo, from: string, to: string): TableInfo {
  const found = columnOf(table, from);
  const taken = (columnNamed(table, to) ?? found) !== found;
  if (taken) throw new SqlError(ER.DUP_FIELDNAME, `Duplicate column name '${to}'`);
  const dependency = dependencyOn(table.columns, from);
  if (dependency !== undefined) throw dependency;
  return withColumn(table, { ...found, name: to, lowerName: to.toLowerCase() });
}

function columnOf(table: TableInfo, name: string): ColumnInfo {
  const found = columnNamed(table, name);
  if (found?.hidden === false) return found;
  throw new SqlError(ER.BAD_FIELD_ERROR, `Unknown column '${name}' in '${table.name}'`);
}

function withColumn(table: TableInfo, column: ColumnInfo): TableInfo {
  return { ...table, columns: table.columns.with(column.offset, column) };
}

function withRenamedIndex(table: TableInfo, from: string, to: string): TableInfo {
  const found = existingIndex(table, from);
  const duplicate = indexNamed(table, to);
  if (duplicate !== undefined && duplicate !== found) {
    throw new SqlError(ER.DUP_KEYNAME, `Duplicate key name '${duplicate.name}'`);
  }
  const indexes = table.indexes.map((index) => (index === found ? { ...index, name: to } : index));
  return withKeySpaces({ ...table, indexes });
}

/** Adds a foreign key, and an index on its columns if there is none. */
function* addForeignKey({ session, name }: Altering, definition: ForeignKeyDefinition): Wait<void> {
  const { sql } = session.profile;
  const table = withForeignKey(existing(session, name), definition, sql.numbersForeignKeys);
  const key = table.foreignKeys.at(-1) as ForeignKey;
  checkForeignKeys(session, table);
  yield* checkRows(session, table);
  const index = sql.checksForeignKeys ? missingIndex(table, key) : undefined;
  if (index !== undefined) yield* addIndex(session, name, index);
  const { foreignKeys, foreignKeyCount } = table;
  session.schema.put({ ...existing(session, name), foreignKeys, foreignKeyCount });
}

/** Repoints foreign keys from `before` to `after`, optionally renaming a referenced column. */
function redirect(
  schema: SchemaStore,
  before: TableInfo,
  after: TableInfo,
  [from, to]: readonly [from: string, to: string] = ['', ''],
): void {
  const renamed = (name: string): string => (name.toLowerCase() === from.toLowerCase() ? to : name);
  for (const { child } of referencesTo(schema, before)) {
    const current = schema.table(child.database, child.name);
    const foreignKeys = current.foreignKeys.map((key) => {
      if (!referencesTable(key, before)) return key;
      const { database, name: table } = after;
      return { ...key, database, table, referenced: key.referenced.map(renamed) };
    });
    schema.put({ ...current, foreignKeys });
  }
}

/** Renames tables atomically. Throws 1050, 1146. */
export function renameTables(session: StatementSession, tables: RenameTables['tables']): void {
  const { schema } = session;
  const move = (before: TableInfo, after: TableInfo): void => {
    schema.drop(before);
    schema.put(after);
    redirect(schema, before, after);
  };
  const renamed: (readonly [before: TableInfo, after: TableInfo])[] = [];
  try {
    for (const { from, to } of tables) {
      const before = existing(session, from);
      const after = renamedTable(session, before, to);
      move(before, after);
      renamed.push([before, after]);
    }
  } catch (error) {
    for (const [before, after] of renamed.reverse()) move(after, before);
    throw error;
  }
}

function renamedTable(session: StatementSession, table: TableInfo, to: TableName): TableInfo {
  const { schema } = session;
  const database = databaseOf(session, to);
  if (!schema.hasDatabase(database)) {
    const names = `'${table.database}.${table.name}' to '${database}.${to.name}'`;
    const reason = `(errno: 168 - Database \`${database}\` doesn't exist)`;
    throw new SqlError(ER.ERROR_ON_RENAME, `Error on rename of ${names} ${reason}`);
  }
  if (schema.find(database, to.name) !== undefined) throw tableExists(database, to.name);
  return withKeySpaces({ ...table, ...checksRenamed(table, to.name), database, name: to.name });
}

export function tableExists(database: string, name: string): SqlError {
  return new SqlError(ER.TABLE_EXISTS_ERROR, `Table '${database}.${name}' already exists`);
}
