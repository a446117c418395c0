import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { drain } from '../../runner/run/run.ts';
import { runInMemory } from '../../testing/run-in-memory.ts';

test('a table far above the quota is verified in parts, and read in smaller slices', async () => {
  const settings = {
    accounts: 3000,
    concurrency: 2,
    memQuotaBytes: 100_000,
    quotaProbe: 'off',
    nemeses: [],
    runTimeUs: 2 * SECOND_US,
  } as const;
  const { checks } = (await runInMemory(settings, drain)).result;
  const named = (name: string) => checks.find((check) => check.name === name);
  expect(checks.filter(({ verdict }) => verdict !== 'valid')).toEqual([]);
  expect(named('ledger.verification-rate')?.note).toContain('ran in parts');
  expect(named('ledger.final-total')?.examined).toBe(3000);
});
