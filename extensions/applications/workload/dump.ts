/** Copies the tables of one simulated cluster to another, as mysqldump would. */
import { quotedName } from '../../../base/sql-text/tokens.ts';
import type { Datum } from '../../../cluster/shared/datum.ts';
import type { Session } from '../../../cluster/shared/session.ts';

/** Statements with their parameters, which create the databases of a cluster again. */
export type Dump = readonly (readonly [sql: string, params?: readonly Datum[]])[];

const SYSTEM_DATABASE = /^(?:mysql|sys|(?:information|performance|metrics)_schema)$/i;
/** Parameters of one INSERT. */
const VALUES_MAX = 2000;

export async function dump(session: Session): Promise<Dump> {
  const names = async (sql: string): Promise<string[]> =>
    (await session.execute(sql)).rows.map(([name]) => String(name));
  const statements: Dump[number][] = [
    ["SET foreign_key_checks = 0, sql_mode = 'NO_AUTO_VALUE_ON_ZERO'"],
  ];
  for (const database of await names('SHOW DATABASES')) {
    if (SYSTEM_DATABASE.test(database)) continue;
    const use = `USE ${quotedName(database)}`;
    const creation = await definitionOf(session, `DATABASE ${quotedName(database)}`);
    statements.push([creation.replace('DATABASE', 'DATABASE IF NOT EXISTS')], [use]);
    await session.execute(use);
    for (const [name, kind] of (await session.execute('SHOW FULL TABLES')).rows) {
      if (kind === 'VIEW') continue;
      const table = quotedName(String(name));
      statements.push([await definitionOf(session, `TABLE ${table}`)]);
      statements.push(...(await insertsOf(session, table)));
    }
  }
  const views = 'SELECT table_schema, table_name, view_definition FROM information_schema.views';
  for (const [database, name, query] of (await session.execute(views)).rows) {
    statements.push([
      `CREATE VIEW ${quotedName(String(database))}.${quotedName(String(name))} AS ${query}`,
    ]);
  }
  return statements;
}

export async function restore(session: Session, statements: Dump): Promise<void> {
  for (const [sql, params] of statements) await session.execute(sql, params);
}

async function definitionOf(session: Session, object: string): Promise<string> {
  return String((await session.execute(`SHOW CREATE ${object}`)).rows[0]?.[1]);
}

async function insertsOf(session: Session, table: string): Promise<Dump> {
  const stored = (await session.execute(`SHOW COLUMNS FROM ${table}`)).rows.filter(
    (column) => !/(?:VIRTUAL|STORED) GENERATED/.test(String(column.at(-1))),
  );
  const columns = stored.map(([name]) => quotedName(String(name)));
  // A session returns bytes as text, which would be encoded again.
  const isBinary = stored.map(([, type]) => /^\w*(?:blob|binary)/.test(String(type)));
  const selected = columns.map((name, i) => (isBinary[i] ? `HEX(${name})` : name));
  const { rows } = await session.execute(`SELECT ${selected.join()} FROM ${table}`);
  const rowsPerInsert = Math.ceil(VALUES_MAX / columns.length);
  const placeholders = `(${isBinary.map((isHex) => (isHex ? 'UNHEX(?)' : '?')).join()})`;
  const inserts: Dump[number][] = [];
  for (let at = 0; at < rows.length; at += rowsPerInsert) {
    const part = rows.slice(at, at + rowsPerInsert);
    const values = part.map(() => placeholders).join();
    inserts.push([`INSERT INTO ${table} (${columns.join()}) VALUES ${values}`, part.flat()]);
  }
  return inserts;
}
