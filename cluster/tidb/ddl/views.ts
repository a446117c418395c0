import { ER } from '../../../base/error-codes.ts';
import { SqlError } from '../../shared/errors.ts';
import { databaseOf } from '../schema/catalog.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { SchemaStatements } from '../sql/index.ts';
import { tableExists } from './alter-table.ts';

/** Throws 1049, 1050, 1347. */
export function createView(
  session: StatementSession,
  { view, replaces, query }: SchemaStatements['create-view'],
): void {
  const { schema } = session;
  const { name } = view;
  const database = schema.nameOf(databaseOf(session, view));
  const [table, old] = [schema.find(database, name), schema.views.find(database, name)];
  if ((table ?? old) !== undefined && !replaces) throw tableExists(database, name);
  if (table !== undefined) throw new SqlError(ER.WRONG_OBJECT, `'${database}.${name}' is not VIEW`);
  if (old !== undefined) schema.views.drop(old);
  schema.views.all.add({ database, name, query });
}

/** Drops all or none. Throws 1051. */
export function dropViews(
  session: StatementSession,
  { views: names, ifExists }: SchemaStatements['drop-view'],
): void {
  const { views } = session.schema;
  const found = names.flatMap((name) => {
    const database = databaseOf(session, name);
    const view = views.find(database, name.name);
    if (view !== undefined || ifExists) return view ?? [];
    throw new SqlError(ER.BAD_TABLE_ERROR, `Unknown table '${database}.${name.name}'`);
  });
  for (const view of found) views.drop(view);
}
