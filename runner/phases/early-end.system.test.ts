import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { compose } from '../../checker/checker.ts';
import type { EarlyEndReason } from '../../reports/model/run-summary.ts';
import { drain } from '../run/drain.ts';
import { decidePlan } from '../settings/decide-plan.ts';
import { type RunOptions, resolveOptions } from '../settings/options.ts';
import { OPEN_ENDED_US } from '../settings/run-length.ts';
import type { Settings } from '../settings/settings.ts';
import { assemble } from '../simulation/assemble.ts';
import { type Observer, type RunState, UNWATCHED } from './input-and-result.ts';
import { runPhases } from './run-phases.ts';

const SMALL: Settings = { accounts: 50, concurrency: 4, transfersPerSecond: 2, seed: '3' };

function optionsOf(settings: Settings = {}, name = 'ledger'): RunOptions {
  return resolveOptions(name, { ...SMALL, runTimeUs: OPEN_ENDED_US, ...settings }, () => '1');
}

function watched(options: RunOptions, observer: Partial<Observer> = {}) {
  return runPhases(assemble(options, { ...UNWATCHED, ...observer }, drain));
}

/** Asks the run to finish after that much of its safety phase. */
function finishedAfter(options: RunOptions, seconds: number, reason: EarlyEndReason) {
  let isDue = false;
  return watched(options, {
    step({ nowUs, safety }) {
      isDue = safety !== undefined && nowUs - safety.fromUs >= seconds * SECOND_US;
    },
    finishing: () => (isDue ? reason : undefined),
  });
}

describe('a workload that ends early', () => {
  test.each(['ledger', 'bank'])('is healed and checked in full: %s', async (name) => {
    const { checks, faults, endedEarly, planStartUs } = await finishedAfter(
      optionsOf({ nemeses: ['random_kill'] }, name),
      30,
      'wall-time',
    );
    expect(endedEarly).toEqual({ reason: 'wall-time', atSeconds: 30 });
    expect(faults).toMatchObject([{ fault: 'kill', tookEffect: true, healed: true }]);
    expect(faults[0]?.untilUs).toBeLessThan(planStartUs + 31 * SECOND_US);
    expect(checks.filter(({ verdict }) => verdict !== 'valid')).toEqual([]);
    expect(checks.find(({ name }) => name === 'progress.after-heal')?.examined).toBeGreaterThan(3);
  });

  test('on an interrupt is unknown, although every other check is decided', async () => {
    const options = optionsOf({ runTimeUs: 3600 * SECOND_US });
    const { checks } = await finishedAfter(options, 30, 'interrupt');
    expect(checks.filter(({ verdict }) => verdict !== 'valid')).toMatchObject([
      {
        name: 'run.complete',
        cause: 'interrupted; all checks passed for the 30 s that the workload covered',
      },
    ]);
    expect(checks.find(({ name }) => name === 'ledger.acked-present')?.examined).toBeGreaterThan(
      20,
    );
  });

  test('on an interrupt is invalid if a check fails, and claims no passed checks', async () => {
    const settings = { bugs: ['mem.aggPartitionLost'], preset: 'hot', accounts: 7 } as const;
    const options = optionsOf({ ...settings, nemeses: [], concurrency: 1, seed: '1' });
    const { checks } = await finishedAfter(options, 30, 'interrupt');
    expect(compose(checks).verdict).toBe('invalid');
    expect(checks[0]?.cause).toBe('interrupted; the workload covered 30 s');
  });

  test('has the same trace when it is stopped at the same virtual time', async () => {
    const options = optionsOf({ nemeses: ['storm', 'random_kill'], nemesisMode: 'overlap' });
    const original = await finishedAfter(options, 80.3, 'wall-time');
    const again = await watched({ ...options, stopAtUs: 80.3 * SECOND_US });
    const later = await watched({ ...options, stopAtUs: 80.4 * SECOND_US });
    expect(again.hash).toBe(original.hash);
    expect(again.plan).toEqual(original.plan);
    expect(later.hash).not.toBe(original.hash);
  });
});

test('an open-ended run generates the faults of a long run, as it reaches them', async () => {
  const settings = { nemeses: ['random_kill', 'partition_one'], transfersPerSecond: 0.1 };
  const { plan } = await watched({ ...optionsOf(settings), stopAtUs: 400 * SECOND_US });
  const { faults } = decidePlan(optionsOf({ ...settings, runTimeUs: 3600 * SECOND_US }));
  expect(plan.faults.length).toBeGreaterThan(1);
  expect(plan.faults).toEqual(faults.filter(({ atUs }) => atUs <= 400 * SECOND_US));
});

test('a panic is seen while the run goes on, and reading the results changes nothing', async () => {
  const options = optionsOf({
    profile: 'v5.5.0-nightly',
    quotaProbe: 'on',
    accounts: 3000,
    transfersPerSecond: 100,
    nemeses: [],
    rateLimitAction: 'off',
    runTimeUs: 8 * SECOND_US,
  });
  let first: RunState | undefined;
  const result = await watched(options, {
    step(state) {
      if (state.violations.length === 0) return;
      first ??= state;
      expect(compose(state.resultSoFar().checks).check).toBe('quota.no-panic');
    },
  });
  expect(first).toMatchObject({ phase: 'safety', violations: [{ rule: 'quota.no-panic' }] });
  expect(first?.breaches.panicked).toBeGreaterThan(0);
  const unwatched = await watched(options);
  expect([result.hash, result.checks]).toEqual([unwatched.hash, unwatched.checks]);
});
