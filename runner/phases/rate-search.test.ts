import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { type LoadSample, NO_LOAD, sumOf } from '../../checker/recovery/load-sample.ts';
import { RateSearch } from './rate-search.ts';

/** A second of a queue (M/M/1) that begins to wait at four operations in flight. */
function secondOf(rate: number, capacity: number): LoadSample {
  const succeeded = Math.min(rate, 0.95 * capacity);
  const busyUs = (4 * SECOND_US * succeeded) / (capacity - succeeded);
  return { ...NO_LOAD, lengthUs: SECOND_US, busyUs, ended: succeeded, succeeded };
}

/** Rests that are two minutes apart, with the capacity in each. It was 40 before the first. */
function afterRests(capacities: readonly number[], { most = 1000, seconds = 15 } = {}): RateSearch {
  const search = new RateSearch(1, most, () => {});
  let baseline = secondOf(1, 40);
  for (const [round, capacity] of capacities.entries()) {
    for (let second = 0; second < seconds; second++) {
      search.window = sumOf(search.window, secondOf(search.perSecond, capacity));
      baseline = search.rest((120 * round + second) * SECOND_US, baseline) ?? baseline;
    }
    search.interrupt();
  }
  return search;
}

test('a low rate rises in the first rest, and stays below half of the capacity', () => {
  expect(afterRests([40, 40, 40, 40]).steps).toEqual([
    { at: 7, from: 1, to: 9 },
    { at: 13, from: 9, to: 18 },
  ]);
});

test('a cluster that has become slow keeps its rate', () => {
  expect(afterRests([40, 4, 4]).perSecond).toBe(18);
  expect(afterRests([4, 4]).perSecond).toBe(1);
});

test('a trial that a fault interrupts changes nothing', () => {
  expect(afterRests([40, 40], { seconds: 5 }).perSecond).toBe(1);
});

test('the rate stays within its limit', () => {
  expect(afterRests([40, 40], { most: 5 }).perSecond).toBe(5);
});

test('only the first rests change the rate', () => {
  expect(afterRests([...Array(11).fill(40), 400]).perSecond).toBe(18);
});
