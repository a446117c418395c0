import { beforeAll, describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { countNames } from '../../checker/counters.ts';
import type { OpWith } from '../../checker/history.ts';
import type { ProbeValue } from '../../checker/ledger/ledger-ops.ts';
import { drain } from '../../runner/run/drain.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { coverageOfResult } from '../../testing/runs/coverage-of-result.ts';
import { type RunInMemory, runInMemory } from '../../testing/runs/run-in-memory.ts';

/** The default ledger, with a smaller table and few verifications. */
function runLedger(settings: Settings = {}): Promise<RunInMemory> {
  const size = { accounts: 2000, concurrency: 2, intervalUs: 20 * SECOND_US };
  return runInMemory({ ...size, runTimeUs: 45 * SECOND_US, nemeses: [], ...settings }, drain);
}

function probesOf({ ops }: RunInMemory): OpWith<ProbeValue>[] {
  return ops.filter(({ f }) => f === 'probe') as OpWith<ProbeValue>[];
}

function checkOf({ result }: RunInMemory, name: string) {
  return result.checks.find((check) => check.name === name);
}

describe('a default ledger run on v8.5.0', () => {
  let run: RunInMemory;
  beforeAll(async () => {
    run = await runLedger({ nemeses: ['storm'] });
  });

  test('is valid, with spills and cancellations, some of them during faults', () => {
    const { breaches } = coverageOfResult(run);
    expect(run.verdict).toMatchObject({ verdict: 'valid' });
    expect(breaches.spilled).toBeGreaterThan(0);
    expect(breaches.cancelled).toBeGreaterThan(0);
    expect(breaches.duringFaults).toBeGreaterThan(0);
  });

  test('compares every result under a quota with the unrestricted one', () => {
    const succeeded = probesOf(run).filter(({ outcome }) => outcome === 'ok');
    expect(succeeded).not.toHaveLength(0);
    expect(checkOf(run, 'ledger.same-answer')?.examined).toBe(succeeded.length);
  });

  test('has not exercised the limits that it never reached', () => {
    const idle = run.result.checks.filter(({ examined }) => examined === 0);
    expect(idle.map(({ name }) => name)).toEqual([
      'progress.with-quorum',
      'progress.recovery',
      'quota.tmp-storage',
      'quota.server-limit',
      // The search begins after a minute.
      'quota.same-answer',
    ]);
  });
});

test('the client sees the same spills and cancellations as the memory trackers', async () => {
  const run = await runLedger();
  const probes = probesOf(run);
  expect(countNames(run.result.pressure.map(({ outcome }) => outcome))).toMatchObject({
    spilled: probes.filter(({ value }) => (value?.diskBytes ?? 0) > 0).length,
    cancelled: probes.filter(({ value }) => value?.transaction === 'open').length,
  });
});

test('a row that a spill loses makes the run invalid', async () => {
  const { verdict } = await runLedger({ bugs: ['mem.sortPartitionLost'] });
  expect(verdict).toMatchObject({ verdict: 'invalid', check: 'ledger.same-answer' });
});

test.each<[string, Settings]>([
  ['with --quota-probe=off', { quotaProbe: 'off' }],
  ['before v7.6', { profile: 'v6.5.0' }],
])('%s there is no probe, and the quota checks are not exercised', async (_, settings) => {
  const run = await runLedger({ ...settings, runTimeUs: SECOND_US });
  expect(probesOf(run)).toEqual([]);
  expect(checkOf(run, 'quota.no-panic')).toMatchObject({ verdict: 'valid', examined: 0 });
  expect(checkOf(run, 'ledger.same-answer')).toMatchObject({ verdict: 'valid', examined: 0 });
});

test('before v7.6, --quota-probe=on ends in the known panic', async () => {
  const settings = { profile: 'v5.5.0-nightly', quotaProbe: 'on', runTimeUs: SECOND_US } as const;
  const { verdict } = await runLedger(settings);
  expect(verdict).toMatchObject({ verdict: 'invalid', check: 'quota.no-panic' });
});
