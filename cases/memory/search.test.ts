import { expect, test } from 'vitest';
import { EXECUTION, type ExecutionRecord, isBreaching } from '../../checker/contract/execution.ts';
import { LEDGER_F } from '../../checker/ledger/ledger-ops.ts';
import { drain } from '../../runner/run/drain.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { runInMemory } from '../../testing/runs/run-in-memory.ts';

test('a short search continues until a statement has exceeded its quota', async () => {
  const settings: Settings = {
    seed: '86021737',
    runTimeUs: 4_000_000,
    nemeses: ['storm', 'corrupt', 'region-shuffle', 'fault_points'],
    nemesisMode: 'overlap',
    preset: 'hot',
    scaleDenominator: 16,
    tidb: 1,
    tikv: 4,
    transfersPerSecond: 1,
  };
  const { ops } = await runInMemory(settings, drain, undefined, undefined, 'memory');
  const progress = ops.findIndex(({ f }) => f === LEDGER_F.progress);
  const breach = ops.findIndex(
    ({ f, value }) => f === EXECUTION && isBreaching(value as ExecutionRecord),
  );
  expect(progress).toBeGreaterThan(0);
  expect(breach).toBeGreaterThan(progress);
});
