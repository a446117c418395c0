import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import type { FailedRequest } from '../../cluster/shared/failed-request.ts';
import type { FaultName } from '../../nemesis/fault-kinds.ts';
import { topologyOf } from '../../nemesis/targets.ts';
import { drain } from '../../runner/run/drain.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { runInMemory } from '../../testing/run-in-memory.ts';
import { ErrorCauses } from './error-causes.ts';
import { FaultPeriods } from './fault-periods.ts';

const LOST = '2013 Lost connection';
const UNAVAILABLE = '9005 Region is unavailable';

/** The faults last from 0 to 100 s. The request is of a client of tidb-0. */
function causesOf(
  faults: string,
  second: number,
  failure: Partial<FailedRequest>,
  isVirtual = true,
): ErrorCauses {
  let nowUs = 0;
  const { nodes } = topologyOf({ tidb: 2, tikv: 3, pd: 3 });
  const periods = new FaultPeriods({
    nowUs: () => nowUs,
    nodes: () => nodes,
    replicas: 3,
    isVirtual,
  });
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
])('%s explains, at %i s, %j', (...example) => {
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
  ['kill tikv-0', 90, { error: UNAVAILABLE }],
  ['kill tikv-0', 50, { error: '9001 PD server timeout' }],
  ['kill tikv-0', 50, { error: '9007 Write conflict' }],
  ['kill tikv-0', 50, { error: '8175 cancelled' }],
  ['kill tikv-0', 50, { error: '1105 anything', sql: 'COMMIT' }],
  ['scheduler random-merge-scheduler', 50, { error: UNAVAILABLE }],
  ['point txn.tiny-batch', 50, { error: UNAVAILABLE }],
])('%s does not explain, at %i s, %j', (...example) => {
  expect(causesOf(...example).result().verdict).toBe('invalid');
});

test('the scale-in of a store explains an undetermined commit, and no other storage error', () => {
  const failures = [{ mayCommit: true }, { mayCommit: false }, { error: UNAVAILABLE }];
  const verdicts = failures.map((one) => causesOf('scale_out tikv', 101, one).result().verdict);
  expect(verdicts).toEqual(['valid', 'invalid', 'invalid']);
});

test('on real servers an unexplained error is listed by its code, and is no violation', () => {
  const causes = causesOf('skew pd-0', 50, { error: UNAVAILABLE }, false);
  expect(causes.summary().unexplained).toMatchObject([{ code: 9005, count: 1 }]);
  expect(causes.result()).toMatchObject({ verdict: 'valid', examined: 0 });
});

const SMALL: Settings = {
  preset: 'hot',
  accounts: 4,
  concurrency: 4,
  transfersPerSecond: 1,
  quotaProbe: 'off',
};

describe.each([
  ['txn.lockWaitEndsEarly', 'errors.explained', { thinkUs: 4 * SECOND_US }],
  ['txn.deadStoreRetried', 'progress.with-quorum', {}],
])('the seeded defect %s', (bug, name, settings) => {
  async function checkOf(bugs: string[]) {
    const faults = [0, 1, 2].map((store) => ({
      ...({ nemesis: 'test', fault: 'kill', target: `tikv-${store}`, parameters: {} } as const),
      atUs: (5 + 75 * store) * SECOND_US,
      untilUs: (75 + 75 * store) * SECOND_US,
    }));
    const { result } = await runInMemory(
      { ...SMALL, ...settings, runTimeUs: 230 * SECOND_US, bugs },
      drain,
      { faults },
    );
    return result.checks.find((check) => check.name === name);
  }

  test(`violates ${name}, which passes without it`, async () => {
    expect(await checkOf([bug])).toMatchObject({ verdict: 'invalid' });
    expect(await checkOf([])).toMatchObject({ verdict: 'valid' });
  });
});
