import { toInt } from '../../shared/datum.ts';
import { SqlError } from '../../shared/errors.ts';
import type { Wait } from '../../sim/index.ts';
import type { Id } from '../schema/auto-ids.ts';
import { databaseOf, type TableInfo } from '../schema/catalog.ts';
import { idCacheOf, type TableContext } from '../schema/catalog-build.ts';
import { checkComment } from '../schema/check-name.ts';
import { withForeignKey } from '../schema/foreign-keys.ts';
import { orderOfTexts, textOptions } from '../schema/text-order.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { AlterTable, DefinitionOption, TableChange, TableName } from '../sql/index.ts';
import { alterColumns, changedColumns, isColumnChange, sameColumns } from './alter-columns.ts';
import { isDefinitionChange, redefined } from './alter-definition.ts';
import { checkTogether } from './alter-together.ts';
import { checkColumnChanged } from './foreign-key-checks.ts';
import { addForeignKey, redirect, withoutForeignKey } from './foreign-keys.ts';
import { addIndex, indexed, withoutIndex } from './indexes.ts';
import { renameTables } from './rename-tables.ts';
import { contextOf, existing, warnOfCheck } from './table-context.ts';

/**
 * ALTER TABLE: all changes, or none where one fails. Each is checked against the table as it was.
 * Source: TiDB `ddl/multi_schema_change.go`.
 */
export function* alterTable(session: StatementSession, statement: AlterTable): Wait<void> {
  const { changes, table: name } = statement;
  const table = existing(session, name);
  const context = contextOf(session, table.database, table);
  checkCount(session, changes);
  const warned = session.warnings.length;
  for (const change of changes) checkAlone(session, name, change, context);
  // The change itself warns again.
  session.warnings.length = warned;
  if (changes.length > 1) checkTogether(table, changes);
  const { schema } = session;
  try {
    yield* changeAll(session, name, changes, context);
  } catch (error) {
    // A number of an index is not used again: entries of one that is taken back are there.
    const { nextIndexId } = schema.find(table.database, table.name) ?? table;
    if (changes.length > 1) schema.put({ ...table, nextIndexId });
    throw error;
  }
}

function checkCount({ node }: StatementSession, changes: readonly TableChange[]): void {
  if (changes.length < 2) return;
  if (!node.parts.profile.sql.altersTogether) {
    throw new SqlError(8200, 'Unsupported multi schema change');
  }
  const alone = changes.map(nameAlone).find((name) => name !== undefined);
  if (alone !== undefined) {
    throw new SqlError(8200, `Unsupported multi schema change for ${alone}`);
  }
}

/** The name of a change that takes no other beside it. */
function nameAlone(change: TableChange): string | undefined {
  if (change.change === 'rename-table') return 'rename table';
  const options = change.change === 'set-options' ? change.options : [];
  const isCache = options.some((option) => option.name === 'AUTO_ID_CACHE');
  return isCache ? 'modify auto id cache' : undefined;
}

/** Throws the error of a change by itself. */
function checkAlone(
  session: StatementSession,
  name: TableName,
  change: TableChange,
  context: TableContext,
): void {
  const table = existing(session, name);
  if (isColumnChange(change)) {
    if (change.change === 'drop-column') checkColumnChanged(session, table, change.name);
    else if (change.change === 'modify-column') {
      checkColumnChanged(session, table, change.from, change.column.type);
    }
    changedColumns(table, sameColumns(table), change, context);
  } else if (isDefinitionChange(change)) redefined(table, change, context);
  else if (change.change === 'add-index') indexed(session, name, change.index);
  else if (change.change === 'add-foreign-key') withForeignKey(table, change.key, true);
  else if (change.change === 'drop-index') withoutIndex(session, table, change.name);
  else if (change.change === 'drop-foreign-key') withoutForeignKey(table, change.name);
}

