import { ER } from '../../../base/error-codes.ts';
import { toInt } from '../../shared/datum.ts';
import { SqlError } from '../../shared/errors.ts';
import type { Wait } from '../../sim/index.ts';
import { compileChecks } from '../executor/write/check-constraints.ts';
import { generatedColumns } from '../executor/write/generate.ts';
import { capacityOf, counterOption } from '../schema/auto-random.ts';
import { checkChangeable, databaseOf } from '../schema/catalog.ts';
import { buildTable, withKeySpaces } from '../schema/catalog-build.ts';
import { checkName } from '../schema/check-name.ts';
import { checksRenamed, withMysqlElements } from '../schema/mysql-elements.ts';
import { collationClauses, resolveCollation } from '../schema/resolve-collation.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { CreateTable, DropTable, SchemaStatement, TableName } from '../sql/index.ts';
import { alterMysqlTable } from './alter-mysql-table.ts';
import { alterTable, renameTables, tableExists } from './alter-table.ts';
import { checkDropped, checkForeignKeys, checkTruncated } from './foreign-key-checks.ts';
import { addIndex, indexed, withOldMessage, withoutIndex } from './indexes.ts';
import { partitioned } from './partitioning.ts';
import { contextOf, existing, splitTableRegions, warnOfCheck } from './table-context.ts';
import { createView, dropViews } from './views.ts';

/**
 * Runs a DDL statement, which takes effect on all nodes at once. Throws 1050, 1051, 1091, 1146,
 * 1235, …
 */
export function* runDdl(session: StatementSession, statement: SchemaStatement): Wait<void> {
  const { process, shared } = session.node.parts;
  yield* shared.ddlLock.run(process, () => change(session, statement));
}

function* change(session: StatementSession, statement: SchemaStatement): Wait<void> {
  const { schema } = session;
  switch (statement.kind) {
    case 'create-table':
      return yield* createTable(session, statement);
    case 'drop-table':
      return dropTables(session, statement);
    case 'truncate-table':
      return yield* truncate(session, statement.table);
    case 'create-index': {
      const { table, index, ifNotExists } = statement;
      const isNew = tryChange(session, ifNotExists, () => indexed(session, table, index));
      return isNew ? yield* addIndex(session, table, index) : undefined;
    }
    case 'drop-index':
      tryChange(session, statement.ifExists, () =>
        schema.put(withoutIndex(session, existing(session, statement.table), statement.name)),
      );
      return;
    case 'alter-table':
      return yield* (statement.mysql ? alterMysqlTable : alterTable)(session, statement);
    case 'create-view':
      return createView(session, statement);
    case 'drop-view':
      return dropViews(session, statement);
    case 'rename-tables':
      return renameTables(session, statement.tables);
    case 'create-database': {
      const serverCollation = session.variables.text('collation_server');
      const collation = resolveCollation(
        collationClauses(statement.options),
        serverCollation,
        session.profile,
      );
      tryChange(session, statement.ifNotExists, () =>
        schema.createDatabase(statement.name, collation),
      );
      return;
    }
    case 'drop-database':
      if (schema.hasDatabase(statement.name)) {
        checkDropped(session, schema.tablesOf(statement.name));
      }
      tryChange(session, statement.ifExists, () => schema.dropDatabase(statement.name));
      if (session.database.toLowerCase() === statement.name.toLowerCase()) session.database = '';
      return;
  }
}

/** IF EXISTS and IF NOT EXISTS turn an error into a note. Returns true if there was no error. */
function tryChange(session: StatementSession, isConditional: boolean, change: () => void): boolean {
  try {
    change();
    return true;
  } catch (error) {
    if (!(error instanceof SqlError) || !EXISTENCE_ERRORS.has(error.code)) throw error;
    throwOrNote(session, isConditional, error);
    return false;
  }
}

function throwOrNote(
  { warnings }: StatementSession,
  isConditional: boolean,
  error: SqlError,
): void {
  if (!isConditional) throw error;
  warnings.push({ level: 'Note', code: error.code, message: error.message });
}

