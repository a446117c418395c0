/**
 * Correct runs that a check once reported as invalid: regression tests for false alarms. A change
 * of the trace can keep a seed from reaching its case, so each test asserts that it still does.
 */

import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { compose } from '../../checker/checker.ts';
import type { ExecutionRecord } from '../../checker/contract/execution.ts';
import { judge } from '../../checker/contract/judge.ts';
import { QuotaChecker } from '../../checker/quota/quota-checker.ts';
import type { ActionEvent } from '../../cluster/tidb/index.ts';
import { ClientReports } from '../../runner/phases/client-reports.ts';
import { drain } from '../../runner/run/drain.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { SIMULATION } from '../../runner/settings/simulated-target.ts';
import { SimulatedConnection } from '../../runner/simulation/simulated-connection.ts';
import { runBasicSearch } from '../runs/basic-search.ts';
import { runInMemory } from '../runs/run-in-memory.ts';
import { SimulatedSql } from '../sql/simulated-sql.ts';

const CALM: Settings = {
  runTimeUs: SECOND_US,
  nemeses: [],
  scaleDenominator: 1024,
  tidb: 1,
  tikv: 4,
  pd: 1,
  accounts: 3,
  concurrency: 1,
};

test.each<[title: string, settings: Settings]>([
  [
    'a HashAgg is cancelled while a spilled HashAgg below it is still returning groups',
    {
      seed: '47',
      memQuotaBytes: 2448 * 1024,
      executorConcurrency: 2,
      txnMode: 'optimistic',
      verifyFrom: 'stale',
      intervalUs: SECOND_US,
      memoryMix: { sort: 1, join: 3, aggregate: 1, distinct: 1 },
    },
  ],
])('%s', async (_, settings) => {
  const { result, verdict } = await runInMemory({ ...CALM, ...settings }, drain);
  const { actions = [] } = result.memory ?? {};
  const spills = actions.filter(({ action }) => action === 'agg-spill');
  const hasSpilled = ({ connection, beganUs }: ActionEvent): boolean =>
    spills.some((one) => one.connection === connection && one.beganUs === beganUs);
  expect(actions.filter(({ action }) => action === 'cancel').some(hasSpilled)).toBe(true);
  expect(verdict).toMatchObject({ verdict: 'valid', cause: '' });
});

test('an aggregation whose first chunk exceeds the quota had no chance to spill', async () => {
  const sql = new SimulatedSql();
  const checker = new QuotaChecker({ version: 'v8.5.0', expectsKnownPanic: false });
  sql.memory.copyEventsTo(checker.pending);
  const session = await sql.connect();
  const rows = Array.from({ length: 900 }, (_, id) => `(${id})`);
  const statements = [
    'CREATE TABLE t (id INT PRIMARY KEY, v MEDIUMTEXT)',
    `INSERT INTO t (id) VALUES ${rows.join()}`,
    // The write buffer takes most of the quota.
    "BEGIN; UPDATE t SET v = REPEAT('x', 200000) WHERE id = 1",
    'SET tidb_executor_concurrency = 1, tidb_mem_quota_query = 230000',
  ];
  await sql.execute(session, statements.join('; '));
  const query = 'SELECT /*+ HASH_AGG() */ id + 1, COUNT(*), SUM(id), MIN(id) FROM t GROUP BY 1';
  await expect(sql.execute(session, query)).rejects.toMatchObject({ code: 8175 });
  // The statement was at its soft limit, and spilling the groups would have ended the breach.
  const seemsNeedless = ({ consumed, quota, crossedFrom = 0, untried }: ActionEvent): boolean =>
    crossedFrom >= 0.8 * quota &&
    untried.some(({ action, bytes = 0 }) => action === 'agg-spill' && consumed - bytes < quota);
  expect(sql.memory.actions.some(seemsNeedless)).toBe(true);
  expect(compose(checker.results(sql.memory))).toMatchObject({ verdict: 'valid', cause: '' });
});

