import { expect, test } from 'vitest';
import { SECOND_US } from '../base/time-units.ts';
import { drain } from '../runner/run/drain.ts';
import { decidePlan } from '../runner/settings/decide-plan.ts';
import { resolveOptions } from '../runner/settings/options.ts';
import { runInMemory } from '../testing/runs/run-in-memory.ts';
import type { PlannedFault } from './faults/fault.ts';
import { TIMERS_US } from './long-waits.ts';

function faultsOf(runTimeUs: number) {
  const settings = { nemeses: ['long_waits'], runTimeUs };
  return Array.from({ length: 40 }, (_, seed) =>
    decidePlan(resolveOptions('bank', settings, () => String(seed))),
  ).flatMap(({ faults }) => faults);
}

test.each(TIMERS_US)('in twice its time, a stall outlasts a timer of %d µs', (timerUs) => {
  const stalls = faultsOf(2 * timerUs).filter(({ fault }) => fault !== 'region_operation');
  const lengths = stalls.map(({ atUs, untilUs }) => untilUs - atUs);
  expect(lengths.filter((us) => us > timerUs && us < 1.5 * timerUs)).not.toEqual([]);
});

test('every fault waits for an event, and regions change where it has happened', () => {
  const faults = faultsOf(100 * SECOND_US);
  const changes = faults.filter(({ fault }) => fault === 'region_operation');
  expect(faults.filter(({ after }) => after === undefined)).toEqual([]);
  expect(new Set(changes.map(({ target }) => target))).toEqual(new Set(['there']));
});

test('a healthy cluster is valid when a backoff budget runs out and a lock expires', async () => {
  const load = { accounts: 4, concurrency: 4, transfersPerSecond: 1, runTimeUs: 160 * SECOND_US };
  const missing = new Set(['txn.backoff-exhausted', 'mvcc.expired-primary']);
  for (let seed = 1; seed <= 30 && missing.size > 0; seed++) {
    const settings = { ...load, nemeses: ['long_waits'], seed: String(seed) };
    const { result, verdict } = await runInMemory(settings, drain, undefined, undefined, 'bank');
    expect(verdict).toMatchObject({ verdict: 'valid', cause: '' });
    for (const path of Object.keys(result.counters?.rarePaths ?? {})) missing.delete(path);
  }
  expect([...missing]).toEqual([]);
});

test('a run waits for a TSO that is hours ahead although it has issued no timestamp', async () => {
  const runTimeUs = 780 * SECOND_US;
  const load = { accounts: 4, concurrency: 1, transfersPerSecond: 0.1, quotaProbe: 'off' } as const;
  const during = { atUs: 10 * SECOND_US, untilUs: runTimeUs, nemesis: 'test' };
  // Each election skips a window of timestamps, and the restart ends only after the last one.
  const faults: PlannedFault[] = [
    { ...during, fault: 'point', target: 'pd.resign', parameters: { percent: 100 } },
    { ...during, untilUs: 11 * SECOND_US, fault: 'restart', target: 'pd-leader', parameters: {} },
  ];
  const settings = { ...load, runTimeUs, pd: 1 };
  const { result, verdict } = await runInMemory(settings, drain, { faults }, undefined, 'bank');
  expect(verdict).toMatchObject({ verdict: 'valid', cause: '' });
  expect(result.simulatedUs).toBeGreaterThan(2.5 * 3600 * SECOND_US);
});

test.each(['copr.slow-scan', 'txn.short-ttl'])('%s with a long delay is valid', async (target) => {
  const load = { accounts: 20, concurrency: 2, transfersPerSecond: 2, runTimeUs: 3 * SECOND_US };
  const parameters = { percent: 100, delayUs: 36_000 * SECOND_US };
  const point = { atUs: 0, untilUs: 2 * SECOND_US, nemesis: 'test', fault: 'point' } as const;
  // Only a scan of several pages can stall.
  const pages = { ...point, target: 'copr.tiny-page', parameters: { percent: 100 } };
  const faults = [pages, { ...point, target, parameters }];
  const { result, verdict } = await runInMemory({ ...load, quotaProbe: 'off' }, drain, { faults });
  expect(result.counters?.faultPoints?.[target]).toBeGreaterThan(0);
  expect(verdict).toMatchObject({ verdict: 'valid', cause: '' });
});
