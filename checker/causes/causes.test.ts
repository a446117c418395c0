import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { HEARTBEAT_BOUND_US, RECOVERY_BOUND_US } from '../../cluster/checks/state/bounds.ts';
import type { Disruption, FailedRequest } from '../../cluster/shared/failed-request.ts';
import type { FaultName } from '../../nemesis/faults/fault-kinds.ts';
import { topologyOf } from '../../nemesis/faults/targets.ts';
import { drain } from '../../runner/run/drain.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { SIMULATION } from '../../runner/settings/simulated-target.ts';
import { runInMemory } from '../../testing/runs/run-in-memory.ts';
import { fault } from '../../tools/mutants/mutant-recipe.ts';
import { ErrorCauses } from './error-causes.ts';
import { FaultPeriods } from './fault-periods.ts';
import { LONGEST_RECOVERY_US } from './fault-table.ts';

const LOST = '2013 Lost connection';
const UNAVAILABLE = '9005 Region is unavailable';

/** The faults last from 0 to 100 s. The request is of a client of tidb-0. */
function causesOf(
  faults: string,
  second: number,
  failure: Partial<FailedRequest>,
  isVirtual = false,
): ErrorCauses {
  let nowUs = 0;
  const { nodes } = topologyOf({ tidb: 2, tikv: 3, pd: 3 });
  const cluster = { nowUs: () => nowUs, nodes: () => nodes, replicas: 3 };
  const periods = new FaultPeriods(cluster, isVirtual ? SIMULATION.guarantees : {});
  const heals = faults.split(', ').map((text) => {
    const [fault, hit] = text.split(' ') as [FaultName, string];
    return periods.begin({ fault, hit, parameters: {}, isMild: hit === 'txn.tiny-batch' });
  });
  nowUs = 100 * SECOND_US;
  if (second > 100) for (const heal of heals) heal();
  nowUs = second * SECOND_US;
  const causes = new ErrorCauses(periods, isVirtual);
  const times = { fromUs: nowUs, untilUs: nowUs, exposedSinceUs: nowUs };
  causes.add({
    node: 'tidb-0',
    connection: 1,
    sql: 'SELECT 1',
    error: LOST,
    mayCommit: false,
    ...times,
    ...failure,
  });
  return causes;
}

type Example = [faults: string, second: number, failure: Partial<FailedRequest>];

test.each<Example>([
  ['kill tidb-0', 50, { error: LOST }],
  ['kill tidb-0', 900, { error: LOST, exposedSinceUs: 0 }],
  ['kill tidb-1', 50, { error: LOST, node: undefined }],
  ['kill tikv-0', 50, { error: LOST, mayCommit: true }],
  ['kill tikv-0', 150, { error: UNAVAILABLE }],
  ['kill tikv-0, kill tikv-1', 90, { error: UNAVAILABLE }],
])('on real servers, %s explains, at %i s, %j', (...example) => {
  const [fault] = example[0].split(', ');
  expect(causesOf(...example).summary()).toMatchObject({
    excused: [{ fault, count: 1 }],
    unexplained: [],
  });
});

test.each<Example>([
  ['skew pd-0', 50, { error: LOST }],
  ['kill tidb-1', 50, { error: LOST }],
  ['kill tikv-0', 50, { error: LOST }],
  ['kill tidb-0', 110, { error: LOST }],
  ['kill tikv-0', 170, { error: UNAVAILABLE }],
  ['kill tikv-0', 50, { error: '9001 PD server timeout' }],
  ['kill tikv-0', 50, { error: '1105 anything', sql: 'COMMIT' }],
  ['scheduler random-merge-scheduler', 50, { error: UNAVAILABLE }],
  ['point txn.tiny-batch', 50, { error: UNAVAILABLE }],
])('on real servers, %s does not explain, at %i s, %j', (...example) => {
  expect(causesOf(...example).summary().unexplained).toHaveLength(1);
});

test('the scale-in of a store explains an undetermined commit, and no other storage error', () => {
  const failures = [{ mayCommit: true }, { mayCommit: false }, { error: UNAVAILABLE }];
  const excused = failures.map(
    (one) => causesOf('scale_out tikv', 101, one).summary().excused.length,
  );
  expect(excused).toEqual([1, 0, 0]);
});

test('on real servers an unexplained error is listed by its code, and is no violation', () => {
  const causes = causesOf('skew pd-0', 50, { error: UNAVAILABLE });
  expect(causes.summary().unexplained).toMatchObject([{ code: 9005, count: 1 }]);
  expect(causes.result()).toMatchObject({ verdict: 'valid', examined: 0 });
});

function disruption(effect: Disruption['effect'], ...targets: string[]): Disruption {
  return { effect, targets, atUs: 0 };
}

function exhaustedBy(...causes: (Disruption | undefined)[]): Partial<FailedRequest> {
  return { error: UNAVAILABLE, attempts: causes.map((cause) => ({ failure: 'NotLeader', cause })) };
}

