import { expect, test } from 'vitest';
import { SimulatedSql } from '../../../testing/sql/simulated-sql.ts';

test('a global set by another session applies from the next statement on', async () => {
  const sql = new SimulatedSql();
  const [own, other] = [await sql.connect(), await sql.connect()];
  await sql.execute(own, 'CREATE TABLE t (v INT); INSERT INTO t VALUES (1)');
  await sql.execute(own, 'SET tidb_mem_quota_query = 1');
  await expect(sql.execute(own, 'SELECT v FROM t')).rejects.toMatchObject({ code: 8175 });
  await sql.execute(other, "SET GLOBAL tidb_mem_oom_action = 'LOG'");
  expect((await sql.execute(own, 'SELECT v FROM t')).rows).toEqual([[1]]);
});
