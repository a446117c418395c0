import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { SimWorld } from '../../sim/index.ts';
import { ReadPool } from './read-pool.ts';

/** When each of these requests ends, if all arrive at once at a pool of two threads. */
function endsOf(...workUs: number[]): number[] {
  const world = new SimWorld('1', { minUs: 100, tailUs: 50 });
  const pool = new ReadPool(world.start(0, 'tikv-0'), 2);
  const ends: number[] = [];
  for (const [i, us] of workUs.entries()) {
    pool.after(us, () => {
      ends[i] = world.nowUs;
    });
  }
  world.scheduler.runUntil(60 * SECOND_US);
  return ends;
}

test('a request that finds a free thread does not wait', () => {
  expect(endsOf(SECOND_US, 30)).toEqual([SECOND_US, 30]);
});

test('a request waits for a slice of longer ones, not for their end', () => {
  const ends = endsOf(SECOND_US, SECOND_US, 50_000, 50_000, 30);
  expect(ends.slice(2)).toEqual([50_500, 50_500, 530]);
});

test('requests of one level queue, also behind the shorter work before them', () => {
  expect(endsOf(SECOND_US, SECOND_US, 4000, 4000, SECOND_US).at(-1)).toBe(2 * SECOND_US + 4000);
  expect(endsOf(4000, 4000, 4000).at(-1)).toBe(8000);
});
