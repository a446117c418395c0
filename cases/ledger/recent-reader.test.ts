import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { LEDGER_F } from '../../checker/ledger/ledger-ops.ts';
import { drain } from '../../runner/run/drain.ts';
import { runInMemory } from '../../testing/runs/run-in-memory.ts';

test('reading the recent transfers takes a fraction of the time of a scan', async () => {
  const settings = { accounts: 10_000, concurrency: 2, runTimeUs: 12 * SECOND_US, nemeses: [] };
  const { ops } = await runInMemory(settings, drain);
  const fastestUs = (name: string): number =>
    Math.min(
      ...ops
        .filter(({ f, outcome }) => f === name && outcome === 'ok')
        .map(({ invokedAtUs, completedAtUs }) => completedAtUs - invokedAtUs),
    );
  expect(fastestUs(LEDGER_F.recent)).toBeLessThan(fastestUs(LEDGER_F.verify) / 50);
});
