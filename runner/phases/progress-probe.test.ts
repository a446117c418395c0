import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { QuorumProgress } from '../../checker/causes/quorum-progress.ts';
import { SimulatedSql } from '../../testing/sql/simulated-sql.ts';
import { PROBE_TABLE, ProgressProbe } from './progress-probe.ts';

const KILL = { nemesis: 'test', fault: 'kill', target: 'tikv-0', parameters: {}, atUs: 0 } as const;

/** Probes for 65 s, with nothing but SQL, as on real servers. */
async function probed(plannedSeconds: number, before: (sql: SimulatedSql) => void = () => {}) {
  const sql = new SimulatedSql();
  const session = await sql.connect();
  const progress = new QuorumProgress(
    { quorumSinceUs: sql.nowUs, activeFaults: [] },
    60 * SECOND_US,
  );
  const probe = new ProgressProbe({ source: sql.cluster.source, nowUs: () => sql.nowUs }, progress);
  await sql.settle(
    probe.prepare({ faults: [{ ...KILL, untilUs: plannedSeconds * SECOND_US }] }),
    SECOND_US,
  );
  before(sql);
  for (let second = 0; second < 65; second++) {
    probe.step();
    await sql.cluster.advanceTo(sql.nowUs + SECOND_US);
  }
  return { progress, rowsOf: async (query: string) => (await sql.execute(session, query)).rows };
}

test('six probes within the bound each commit six rows', async () => {
  const { progress, rowsOf } = await probed(70);
  expect(await rowsOf(`SELECT COUNT(*) FROM ${PROBE_TABLE}`)).toEqual([[36]]);
  expect([progress.longPeriods.size, progress.hasStalled]).toEqual([1, false]);
});

test('a server that accepts connections but commits nothing has stalled', async () => {
  const { progress } = await probed(70, (sql) => sql.killPd());
  expect(progress.hasStalled).toBe(true);
});

test('a run without a long fault gets no table, and examines nothing', async () => {
  const { progress, rowsOf } = await probed(60);
  expect([await rowsOf('SHOW TABLES'), progress.longPeriods.size]).toEqual([[], 0]);
});
