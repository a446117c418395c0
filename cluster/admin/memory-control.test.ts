import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { SimulatedSql } from '../../testing/sql/simulated-sql.ts';
import { costsAtScale } from '../shared/costs.ts';

test('time in which a store has a queue does not count as idle time of a statement', async () => {
  const sql = new SimulatedSql();
  const { cluster } = sql;
  const session = await sql.connect();
  await sql.settle(
    session.execute('CREATE TABLE t (id INT); INSERT INTO t VALUES (1)'),
    60 * SECOND_US,
  );
  const probe = cluster.memoryControl.probe(session.id, undefined);
  await sql.settle(session.execute('SELECT id FROM t ORDER BY id'), SECOND_US);
  const idleAfter = async (seconds: number): Promise<number> => {
    await cluster.advanceTo(sql.nowUs + seconds * SECOND_US);
    return Math.round((probe.idleUs as number) / SECOND_US);
  };
  const store = cluster.nodes().find(({ kind }) => kind === 'tikv');
  const cpu = cluster.world.cpuOf(store?.id as number);
  expect(await idleAfter(10)).toBe(10);
  for (let task = 0; task <= costsAtScale(1).storeCores; task++) cpu.reserve(60 * SECOND_US);
  expect(await idleAfter(30)).toBe(10);
  expect(await idleAfter(50)).toBe(30);
});
