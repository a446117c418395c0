import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { ALLOWANCE, Sampler } from './sampler.ts';

const MINUTE_US = 60 * SECOND_US;

test('under full load the fifth hour has the sample of the first minute, with every retry', () => {
  let nowUs = 0;
  const sampler = new Sampler(() => nowUs);
  const sampleOf = (minute: number) => {
    nowUs = minute * MINUTE_US;
    const taken = { routine: 0, retries: 0 };
    for (let i = 0; i < 20_000; i++) {
      if (i % 100 === 0) taken.retries += Number(sampler.takes('retried prewrite'));
      else taken.routine += Number(sampler.takes('prewrite'));
    }
    return taken;
  };
  const minutes = Array.from({ length: 300 }, (_, minute) => sampleOf(minute));
  expect(minutes[0]).toEqual({ routine: 2164, retries: 200 });
  expect(minutes.at(-1)).toEqual(minutes[0]);
});

test('a replay checks every response, and very large ones shortly before the failure', () => {
  let nowUs = 0;
  const sampler = new Sampler(() => nowUs);
  sampler.takeAll(MINUTE_US);
  expect(Array.from({ length: 5 * ALLOWANCE }).every(() => sampler.takes('get'))).toBe(true);
  expect(sampler.takes('scan', 2 * ALLOWANCE)).toBe(false);
  nowUs = MINUTE_US;
  expect(sampler.takes('scan', 2 * ALLOWANCE)).toBe(true);
});

test('scans above the allowance of a minute are checked at the same rate in every hour', () => {
  let nowUs = 0;
  const sampler = new Sampler(() => nowUs);
  const takenInNextHour = () =>
    Array.from({ length: 3600 }).filter(() => {
      nowUs += SECOND_US;
      return sampler.takes('scan', 10 * ALLOWANCE);
    }).length;
  expect(Array.from({ length: 5 }, takenInNextHour)).toEqual([6, 6, 6, 6, 6]);
});