test.each<[string, Partial<FailedRequest>]>([
  ['kill tidb-0', { cause: disruption('down', 'tidb-0') }],
  ['power_cut tikv-1, delay tikv-1', exhaustedBy(disruption('down', 'tikv-1'), undefined)],
  ['partition tikv-1, kill tikv-2', exhaustedBy(disruption('link', 'tidb-0', 'tikv-1'))],
  ['kill tikv-1, kill pd-0', exhaustedBy(disruption('recovery', 'tikv-0', 'tikv-1'))],
])('a simulated error names the first of %s, however late it shows', (faults, failure) => {
  expect(causesOf(faults, 900, failure, true).summary().excused).toMatchObject([
    { fault: faults.split(', ')[0] },
  ]);
});

test.each<[string, Partial<FailedRequest>]>([
  ['kill tidb-0', { error: LOST }],
  ['kill tidb-1', { cause: disruption('down', 'tidb-0') }],
  ['kill tikv-0, kill tikv-1', exhaustedBy(undefined, undefined)],
  ['kill pd-0', exhaustedBy(disruption('recovery', 'tikv-0', 'tikv-1'))],
  ['kill tikv-0', { error: '8022 TxnLockNotFound' }],
  ['kill tikv-0', { error: '9007 Write conflict' }],
  ['kill tikv-0', { error: '8175 cancelled' }],
])('in the simulation, being active does not let %s explain %j', (faults, failure) => {
  expect(causesOf(faults, 50, failure, true).result().verdict).toBe('invalid');
});

describe('a missing leader', () => {
  /** Each fault is a kill, with the minutes at which it begins and ends. */
  function faultBehind(minute: number, ...kills: [string, number, number][]): string | undefined {
    let nowUs = 0;
    const { nodes } = topologyOf({ tidb: 2, tikv: 3, pd: 3 });
    const periods = new FaultPeriods({ nowUs: () => nowUs, nodes: () => nodes });
    for (const [hit, from, until] of kills) {
      nowUs = from * 60 * SECOND_US;
      const heal = periods.begin({ fault: 'kill', hit, parameters: {}, isMild: false });
      nowUs = until * 60 * SECOND_US;
      heal();
    }
    nowUs = minute * 60 * SECOND_US;
    return periods.faultBehind({ effect: 'recovery', targets: ['tikv-0'], atUs: nowUs });
  }

  test('is explained by a fault of some minutes ago, but not by one of hours ago', () => {
    expect(faultBehind(10, ['tikv-0', 0, 1])).toBe('kill tikv-0');
    expect(faultBehind(360, ['tikv-0', 0, 1])).toBeUndefined();
  });

  test('stays explained only while other faults hold the recovery up', () => {
    expect(faultBehind(60, ['tikv-0', 0, 1], ['pd-0', 2, 55])).toBe('kill tikv-0');
    expect(faultBehind(30, ['tikv-0', 0, 1], ['pd-0', 10, 11], ['pd-0', 20, 21])).toBeUndefined();
  });

  test('stays explained for as long as the liveness rules allow it', () => {
    expect(LONGEST_RECOVERY_US).toBeGreaterThanOrEqual(RECOVERY_BOUND_US + HEARTBEAT_BOUND_US);
  });
});

const SMALL: Settings = {
  preset: 'hot',
  accounts: 4,
  concurrency: 4,
  transfersPerSecond: 1,
  quotaProbe: 'off',
};

test.each([
  ['txn.lockWaitEndsEarly', ['errors.explained'], 4 * SECOND_US, [0]],
  ['txn.deadStoreRetried', ['errors.explained', 'progress.with-quorum'], SECOND_US / 2, [0, 1, 2]],
])('%s violates %j, which pass without it', async (bug, names, thinkUs, stores) => {
  const faults = stores.map((at) => fault('kill', `tikv-${at}`, [5 + 125 * at, 125 + 125 * at]));
  const settings = { ...SMALL, thinkUs, runTimeUs: (5 + 125 * stores.length) * SECOND_US };
  async function verdictsWith(bugs: string[]): Promise<string[]> {
    const { result } = await runInMemory({ ...settings, bugs }, drain, { faults });
    return result.checks.filter(({ name }) => names.includes(name)).map(({ verdict }) => verdict);
  }
  expect(await verdictsWith([bug])).toEqual(names.map(() => 'invalid'));
  expect(await verdictsWith([])).toEqual(names.map(() => 'valid'));
});

test('paced clients whose connections an earlier kill has broken are no stall', async () => {
  const faults = [fault('kill', 'tidb-0', [100, 101]), fault('kill', 'tikv-1', [102, 190])];
  const load = { tidb: 1, accounts: 200, concurrency: 100, runTimeUs: 200 * SECOND_US };
  const { result, verdict } = await runInMemory({ ...SMALL, ...load }, drain, { faults });
  expect(result.errors?.excused[0]).toMatchObject({ fault: 'kill tidb-0' });
  expect(result.errors?.excused[0]?.count).toBeGreaterThan(60);
  expect(result.checks.find(({ name }) => name === 'progress.with-quorum')?.examined).toBe(1);
  expect(verdict.verdict).toBe('valid');
});
