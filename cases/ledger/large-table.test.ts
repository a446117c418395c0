import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { drain } from '../../runner/run/drain.ts';
import { runInMemory } from '../../testing/runs/run-in-memory.ts';

const OVER_QUOTA = {
  accounts: 3000,
  concurrency: 2,
  memQuotaBytes: 100_000,
  quotaProbe: 'off',
  nemeses: [],
  runTimeUs: 2 * SECOND_US,
} as const;

test('a table far above the quota is verified by a scan, and read in smaller slices', async () => {
  const { checks } = (await runInMemory(OVER_QUOTA, drain)).result;
  const named = (name: string) => checks.find((check) => check.name === name);
  expect(checks.filter(({ verdict }) => verdict !== 'valid')).toEqual([]);
  expect(named('ledger.verification-rate')?.note).toContain('were summed by the client');
  expect(named('ledger.final-total')?.examined).toBe(3000);
});

test('a verification in many parts may take longer than the liveness bound', async () => {
  const { checks } = (
    await runInMemory({ ...OVER_QUOTA, scaleDenominator: 1024, memQuotaBytes: 60_000 }, drain)
  ).result;
  expect(checks.filter(({ verdict }) => verdict !== 'valid')).toEqual([]);
});
