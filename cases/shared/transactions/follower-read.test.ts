import { expect, test } from 'vitest';
import { drain } from '../../../runner/run/drain.ts';
import { runInMemory } from '../../../testing/runs/run-in-memory.ts';

test.each([
  ['on', true],
  ['off', false],
] as const)('with follower-read %s, followers serve reads: %s', async (followerRead, serve) => {
  const load = { concurrency: 4, transfersPerSecond: 50, runTimeUs: 1_000_000, nemeses: [] };
  const settings = { ...load, tidb: 1, tikv: 3, pd: 1, followerRead };
  const { result, verdict } = await runInMemory(settings, drain, undefined, undefined, 'bank');
  expect(verdict.verdict).toBe('valid');
  expect((result.counters?.replicaReads ?? 0) > 0).toBe(serve);
});
