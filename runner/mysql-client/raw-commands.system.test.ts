import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { type MariaDb, startMariaDb } from '../../testing/programs/mariadb.ts';
import { MysqlSession } from './mysql-session.ts';

const QUERY = `WITH RECURSIVE r AS (SELECT 1 AS n UNION ALL SELECT n + 1 FROM r WHERE n < 50)
  SELECT a.n, b.n AS m, /*?*/ REPEAT('x', 9) FROM r a, r b`;
const COUNTERS =
  "SHOW SESSION STATUS WHERE Variable_name IN ('Com_stmt_execute', 'Com_stmt_fetch')";

let server: MariaDb;
beforeAll(async () => {
  server = await startMariaDb();
});
afterAll(() => server?.stop());

test.each([
  ['prepared', { executions: 1, fetches: 0 }],
  ['cursor', { executions: 1, fetches: 3 }],
  ['reopened cursor', { executions: 2, fetches: 4 }],
] as const)('the protocol "%s" delivers each row once, with %j', async (protocol, expected) => {
  const options = { socketPath: server.socket, user: 'root', connectTimeout: 0 };
  const session = await MysqlSession.open(options);
  onTestFinished(() => session.close());
  const digest = await session.digest(QUERY, protocol, 0);
  const [executions, fetches] = (await session.execute(COUNTERS)).rows.map((row) => Number(row[1]));
  expect({ executions, fetches }).toEqual(expected);
  expect(digest.rows).toBe(2500);
  expect(digest).toEqual(await session.digest(QUERY, 'prepared', 0));
});
