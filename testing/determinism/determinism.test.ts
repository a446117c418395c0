import { beforeAll, describe, expect, test } from 'vitest';
import { NEMESES } from '../../nemesis/index.ts';
import { drain } from '../../runner/run/drain.ts';
import { generateSettings } from '../../runner/soak/swarm.ts';
import { runInMemory } from '../runs/run-in-memory.ts';
import { type ShortRun, shortLedger } from './determinism.ts';

const SEED = '20220222';

describe('the same seed gives the same trace', () => {
  let first: ShortRun;
  beforeAll(async () => {
    first = await shortLedger(SEED, drain);
  });

  test('and the run is not trivial: clients worked, and nodes were killed', () => {
    expect(first.events).toBeGreaterThan(10_000);
    expect(first.operations).toBeGreaterThan(100);
    expect(first.faults).toBeGreaterThan(0);
  });

  test('again in this process, with other work in between', async () => {
    const other = await shortLedger('1', drain);
    expect(other.hash).not.toBe(first.hash);
    expect(await shortLedger(SEED, drain)).toEqual(first);
  });
});

test('the trace of a seed does not depend on the seeds that its process ran before', async () => {
  const runTime = { fromUs: 2e6, toUs: 2e6 };
  const pins = { preset: 'oom', scaleDenominator: 1024, accounts: 20, concurrency: 5 } as const;
  const swarm = { pins, nemeses: NEMESES.map(({ name }) => name), runTime };
  const traceOf = async (seed: string): Promise<string> =>
    (await runInMemory(generateSettings(seed, swarm), drain)).result.hash;
  const first = new Map<string, string>();
  for (const seed of ['1', '2', '3', '4']) first.set(seed, await traceOf(seed));
  expect(new Set(first.values()).size).toBe(first.size);
  const again = new Map<string, string>();
  for (const seed of ['3', '1', '4', '2']) again.set(seed, await traceOf(seed));
  expect(again).toEqual(first);
  const inCallback = await new Promise<string>((resolve) => {
    process.nextTick(() => resolve(traceOf('1')));
  });
  expect(inCallback).toBe(first.get('1'));
});
