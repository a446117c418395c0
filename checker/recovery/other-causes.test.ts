import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { type LoadSample, NO_LOAD } from './load-sample.ts';
import { chanceExplains } from './other-causes.ts';

const USUAL_US = 10_000;

/** One operation per second. A slow one takes 4 s. */
function load(ended: number, slow = 0, hangingUs = 0): LoadSample {
  const slowUs = slow * 4 * SECOND_US;
  const busyUs = (ended - slow) * USUAL_US + slowUs + hangingUs;
  return { ...NO_LOAD, lengthUs: ended * SECOND_US, busyUs, ended, succeeded: ended, slow, slowUs };
}

test('ten undisturbed operations may lack a kind that is one in ten, but a hundred may not', () => {
  expect(chanceExplains(load(130, 13), load(10), USUAL_US)).toBe(true);
  expect(chanceExplains(load(130, 13), load(100), USUAL_US)).toBe(false);
});

test('the shortest baseline is enough if most operations are slow', () => {
  expect(chanceExplains(load(130, 100), load(5), USUAL_US)).toBe(false);
});

test('chance explains neither a client that hangs nor errors', () => {
  expect(chanceExplains(load(130, 13, 130 * SECOND_US), load(10), USUAL_US)).toBe(false);
  expect(chanceExplains({ ...load(130, 13), unserved: 40 }, load(10), USUAL_US)).toBe(false);
});
