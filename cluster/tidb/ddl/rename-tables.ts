import { SqlError } from '../../shared/errors.ts';
import { databaseOf, type TableInfo } from '../schema/catalog.ts';
import { withKeySpaces } from '../schema/catalog-build.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { RenameTables, TableName } from '../sql/index.ts';
import { redirect } from './foreign-keys.ts';
import { existing } from './table-context.ts';

/** Gives tables other names: all of them, or none where one fails. Throws 1050, 1146. */
export function renameTables(session: StatementSession, tables: RenameTables['tables']): void {
  const { schema } = session;
  const renamed: (readonly [before: TableInfo, after: TableInfo])[] = [];
  try {
    for (const { from, to } of tables) {
      const before = existing(session, from);
      const after = renamedTable(session, before, to);
      schema.drop(before);
      schema.put(after);
      redirect(schema, before, after);
      renamed.push([before, after]);
    }
  } catch (error) {
    for (const [before, after] of renamed.reverse()) {
      schema.drop(after);
      schema.put(before);
      redirect(schema, after, before);
    }
    throw error;
  }
}

function renamedTable(session: StatementSession, table: TableInfo, to: TableName): TableInfo {
  const { schema } = session;
  const database = databaseOf(session, to);
  if (!schema.hasDatabase(database)) {
    const names = `'${table.database}.${table.name}' to '${database}.${to.name}'`;
    const reason = `(errno: 168 - Database \`${database}\` doesn't exist)`;
    throw new SqlError(1025, `Error on rename of ${names} ${reason}`);
  }
  if (schema.find(database, to.name) !== undefined) {
    throw tableExists(database, to.name);
  }
  return withKeySpaces({ ...table, database, name: to.name });
}

export function tableExists(database: string, name: string): SqlError {
  return new SqlError(1050, `Table '${database}.${name}' already exists`);
}
