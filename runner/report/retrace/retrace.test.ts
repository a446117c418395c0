import { afterEach, expect, test, vi } from 'vitest';
import { type CaseKind, kindNamed } from '../../../cases/index.ts';
import { Sampler } from '../../../cluster/checks/responses/sampler.ts';
import { createCluster } from '../../../cluster/cluster.ts';
import type { SentStatement, StoreRequest } from '../../../cluster/inspect/traffic.ts';
import type { Truth } from '../../../cluster/inspect/truth.ts';
import { renderJunit } from '../../../reports/ci/junit.ts';
import { renderText } from '../../../reports/text/text.ts';
import { reportInMemory, retracedInMemory } from '../../../testing/runs/failure-in-memory.ts';
import { drain } from '../../run/drain.ts';
import { resolveOptions } from '../../settings/options.ts';
import { composeSteps } from './compose-steps.ts';
import { explain } from './explain.ts';
import { failureOf, retrace } from './retrace.ts';

const LOST_UPDATE = resolveOptions(
  'bank',
  { preset: 'hot', nemeses: [], runTimeUs: 50_000, bugs: ['txn.pointGetSkipsLock'] },
  () => '1',
);

test('a wrong total is traced to the lost update, and that to the missing lock', async () => {
  const checked = await reportInMemory(LOST_UPDATE);
  expect(checked.headline?.sentence).toMatch(/^transfer #\d+ overwrote the update of transfer #/);
  const report = await retracedInMemory(LOST_UPDATE, checked);
  const { headline, sequence, retraced } = report;
  expect(headline?.symptom).toBe(checked.headline?.sentence);
  expect(headline?.sentence).toMatch(/^tidb-\d did not lock bank\(\d\) for the SELECT/);
  expect(sequence?.events.find(({ violating }) => violating)?.text).toMatch(/FOR UPDATE$/);
  const { events = [], omitted = 0, whole } = sequence ?? {};
  expect(omitted).toBeGreaterThan(0);
  expect([whole?.events.length, whole?.omitted]).toEqual([events.length + omitted, 0]);
  // The row that the statement did not lock is shown before and after the commits.
  const row = retraced?.rows.indexOf(headline?.evidence?.keys?.[0] ?? '') ?? -1;
  const values = new Set(retraced?.steps.map(({ data }) => data[row]?.row));
  expect(values.size).toBeGreaterThan(1);
  for (const text of [renderText(report, { colour: false, verbose: true }), renderJunit(report)]) {
    expect(text).toContain(`traced to     ${headline?.sentence}`);
    expect(text).toContain('expected      a pessimistic lock request');
    expect(text).toMatch(/rows {10}Balances in read #\d+/);
  }
});

afterEach(() => vi.restoreAllMocks());

test.each([
  ['read.scanDropsRow', 'txn.response.read', 'region', /^the read of ledger_accounts\S* at ts/],
  ['txn.lockOnlyKeysNotSent', 'txn.client.mutations', 'transaction', /committed without the lock/],
])('the damage of %s has a suspect outside the sample', async (bug, rule, part, says) => {
  const load = { preset: 'hot', accounts: 10, concurrency: 5, quotaProbe: 'off' } as const;
  const settings = { ...load, nemeses: [], runTimeUs: 300_000, bugs: [bug] };
  const options = resolveOptions('ledger', settings, () => '1');
  vi.spyOn(Sampler.prototype, 'takes').mockImplementation(function (this: Sampler) {
    return this.isUnlimited;
  });
  const checked = await reportInMemory(options);
  expect(checked.headline?.evidence?.kind).toBe('symptom');
  const { headline, sequence } = await retracedInMemory(options, checked);
  // The first faulty response went to another transaction than the one that did the damage.
  expect(headline?.sentence).toBe(checked.headline?.sentence);
  expect(headline?.suspect).toMatch(says);
  expect(headline?.evidence).toMatchObject({ kind: 'suspect', component: part, subRule: rule });
  expect(sequence?.events.filter(({ violating }) => violating)).toHaveLength(1);
});

test('a wrong timestamp is blamed on the PD client, not on the commit that uses it', async () => {
  const settings = { ...LOST_UPDATE, bugs: ['tso.lateCallerJoinsBatch'] };
  const { headline } = await reportInMemory(settings);
  expect(headline).toMatchObject({ violated: 'tso.fresh', evidence: { component: 'pd' } });
});

test('a replay that is stopped adds nothing', async () => {
  const failure = failureOf(await reportInMemory(LOST_UPDATE));
  const request = {
    options: LOST_UPDATE,
    kind: kindNamed('bank') as CaseKind,
    stopping: () => true,
  };
  expect(failure && (await retrace({ ...request, failure }, drain))).toBeUndefined();
  expect(failure).toBeDefined();
});

test('a statement is shown with its plan', async () => {
  const shape = { tidb: 1, tikv: 1, pd: 1, profile: 'v8.5.0', scaleDenominator: 64 } as const;
  const cluster = createCluster({ ...shape, seed: '1', bugs: [], drain });
  void cluster.source.connect().then((session) => session.execute('CREATE TABLE t (a INT)'));
  await cluster.advanceTo(30_000_000);
  const plan = await explain(cluster, { node: 'tidb-0', sql: 'SELECT a FROM t ORDER BY a' });
  expect(plan?.columns).toEqual(['id', 'estRows', 'task', 'access object', 'operator info']);
  expect(plan?.rows.join()).toMatch(/Sort_.*TableReader_.*TableFullScan_/);
});

test('a replica read is shown with how far the replica lagged', () => {
  const read = {
    to: 'tikv-2',
    request: { region: 7, staleRead: true, body: { kind: 'cop', readTs: 5 } },
    response: { atUs: 20, reply: {} },
    replica: { applied: 940, latest: 959, leader: { node: 'tikv-0', fromUs: 0, term: 6 } },
  } as unknown as StoreRequest;
  const statement = { to: 'tidb-0', atUs: 10, sql: 'SELECT 1', requests: [read] } as SentStatement;
  const traces = [{ name: 'T1', client: 'client 1', op: undefined, statements: [statement] }];
  const { steps } = composeSteps({ traces, related: [], truth: {} as Truth, endUs: 30 });
  expect(steps[0]?.requests).toEqual([
    {
      atUs: 20,
      store: 'tikv-2',
      sign: 'replica',
      text:
        'read region 7; it had only applied up to index 940 of 959, and ' +
        'tikv-0 had been leader of region 7 since 0:00:00.000, in term 6',
    },
  ]);
});

test('an invariant without a transaction gets the statement that its node served', async () => {
  const load = { preset: 'hot', nemeses: [], runTimeUs: 50_000 } as const;
  const options = resolveOptions(
    'bank',
    { ...load, bugs: ['tso.lateCallerJoinsBatch'] },
    () => '1',
  );
  const { headline, sequence } = await retracedInMemory(options, await reportInMemory(options));
  expect(headline?.evidence?.statement?.node).toBe(headline?.evidence?.nodes?.[0]);
  expect(sequence?.events.map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(['statement', 'rpc']),
  );
});
