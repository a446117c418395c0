import { beginsWith } from '../../base/sql-text/kind.ts';
import { AMPLE_QUOTA_BYTES } from '../../cases/memory/execute/ample-quota.ts';
import { SecretColumns } from '../../cases/memory/scripts/secret-columns.ts';
import type { ExecutionRecord } from '../../checker/contract/execution.ts';
import type { Scenario } from '../../checker/contract/scenario.ts';
import type { Session } from '../../cluster/shared/session.ts';
import { rowsOrNone } from '../servers/connect/server-queries.ts';
import type { QueryFile } from './query-file.ts';

/**
 * The steps of an execution of a sweep. The rows of the user's tables are left out, also if the
 * file is a dump of them.
 *
 * @param definitions of the user's tables, for a file without setup statements
 */
export function scenarioOf(
  file: QueryFile,
  definitions: readonly string[],
  { quotaBytes, remedy, session }: ExecutionRecord,
): Scenario {
  const statements = file.setup.map(({ sql }) => sql);
  const setup = file.isDump
    ? statements.filter((sql) => beginsWith(sql, 'create', 'alter'))
    : statements;
  return {
    setup: [...definitions, ...setup],
    ...((file.isDump || statements.length === 0) && { lacksRows: true }),
    settings: [...file.assignments.map(({ sql }) => sql), ...(remedy ? [`SET ${remedy}`] : [])],
    past: session === 'transaction ended' ? ['BEGIN OPTIMISTIC'] : [],
    sql: file.query.sql,
    quotaBytes: quotaBytes || AMPLE_QUOTA_BYTES,
  };
}

/** CREATE TABLE for each table of the default database that the query names. */
export async function definitionsFor(session: Session, file: QueryFile): Promise<string[]> {
  if (file.setup.length > 0) return [];
  const words = new Set(
    file.query.tokens.map(({ text }) => text.replaceAll('`', '').toLowerCase()),
  );
  const definitions: string[] = [];
  for (const [table] of await rowsOrNone(session, 'SHOW TABLES')) {
    if (!words.has(String(table).toLowerCase())) continue;
    const rows = await rowsOrNone(
      session,
      `SHOW CREATE TABLE \`${String(table).replaceAll('`', '``')}\``,
    );
    definitions.push(...rows.map(([, definition]) => String(definition)));
  }
  return definitions;
}

/** The rows of the user's own tables are in no script, so they are not read. */
export async function secretsOf(
  session: Session,
  { setup, query }: QueryFile,
  definitions: readonly string[],
): Promise<SecretColumns> {
  const secrets = new SecretColumns((sql) => session.execute(sql), 'table_schema = DATABASE()');
  for (const sql of [...definitions, ...setup.map((one) => one.sql), query.sql])
    await secrets.note(sql);
  if (setup.length > 0) await secrets.readValues();
  return secrets;
}
