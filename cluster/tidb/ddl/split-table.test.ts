import { expect, test } from 'vitest';
import { SimulatedSql } from '../../../testing/sql/simulated-sql.ts';

test('SPLIT TABLE can create more regions than PD allocates ids for in one batch', async () => {
  const cluster = new SimulatedSql();
  const session = await cluster.connect();
  await cluster.execute(session, 'CREATE TABLE t (id BIGINT PRIMARY KEY)');
  const points = Array.from({ length: 600 }, (_, i) => `(${(i + 1) * 10})`).join(', ');
  const { rows } = await cluster.execute(session, `SPLIT TABLE t BY ${points}`);
  expect(rows[0]?.[0]).toBe(600);
});

test('SPLIT TABLE rejects a step that leaves too few handles per region', async () => {
  const cluster = new SimulatedSql();
  const session = await cluster.connect();
  await cluster.execute(session, 'CREATE TABLE t (id BIGINT PRIMARY KEY)');
  const split = 'SPLIT TABLE t BETWEEN (0) AND (1000) REGIONS 10';
  await expect(cluster.execute(session, split)).rejects.toMatchObject({ code: 8212 });
  const open = cluster.execute(session, 'SPLIT TABLE t BETWEEN () AND (1000) REGIONS 10');
  await expect(open).rejects.toThrow('region lower value count should be 1');
  const fine = await cluster.execute(session, 'SPLIT TABLE t BETWEEN (0) AND (90000) REGIONS 9');
  expect(fine.rows[0]?.[0]).toBe(8);
});