/** Error codes for a database, table or index that already exists or does not exist. */
const EXISTENCE_ERRORS: ReadonlySet<number> = new Set([
  ER.DB_CREATE_EXISTS,
  ER.DB_DROP_EXISTS,
  ER.TABLE_EXISTS_ERROR,
  ER.BAD_TABLE_ERROR,
  ER.DUP_KEYNAME,
  ER.CANT_DROP_FIELD_OR_KEY,
]);

function* createTable(session: StatementSession, statement: CreateTable): Wait<void> {
  const { schema } = session;
  const database = databaseOf(session, statement.table);
  const { name } = statement.table;
  checkChangeable('CREATE', database, name);
  checkName('table', name);
  if ((schema.find(database, name) ?? schema.views.find(database, name)) !== undefined) {
    if (statement.like === undefined && !statement.ifNotExists) {
      buildTable(0, statement, contextOf(session, database));
    }
    return throwOrNote(session, statement.ifNotExists, tableExists(database, name));
  }
  const id = yield* session.node.parts.storage.allocateIds(1);
  const { process } = session.node.parts;
  const like = statement.like && existing(session, statement.like);
  const table = like
    ? withKeySpaces({
        ...like,
        ...checksRenamed(like, name),
        id,
        autoIdKey: id,
        database,
        name,
        foreignKeys: [],
      })
    : withOldMessage(session, 'duplicate key name', () =>
        partitioned(
          withMysqlElements(
            buildTable(id, statement, contextOf(session, database)),
            statement.mysql,
          ),
          statement.partitions,
          session.profile,
        ),
      );
  checkForeignKeys(session, table);
  // An expression that cannot be computed fails now, not at the first INSERT.
  generatedColumns(table, session);
  compileChecks(table, session);
  for (const column of like ? [] : table.columns.filter(({ autoRandom }) => autoRandom)) {
    const message = `Available implicit allocation times: ${capacityOf(column)}`;
    session.warnings.push({ level: 'Note', code: ER.UNKNOWN_ERROR, message });
  }
  for (const _ of statement.checks) warnOfCheck(session);
  for (const { check } of statement.columns) if (check !== undefined) warnOfCheck(session);
  const start = statement.options.find(({ name }) => name === counterOption(table))?.value ?? '1';
  schema.ids.begin(id, toInt(BigInt(start) - 1n), process.world.nowUs, table.idCache);
  yield* splitTableRegions(session, table);
  schema.put(table);
}

function dropTables(session: StatementSession, statement: DropTable): void {
  const { schema } = session;
  const find = (name: TableName) => schema.find(databaseOf(session, name), name.name) ?? [];
  checkDropped(session, statement.tables.flatMap(find));
  const missing: string[] = [];
  for (const name of statement.tables) {
    const database = databaseOf(session, name);
    const table = schema.find(database, name.name);
    if (table !== undefined) schema.drop(table);
    else if (!schema.unsupported.forget(database, name.name))
      missing.push(`${database}.${name.name}`);
  }
  const reported = statement.ifExists || missing.length === 0 ? missing : [missing.join(',')];
  for (const names of reported) {
    throwOrNote(
      session,
      statement.ifExists,
      new SqlError(ER.BAD_TABLE_ERROR, `Unknown table '${names}'`),
    );
  }
}

/** TRUNCATE replaces the table with a new one of the same name. */
function* truncate(session: StatementSession, name: TableName): Wait<void> {
  const table = existing(session, name);
  checkTruncated(session, table);
  const id = yield* session.node.parts.storage.allocateIds(1);
  const { process, shared } = session.node.parts;
  shared.schema.retire(table);
  const fresh = withKeySpaces({ ...table, id, autoIdKey: id });
  yield* splitTableRegions(session, fresh);
  shared.schema.ids.begin(id, 0, process.world.nowUs, table.idCache);
  shared.schema.put(fresh);
}
