import { expect, test } from 'vitest';
import { SimulatedSql } from '../../testing/sql/simulated-sql.ts';

test('a unique index finds a row that is newer than the snapshot while it is updated', async () => {
  const sql = new SimulatedSql();
  const [session, other] = [await sql.connect(), await sql.connect()];
  const readAfter = async (statement: string): Promise<unknown> => {
    await sql.execute(session, statement);
    return (await sql.execute(session, 'SELECT v FROM t WHERE id = 1')).rows;
  };
  await sql.execute(session, 'CREATE TABLE t (id INT PRIMARY KEY NONCLUSTERED, v INT)');
  await sql.execute(session, 'BEGIN PESSIMISTIC');
  await sql.execute(other, 'INSERT INTO t VALUES (1, 1)');
  expect(await readAfter('SAVEPOINT s')).toEqual([]);
  expect(await readAfter('UPDATE t SET v = v + 1 WHERE id = 1')).toEqual([[2]]);
  expect(await readAfter('ROLLBACK TO s')).toEqual([]);
});

test('a locking read finds its own update, although the row was replaced meanwhile', async () => {
  const sql = new SimulatedSql();
  const [session, other] = [await sql.connect(), await sql.connect()];
  await sql.execute(session, 'CREATE TABLE t (id INT PRIMARY KEY NONCLUSTERED, v INT)');
  await sql.execute(session, 'INSERT INTO t VALUES (1, 1)');
  await sql.execute(session, 'BEGIN PESSIMISTIC');
  await sql.execute(session, 'UPDATE t SET v = 2 WHERE id = 1');
  // The stores keep pessimistic locks only in memory.
  const stores = sql.cluster.nodes().filter(({ kind }) => kind === 'tikv');
  for (const { id } of stores) sql.cluster.kill(id);
  for (const { id } of stores) sql.cluster.restart(id);
  await sql.cluster.advanceTo(sql.nowUs + 60_000_000);
  await sql.execute(other, 'REPLACE INTO t VALUES (1, 3)');
  const { rows } = await sql.execute(session, 'SELECT v FROM t WHERE id = 1 FOR UPDATE');
  expect(rows).toEqual([[2]]);
});
