/**
 * Correct runs that a check once reported as invalid: regression tests for false alarms. A change
 * of the trace can keep a seed from reaching its case, so each test asserts that it still does.
 */

import { expect, test } from 'vitest';
import { SECOND_US } from '../base/time-units.ts';
import type { ActionEvent } from '../cluster/tidb/index.ts';
import { drain } from '../runner/run/run.ts';
import type { Settings } from '../runner/settings/settings.ts';
import { runInMemory } from './run-in-memory.ts';

const CALM: Settings = {
  runTimeUs: SECOND_US,
  nemeses: [],
  scaleDenominator: 1024,
  tidb: 1,
  tikv: 4,
  pd: 1,
  accounts: 3,
  concurrency: 1,
};

test.each<[title: string, settings: Settings]>([
  [
    'a HashAgg is cancelled while a spilled HashAgg below it is still returning groups',
    {
      seed: '47',
      memQuotaBytes: 2448 * 1024,
      executorConcurrency: 2,
      txnMode: 'optimistic',
      verifyFrom: 'stale',
      intervalUs: SECOND_US,
      memoryMix: { sort: 1, join: 3, aggregate: 1, distinct: 1 },
    },
  ],
])('%s', async (_, settings) => {
  const { result, verdict } = await runInMemory({ ...CALM, ...settings }, drain);
  const { actions = [] } = result.memory ?? {};
  const spills = actions.filter(({ action }) => action === 'agg-spill');
  const hasSpilled = ({ connection, beganUs }: ActionEvent): boolean =>
    spills.some((one) => one.connection === connection && one.beganUs === beganUs);
  expect(actions.filter(({ action }) => action === 'cancel').some(hasSpilled)).toBe(true);
  expect(verdict).toMatchObject({ verdict: 'valid', cause: '' });
});

test('an aggregation whose first chunk exceeds the quota had no chance to spill', async () => {
  const settings: Settings = {
    seed: '8027532',
    runTimeUs: 46 * SECOND_US,
    preset: 'hot',
    nemeses: ['storm', 'fault_points'],
    nemesisMode: 'overlap',
    tidb: 1,
    tikv: 5,
    asyncCommit: 'off',
    onePhaseCommit: 'off',
    gcLifeTimeUs: 6 * SECOND_US,
    splitMergeIntervalUs: 23 * SECOND_US,
    maxStoreDownTimeUs: 58 * SECOND_US,
    rateLimitAction: 'on',
    concurrency: 2,
    transfersPerSecond: 1.6,
    thinkUs: 400_000,
    txnMode: 'optimistic',
    maxTxnLength: 8,
  };
  const { result, verdict } = await runInMemory(
    settings,
    drain,
    undefined,
    undefined,
    'generated-sql',
  );
  // The statement was at its soft limit, and spilling the groups would have ended the breach.
  const seemsNeedless = ({ consumed, quota, crossedFrom = 0, untried }: ActionEvent): boolean =>
    crossedFrom >= 0.8 * quota &&
    untried.some(({ action, bytes = 0 }) => action === 'agg-spill' && consumed - bytes < quota);
  expect(result.memory?.actions.some(seemsNeedless)).toBe(true);
  expect(verdict).toMatchObject({ verdict: 'valid', cause: '' });
});
