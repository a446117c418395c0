import { expect, test } from 'vitest';
import { Deadline } from './deadline.ts';
import { SharedSchedule } from './shared-schedule.ts';

test('waiting clients follow a new rate at once, and an outage leaves no burst', async () => {
  let nowUs = 0;
  const sleepUs = async (us: number): Promise<void> => {
    await new Promise(setImmediate);
    nowUs += us;
  };
  const deadline = new Deadline({ nowUs: () => nowUs, sleepUs }, 100e6);
  const rate = { perSecond: 1 };
  const schedule = new SharedSchedule(rate, () => nowUs);
  const turns = (): Promise<number>[] =>
    [1, 2, 3].map(() => schedule.turn(deadline).then(() => nowUs / 1000));

  const waiting = turns();
  await Promise.resolve();
  rate.perSecond = 10;
  expect(await Promise.all(waiting)).toEqual([1000, 1100, 1200]);
  nowUs = 60e6;
  expect(await Promise.all(turns())).toEqual([60_000, 60_050, 60_150]);
});
