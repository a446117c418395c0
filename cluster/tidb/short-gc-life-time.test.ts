import { expect, test } from 'vitest';
import { SimulatedSql } from '../../testing/sql/simulated-sql.ts';
import { SECOND_US } from '../shared/time-units.ts';

async function start() {
  const sql = new SimulatedSql('v8.5.0', 1, 1, [], { gcLifeTimeUs: 4 * SECOND_US });
  const [session, other] = [await sql.connect(), await sql.connect()];
  await sql.execute(session, 'CREATE TABLE t (id INT PRIMARY KEY, n INT)');
  await sql.execute(session, 'INSERT INTO t VALUES (1, 0), (2, 0)');
  /** The rounds of GC within the next 20 s. */
  const rounds = async (): Promise<number> => {
    sql.logs();
    await sql.cluster.advanceTo(sql.nowUs + 20 * SECOND_US);
    return sql.logs().filter((line) => line.includes('finished the whole job')).length;
  };
  return { sql, session, other, rounds };
}

test('a transaction that outlives the GC lifetime keeps its snapshot', async () => {
  const { sql, session, other, rounds } = await start();
  await sql.execute(session, 'BEGIN');
  await sql.execute(other, 'DELETE FROM t');
  expect(await rounds()).toBeLessThanOrEqual(2);
  const { rows } = await sql.execute(session, 'SELECT COUNT(*), @@tidb_gc_life_time FROM t');
  expect(rows).toEqual([[2, '4s']]);
});

test('a schema change that fails does not hold back GC', async () => {
  const { sql, session, rounds } = await start();
  const adding = sql.execute(session, 'ALTER TABLE t ADD UNIQUE KEY (n)');
  await expect(adding).rejects.toMatchObject({ code: 1062 });
  expect(await rounds()).toBeGreaterThanOrEqual(4);
});