test('an aggregation has no chance to spill when a forced event lowers the quota', async () => {
  const settings: Settings = {
    seed: '1368',
    runTimeUs: 12 * SECOND_US,
    nemeses: [],
    profile: 'v6.5.0',
    scaleDenominator: 128,
    transfersPerSecond: 0.17,
    knownPanic: 'expect',
    gcLifeTimeUs: 3 * SECOND_US,
  };
  const { result, verdict } = await runBasicSearch(settings);
  const seemsNeedless = ({ consumed, quota, untried }: ActionEvent): boolean =>
    untried.some(({ action, bytes = 0 }) => action === 'agg-spill' && consumed - bytes < quota);
  expect(result.memory?.actions.some(seemsNeedless)).toBe(true);
  expect(verdict).toMatchObject({ verdict: 'valid', cause: '' });
});

test('a Sort that is due to spill shields other operators until its rows are read', async () => {
  const sql = new SimulatedSql();
  const session = await sql.connect();
  const rows = Array.from({ length: 4000 }, (_, id) => `(${id}, REPEAT('x', 4000))`);
  await sql.execute(session, 'CREATE TABLE t (id INT PRIMARY KEY, v TEXT)');
  await sql.execute(session, `INSERT INTO t VALUES ${rows.join()}`);
  const query =
    'SELECT /*+ MERGE_JOIN(a, b) */ COUNT(*) FROM (SELECT v, id + 1 k FROM t) a ' +
    'JOIN (SELECT v, id + 2 k FROM t WHERE id < 200) b ON a.k = b.k AND a.v >= b.v';
  const reports = new ClientReports(sql.cluster, SIMULATION.guarantees);
  const connection = new SimulatedConnection(sql.cluster, reports, session, 'tidb-0');
  const figures = await connection.measure({ sql: query }, async () => {
    await sql.execute(session, `SET tidb_mem_quota_query = ${2 ** 22}`);
  });
  await sql.execute(session, query);
  const record: ExecutionRecord = { sql: query, ending: 'spilled', ...(await figures()) };
  expect(judge({ ...record, shieldedBytes: 0 })).toMatchObject([{ rule: 'quota.enforced' }]);
  expect(judge(record)).toEqual([]);
});

test('foreign keys are checked under EXPLAIN ANALYZE, and undone rows are tracked', async () => {
  const sql = new SimulatedSql();
  const checker = new QuotaChecker({ version: 'v8.5.0', expectsKnownPanic: false });
  sql.memory.copyEventsTo(checker.pending);
  const session = await sql.connect();
  const statements = [
    'CREATE TABLE parent (id INT PRIMARY KEY)',
    'CREATE TABLE child (id INT PRIMARY KEY, p INT, FOREIGN KEY (p) REFERENCES parent (id))',
    'INSERT INTO parent VALUES (1)',
    'BEGIN',
    'EXPLAIN ANALYZE INSERT INTO child VALUES (1, 1)',
    'INSERT IGNORE INTO child VALUES (2, 1), (3, 7), (4, 8)',
  ];
  for (const statement of statements) await sql.execute(session, statement);
  expect(compose(checker.results(sql.memory))).toMatchObject({ verdict: 'valid', cause: '' });
});

test('the wait for a TSO that is hours ahead does not time out the liveness phase', async () => {
  const load = { accounts: 10, transfersPerSecond: 4, runTimeUs: 6 * SECOND_US };
  const parameters = { offsetUs: 7500 * SECOND_US };
  const period = { atUs: SECOND_US, untilUs: 5 * SECOND_US, nemesis: 'test' };
  const faults = [{ ...period, fault: 'skew' as const, target: 'pd-leader', parameters }];
  const { ops, verdict } = await runInMemory(load, drain, { faults }, undefined, 'bank');
  expect(ops.at(-1)?.completedAtUs).toBeGreaterThan(parameters.offsetUs);
  expect(verdict).toMatchObject({ verdict: 'valid', cause: '' });
});
