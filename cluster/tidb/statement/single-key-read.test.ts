import { expect, test } from 'vitest';
import { SimulatedSql } from '../../../testing/sql/simulated-sql.ts';

async function worksWithoutPd(query: string): Promise<boolean> {
  const sql = new SimulatedSql();
  const session = await sql.connect();
  await sql.execute(session, 'CREATE TABLE t (id INT PRIMARY KEY, u INT UNIQUE, v INT)');
  await sql.execute(session, 'INSERT INTO t VALUES (1, 1, 1); SELECT * FROM t');
  sql.killPd();
  return (await sql.settle(session.execute(query), 100_000)) !== undefined;
}

test.each(['SELECT * FROM t WHERE id = 1', 'SELECT v + 1 FROM t WHERE id = 2'])(
  '%s needs no timestamp',
  async (query) => expect(await worksWithoutPd(query)).toBe(true),
);

test.each([
  'SELECT v FROM t WHERE u = 1',
  'SELECT v FROM t WHERE id IN (1, 2)',
  'SELECT (SELECT MAX(v) FROM t) FROM t WHERE id = 1',
  'SELECT (SELECT MAX(v) FROM t s WHERE s.v > t.v) FROM t WHERE id = 1',
  'SET autocommit = 0; SELECT v FROM t WHERE id = 1',
  "SET tidb_replica_read = 'follower'; SELECT v FROM t WHERE id = 1",
])('%s waits for a timestamp', async (query) => expect(await worksWithoutPd(query)).toBe(false));
