import { expect, test } from 'vitest';
import { SimulatedSql } from '../../../testing/sql/simulated-sql.ts';

test('two clients can create and alter the same table concurrently', async () => {
  const cluster = new SimulatedSql();
  const sessions = [await cluster.connect(), await cluster.connect()];
  const both = async (texts: readonly string[]): Promise<void> => {
    const pending = sessions.map((session, i) => session.execute(texts[i] as string));
    for (const one of pending) await cluster.settle(one, 60_000_000);
  };
  const create = 'CREATE TABLE IF NOT EXISTS t (id INT PRIMARY KEY)';
  await both([`${create}; INSERT INTO t VALUES (1)`, `${create}; INSERT INTO t VALUES (2)`]);
  await both(['ALTER TABLE t ADD COLUMN a INT', 'ALTER TABLE t ADD COLUMN b INT']);
  await both(['CREATE INDEX ia ON t (a)', 'CREATE INDEX ib ON t (b)']);
  const last = await cluster.connect();
  const { rows } = await cluster.execute(last, 'SELECT id, a, b FROM t ORDER BY id');
  expect(rows.map(([id]) => id)).toEqual([1, 2]);
  const { rows: indexes } = await cluster.execute(last, 'SHOW INDEX FROM t');
  expect(indexes.map((index) => index[2]).sort()).toEqual(['PRIMARY', 'ia', 'ib']);
});
