import { expect, test } from 'vitest';
import { SqlError } from '../../../cluster/shared/errors.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import { SimulatedSql } from '../../../testing/sql/simulated-sql.ts';
import { readServerVersion } from './server-info.ts';

test.each([
  ['8.0.36', 'Release Version: v7.5.5\nEdition: Community', 'TiDB v7.5.5'],
  ['8.0.11-TiDB-v8.5.0', 'Release Version: v6.5.4\nEdition: Community', 'TiDB v6.5.4'],
  ['8.0.36', 'Release Version: None\nEdition: Community', 'TiDB of unknown version'],
  ['8.0.11-TiDB-v8.5.0', undefined, 'TiDB v8.5.0'],
  ['8.0.36', undefined, 'MySQL 8.0.36'],
])('a server with VERSION() %s and tidb_version() %j is %s', async (version, build, name) => {
  const execute = async (sql: string) => {
    const value = { 'SELECT VERSION()': version, 'SELECT tidb_version()': build }[sql];
    if (value === undefined) throw new SqlError(1305, 'FUNCTION tidb_version does not exist');
    return { rows: [[value]] };
  };
  expect((await readServerVersion({ execute } as unknown as Session)).name).toBe(name);
});

test('the simulation answers tidb_version() in the format of TiDB', async () => {
  const server = new SimulatedSql('v6.5.0');
  const { rows } = await server.execute(await server.connect(), 'SELECT tidb_version()');
  expect(rows[0]?.[0]).toMatch(/^Release Version: v6\.5\.0\nEdition: Community\n/);
});

/** The formats are those of real servers. */
function tidb(version: string, configuration?: string): Session {
  const values: Record<string, string | undefined> = {
    'SELECT VERSION()': '8.0.11-TiDB-v8.5.0',
    'SELECT tidb_version()': `Race Enabled: false\nCheck Table Before Drop: false${version}`,
    'SELECT @@tidb_config': configuration,
  };
  const execute = async (sql: string) => {
    if (values[sql] === undefined) throw new SqlError(1227, 'Access denied');
    return { rows: [[values[sql]]] };
  };
  return { execute } as unknown as Session;
}

test.each([
  [tidb('\nStore: unistore'), true],
  [tidb('\nStore: tikv'), false],
  [tidb('', '{\n\t"store": "unistore",\n\t"stores-refresh-interval": 60\n}'), true],
  [tidb(''), false],
])('unistore is recognised by the version or the configuration (%#)', async (session, is) => {
  expect((await readServerVersion(session)).hasEmbeddedStore).toBe(is);
});
