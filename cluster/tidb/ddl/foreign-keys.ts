import { SqlError } from '../../shared/errors.ts';
import type { Wait } from '../../sim/index.ts';
import type { ForeignKey, SchemaStore, TableInfo } from '../schema/catalog.ts';
import { indexWanted } from '../schema/catalog-build.ts';
import { findKey, leadsTo, referencesTo, withForeignKey } from '../schema/foreign-keys.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { ForeignKeyDefinition, TableName } from '../sql/index.ts';
import { checkForeignKeys, checkRows } from './foreign-key-checks.ts';
import { addIndex } from './indexes.ts';
import { existing } from './table-context.ts';

/** Adds a foreign key, with an index for its columns where there is none. */
export function* addForeignKey(
  session: StatementSession,
  name: TableName,
  definition: ForeignKeyDefinition,
): Wait<void> {
  const { sql } = session.profile;
  const before = existing(session, name);
  const table = withForeignKey(before, definition, sql.numbersForeignKeys);
  const key = table.foreignKeys.at(-1) as ForeignKey;
  checkForeignKeys(session, table);
  yield* checkRows(session, table, key);
  const index = sql.checksForeignKeys ? indexWanted(table, key) : undefined;
  if (index !== undefined) yield* addIndex(session, name, index);
  const { foreignKeys, foreignKeyCount } = table;
  const { schema } = session;
  schema.put({ ...existing(session, name), foreignKeys, foreignKeyCount });
}

/** The table without a foreign key. Throws 1091. */
export function withoutForeignKey(table: TableInfo, name: string): TableInfo {
  const found = findKey(table, name);
  if (found === undefined) {
    throw new SqlError(1091, `Can't DROP '${name}'; check that column/key exists`);
  }
  return { ...table, foreignKeys: table.foreignKeys.filter((key) => key !== found) };
}

/** Foreign keys that led to `before` lead to `after`, where a column may have another name, too. */
export function redirect(
  schema: SchemaStore,
  before: TableInfo,
  after: TableInfo,
  [from, to]: readonly [from: string, to: string] = ['', ''],
): void {
  const renamed = (name: string): string => (name.toLowerCase() === from.toLowerCase() ? to : name);
  for (const { child } of referencesTo(schema, before)) {
    const current = schema.table(child.database, child.name);
    const foreignKeys = current.foreignKeys.map((key) => {
      if (!leadsTo(key, before)) return key;
      const { database, name: table } = after;
      return { ...key, database, table, referenced: key.referenced.map(renamed) };
    });
    schema.put({ ...current, foreignKeys });
  }
}