/** Columns change last: that writes all rows anew, and only renaming cannot fail any more. */
function* changeAll(
  session: StatementSession,
  name: TableName,
  changes: readonly TableChange[],
  context: TableContext,
): Wait<void> {
  const { schema } = session;
  for (const change of changes) {
    if (change.change !== 'rename-column') yield* changeTable(session, name, change, context);
  }
  const columnChanges = changes.filter(isColumnChange);
  if (columnChanges.length > 0) {
    yield* alterColumns(session, existing(session, name), columnChanges, context);
  }
  for (const change of changes) {
    if (change.change !== 'modify-column' && change.change !== 'rename-column') continue;
    const table = existing(session, name);
    if (change.change === 'rename-column') schema.put(redefined(table, change, context));
    redirect(schema, table, table, [change.from, 'to' in change ? change.to : change.column.name]);
  }
}

/** One change, unless it is one of columns. */
function* changeTable(
  session: StatementSession,
  name: TableName,
  change: TableChange,
  context: TableContext,
): Wait<void> {
  const { schema } = session;
  const table = existing(session, name);
  switch (change.change) {
    case 'add-index':
      return yield* addIndex(session, name, change.index);
    case 'drop-index':
      return schema.put(withoutIndex(session, table, change.name));
    case 'drop-primary-key':
      return schema.put(withoutIndex(session, table, 'PRIMARY'));
    case 'add-foreign-key':
      return yield* addForeignKey(session, name, change.key);
    case 'drop-foreign-key':
      return schema.put(withoutForeignKey(table, change.name));
    case 'rename-index':
    case 'set-default':
      return schema.put(redefined(table, change, context));
    case 'set-options':
      for (const option of change.options) {
        yield* setTableOption(session, existing(session, name), option, change.options);
      }
      return;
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

/**
 * ALTER TABLE … COMMENT, AUTO_INCREMENT, ENGINE, … Throws 1235 for an impossible option.
 *
 * @param all options that are changed together: a character set belongs to its collation
 */
function* setTableOption(
  session: StatementSession,
  table: TableInfo,
  option: DefinitionOption,
  all: readonly DefinitionOption[],
): Wait<void> {
  const { schema } = session;
  if (option.name === 'COMMENT') {
    checkComment('table', table.name, option.value);
    schema.put({ ...table, comment: option.value });
  } else if (option.name === 'AUTO_INCREMENT') {
    yield* continueAt(session, table, BigInt(option.value));
  } else if (option.name === 'AUTO_ID_CACHE') {
    const idCache = idCacheOf([option]);
    if ((idCache === 1) !== (table.idCache === 1)) {
      const reason = 'the underlying implementation is different';
      throw new SqlError(1105, `Can't Alter AUTO_ID_CACHE between 1 and non-1, ${reason}`);
    }
    yield* countAnew(session, { ...table, idCache }, schema.ids.of(table.countsAs).last);
  } else {
    const order = textOptions(all);
    const collation = orderOfTexts(order, table.collation, session.profile.name);
    schema.put({ ...table, collation });
  }
}

/** Numbers go on from `wanted`, or from where nodes have taken none yet. */
function* continueAt(session: StatementSession, table: TableInfo, wanted: bigint): Wait<void> {
  const { schema } = session;
  const next = BigInt(schema.ids.of(table.countsAs).last) + 1n;
  if (wanted < next) {
    const instead = `without FORCE option, using ${next} instead`;
    const message = `Can't reset AUTO_INCREMENT to ${wanted} ${instead}`;
    session.warnings.push({ level: 'Warning', code: 1105, message });
  }
  yield* countAnew(session, table, toInt((wanted < next ? next : wanted) - 1n));
}

/** Another counter: nodes keep none of the numbers that they have taken from the old one. */
function* countAnew({ node }: StatementSession, table: TableInfo, last: Id): Wait<void> {
  const { shared, storage, process } = node.parts;
  const countsAs = yield* storage.allocateIds(1);
  shared.schema.ids.begin(countsAs, last, process.world.nowUs, table.idCache);
  shared.schema.put({ ...table, countsAs });
}
