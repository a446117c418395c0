/**
 * Runs every nemesis for 15 s of virtual time against a whole cluster under load. The run must be
 * valid, and each fault must be observed to take effect and to heal.
 */

import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { NEMESES } from '../../nemesis/index.ts';
import type { FaultPlan } from '../../nemesis/plan/plan.ts';
import { drain } from '../../runner/run/drain.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { runInMemory } from '../runs/run-in-memory.ts';

/** About seven transfers per second, and regions small enough to be split, merged and moved. */
const LOAD: Settings = {
  scaleDenominator: 32,
  accounts: 50,
  concurrency: 5,
  intervalUs: 5 * SECOND_US,
  tikv: 4,
  quotaProbe: 'off',
  runTimeUs: 15 * SECOND_US,
};

async function underFaults(settings: Settings) {
  const { result, verdict } = await runInMemory({ ...LOAD, ...settings }, drain);
  expect(verdict).toMatchObject({ verdict: 'valid', cause: '' });
  expect(result.faults.length).toBeGreaterThan(0);
  return result;
}

/** Stalls each store's disk in turn, and stops the store during the stall. */
function stallAndStop(fault: 'kill' | 'power_cut'): FaultPlan {
  const faults = [0, 1, 2, 3].flatMap((store) => {
    const common = { nemesis: 'hand', target: `tikv-${store}`, parameters: {} };
    const atUs = store * 7 * SECOND_US;
    const cutUs = atUs + SECOND_US;
    return [
      { ...common, fault: 'stall_disk' as const, atUs, untilUs: cutUs + SECOND_US },
      { ...common, fault, atUs: cutUs, untilUs: cutUs + 5 * SECOND_US },
    ];
  });
  return { faults };
}

test('an acknowledgement before persisting is detected, after a kill or a power cut', async () => {
  const settings: Settings = {
    ...LOAD,
    runTimeUs: 30 * SECOND_US,
    seed: '1',
    bugs: ['raft.ack-before-persist'],
  };
  const verdicts = [];
  for (const fault of ['kill', 'power_cut'] as const) {
    verdicts.push((await runInMemory(settings, drain, stallAndStop(fault))).verdict.verdict);
  }
  expect(verdicts).toEqual(['invalid', 'invalid']);
});

test('a PD member that loses power during a disk stall recovers an intact log', async () => {
  const common = { nemesis: 'hand', target: 'pd-0', parameters: {} };
  const faults: FaultPlan['faults'] = [
    { ...common, fault: 'stall_disk', atUs: 0, untilUs: 2 * SECOND_US },
    { ...common, fault: 'power_cut', atUs: SECOND_US, untilUs: 8 * SECOND_US },
  ];
  for (const seed of ['1', '2', '3', '4', '5', '6', '7', '8']) {
    const short: Settings = { ...LOAD, tikv: 3, runTimeUs: 10 * SECOND_US, seed };
    expect((await runInMemory(short, drain, { faults })).verdict).toMatchObject({ cause: '' });
  }
});

describe('a ledger survives', () => {
  test.each(NEMESES.map(({ name }) => name))('%s', async (name) => {
    await underFaults({ nemeses: [name], seed: '32624' });
  });

  const overlapping = ['random_kill', 'partition_one', 'loss', 'pause', 'big_skews', 'slow_disk'];
  test('several at once', async () => {
    const settings: Settings = { nemeses: overlapping, nemesisMode: 'overlap', seed: '5' };
    const result = await underFaults(settings);
    expect(new Set(result.faults.map(({ nemesis }) => nemesis))).toEqual(new Set(overlapping));
  });
});
