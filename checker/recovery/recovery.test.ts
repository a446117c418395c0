import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { unjudgedSource } from '../../cases/shared/statements/recorded-session.ts';
import { ConnectionLost } from '../../cluster/shared/errors.ts';
import type { Session } from '../../cluster/shared/session.ts';
import type { PlannedFault } from '../../nemesis/faults/fault.ts';
import { UNWATCHED } from '../../runner/phases/input-and-result.ts';
import { runPhases } from '../../runner/phases/run-phases.ts';
import { drain } from '../../runner/run/drain.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { assemble } from '../../runner/simulation/assemble.ts';
import { coverageOfResult } from '../../testing/runs/coverage-of-result.ts';
import { type RunInMemory, runInMemory } from '../../testing/runs/run-in-memory.ts';
import { fault } from '../../tools/mutants/mutant-recipe.ts';

const SMALL: Settings = {
  preset: 'hot',
  accounts: 100,
  concurrency: 4,
  transfersPerSecond: 1,
  intervalUs: 30 * SECOND_US,
  quotaProbe: 'off',
};

function run(seconds: number, faults: PlannedFault[], more: Settings = {}): Promise<RunInMemory> {
  return runInMemory({ ...SMALL, runTimeUs: seconds * SECOND_US, ...more }, drain, { faults });
}

function periodsOf({ result }: RunInMemory): string[] | undefined {
  return result.recovery?.map((period) => `${period.kind}: ${period.result}`);
}

describe.each([
  ['txn.slowAfterStoreReturns', 'rest', 35, 180],
  ['txn.slowAfterStoreReturns', 'after the heal', 35, 35],
  ['txn.slowWhileStoreIsDown', 'minority outage', 160, 160],
])('the seeded defect %s in the period "%s"', (bug, kind, healSeconds, seconds) => {
  const faults = [fault('kill', 'tikv-1', [15, healSeconds])];

  test('fails the run, which names the fault', async () => {
    const failed = await run(seconds, faults, { bugs: [bug] });
    expect(periodsOf(failed)).toContain(`${kind}: collapsed`);
    expect(failed.verdict.check).toBe('progress.recovery');
    expect(failed.verdict.cause).toMatch(/^latency did not recover .* after kill tikv-1 at /);
  });

  test('is needed for that', async () => {
    const control = await run(seconds, faults);
    expect(control.verdict.verdict).toBe('valid');
    expect(periodsOf(control)).toContain(`${kind}: recovered`);
  });
});

test('a workload that was ended early is not resumed', async () => {
  const faults = [fault('kill', 'tikv-1', [15, 35])];
  const options = { ...resolveOptions('ledger', SMALL, () => '1'), plan: { faults } };
  const input = assemble({ ...options, stopAtUs: 30 * SECOND_US }, UNWATCHED, drain);
  expect((await runPhases(input)).recovery).toEqual([]);
});

test('a server that refuses connections after its restart has not recovered', async () => {
  const options = resolveOptions(
    'ledger',
    { ...SMALL, tidb: 1, runTimeUs: 170 * SECOND_US },
    () => '1',
  );
  const plan = { faults: [fault('kill', 'tidb-0', [15, 16])] };
  const input = assemble({ ...options, plan }, UNWATCHED, drain);
  const { cluster } = input;
  let startUs = Number.POSITIVE_INFINITY;
  const connect = (): Promise<Session> => {
    const second = (cluster.nowUs() - startUs) / SECOND_US;
    const isRefused = second > 15 && second < 170;
    return isRefused ? Promise.reject(new ConnectionLost('refused')) : cluster.source.connect(0);
  };
  const { recovery } = await runPhases({
    ...input,
    source: unjudgedSource({ nodeCount: 1, connect }, cluster),
    observer: {
      ...UNWATCHED,
      safetyBegins(atUs) {
        startUs = atUs;
      },
    },
  });
  expect(recovery).toMatchObject([{ kind: 'rest', result: 'collapsed' }]);
});

test('connections that an earlier kill has broken are no errors of the rest', async () => {
  const idle = { tidb: 1, concurrency: 150 };
  const faults = [fault('kill', 'tidb-0', [150, 151])];
  expect(periodsOf(await run(330, faults, idle))).toEqual(['rest: recovered']);
});

test('each kind of fault has its downtime, and a skew is not blamed for a kill', async () => {
  const faults = [
    fault('kill', 'tidb-0', [5, 25]),
    { ...fault('skew', 'tikv-1', [6, 20]), parameters: { offsetUs: 1000 } },
    fault('pause', 'tidb-0', [40, 48]),
  ];
  const { result, options } = await run(60, faults, { tidb: 1, transfersPerSecond: 4 });
  const { downtime = [] } = coverageOfResult({ result, options });
  expect(downtime.map((row) => row.fault)).toEqual(['kill tidb', 'pause tidb', 'skew tikv']);
  expect(downtime[0]?.worstSeconds).toBeGreaterThan(19);
  expect(downtime[0]?.worstSeconds).toBeLessThan(30);
  expect(downtime[1]?.worstSeconds).toBeCloseTo(8, 0);
  expect(downtime[2]?.worstSeconds).toBe(0);
});
