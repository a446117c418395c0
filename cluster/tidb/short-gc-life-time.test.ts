import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { SimulatedSql } from '../../testing/sql/simulated-sql.ts';

async function start(nodes = 1) {
  const sql = new SimulatedSql('v8.5.0', 1, nodes, [], { gcLifeTimeUs: 4 * SECOND_US });
  const [session, other] = [await sql.connect(0), await sql.connect()];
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

test('a prewrite that arrives after GC has passed its transaction has no effect', async () => {
  const { sql, session, rounds } = await start(2);
  const { cluster } = sql;
  const named = (name: string) => cluster.nodes().filter((node) => node.name.startsWith(name));
  const tidb = named('tidb-0')[0]?.id ?? 0;
  const links = named('tikv').map(({ id }) => cluster.world.network.link(tidb, id));
  // A request to a former leader would be refused anyway, so PD first balances the leaders.
  await rounds();
  await sql.execute(session, 'UPDATE t SET n = 1');
  await cluster.advanceTo(sql.nowUs + SECOND_US);
  for (const link of links) link.impose('clog', { kind: 'clog' });
  await sql.settle(session.execute('INSERT INTO t VALUES (3, 0)'), SECOND_US);
  cluster.kill(tidb);
  cluster.restart(tidb);
  // Its lease as the GC leader expires while it cannot reach the stores.
  expect((await rounds()) + (await rounds())).toBeGreaterThan(0);
  for (const link of links) link.lift('clog');
  await cluster.advanceTo(sql.nowUs + SECOND_US / 10);
  expect(cluster.truth.undecided().size).toBe(0);
  expect((await sql.execute(await sql.connect(1), 'SELECT id FROM t')).rows).toEqual([[1], [2]]);
});

test('a schema change that fails does not hold back GC', async () => {
  const { sql, session, rounds } = await start();
  const adding = sql.execute(session, 'ALTER TABLE t ADD UNIQUE KEY (n)');
  await expect(adding).rejects.toMatchObject({ code: 1062 });
  expect(await rounds()).toBeGreaterThanOrEqual(4);
});
