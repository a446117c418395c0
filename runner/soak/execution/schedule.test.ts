import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { runSchedule, type ScheduledBatch } from './schedule.ts';

beforeEach(() => void vi.useFakeTimers({ now: 0 }));
afterEach(() => void vi.useRealTimers());

/** A seed such as `a3` takes as many seconds as its name says. Returns `seed@start` for each. */
async function starts(batches: readonly ScheduledBatch[], forMs?: number): Promise<string> {
  const started: string[] = [];
  const run = (seed: string): Promise<void> => {
    started.push(`${seed}@${Date.now() / 1000}`);
    return new Promise((resolve) => setTimeout(resolve, 1000 * Number(seed.slice(1))));
  };
  const done = runSchedule({ batches, forMs, now: Date.now, isStopped: () => false, run });
  await vi.runAllTimersAsync();
  await done;
  return started.join(' ');
}

function timed(name: string, seconds: number): ScheduledBatch {
  return { seeds: Array(99).fill(`${name}1`), jobs: 1, forMs: 1000 * seconds, isTimed: true };
}

test('the next batch takes a worker as soon as it is free', async () => {
  const batches = [['a5', 'a1'], ['b1'], ['c1', 'c1']].map((seeds) => ({ seeds, jobs: 2 }));
  expect(await starts(batches)).toBe('a5@0 a1@0 b1@1 c1@2 c1@3');
});

test('a batch on real servers runs alone', async () => {
  const real = { seeds: ['r1', 'r1'], jobs: 1, isExclusive: true };
  expect(await starts([{ seeds: ['a5', 'a1'], jobs: 2 }, real, { seeds: ['c1'], jobs: 2 }])).toBe(
    'a5@0 a1@0 r1@5 r1@6 c1@7',
  );
});

test('the time of a batch begins with its first seed', async () => {
  expect(await starts([{ seeds: ['a3'], jobs: 1 }, timed('b', 2), timed('c', 1)])).toBe(
    'a3@0 b1@3 b1@4 c1@5',
  );
});

test('the time of the soak is shared in proportion, after the counted seeds', async () => {
  const batches = [{ seeds: ['a3'], jobs: 1 }, timed('b', 200), timed('c', 100)];
  expect(await starts(batches, 6000)).toBe('a3@0 b1@3 b1@4 c1@5');
});

test('after that time no counted seed starts, and a timed batch gets one', async () => {
  const batches = [{ seeds: ['a3', 'a3'], jobs: 1 }, timed('b', 200)];
  expect(await starts(batches, 2000)).toBe('a3@0 b1@3');
});
