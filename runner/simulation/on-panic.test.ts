import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { runInMemory } from '../../testing/runs/run-in-memory.ts';
import { drain } from '../run/drain.ts';
import type { Settings } from '../settings/settings.ts';

const RUN_US = 20 * SECOND_US;

/** A ledger that soon outgrows its quota. */
async function outgrown(settings: Settings) {
  const size = { accounts: 2000, concurrency: 4, transfersPerSecond: 2, memQuotaBytes: 2 ** 18 };
  const common = { ...size, runTimeUs: RUN_US, nemeses: [], primaryKey: 'nonclustered' } as const;
  const { result } = await runInMemory({ ...common, ...settings }, drain);
  const { fromUs = 0, untilUs = 0 } = result.phases[1] ?? {};
  const checks = Object.fromEntries(result.checks.map((check) => [check.name, check]));
  return { workedUs: untilUs - fromUs, checks, panics: result.memory?.panics.length };
}

test('--on-panic=finish ends the workload at a panic, and still reads the ledger', async () => {
  const { workedUs, checks } = await outgrown({ profile: 'v5.5.0-nightly', onPanic: 'finish' });
  expect(workedUs).toBeLessThan(RUN_US / 4);
  expect(checks).toMatchObject({
    'run.complete': { verdict: 'valid', note: expect.stringContaining('first session panic') },
    'quota.no-panic': { verdict: 'invalid' },
    'ledger.causality-unique': { verdict: 'valid' },
  });
});

test.each<[string, Settings]>([
  ['without the flag', { profile: 'v5.5.0-nightly' }],
  ['after a cancellation with a typed error', { profile: 'v8.5.0', onPanic: 'finish' }],
])('the workload runs to its end %s', async (_, settings) => {
  const { workedUs, checks, panics } = await outgrown(settings);
  expect(panics).toBeGreaterThan(0);
  expect(workedUs).toBe(RUN_US);
  expect(checks['run.complete']?.note).toBeUndefined();
});
