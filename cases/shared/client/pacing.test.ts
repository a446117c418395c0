import { expect, it } from 'vitest';
import { ArrivalSchedule } from './pacing.ts';

it('an operation is due once per period, starting at the origin', () => {
  const schedule = new ArrivalSchedule(30, 100);
  expect([schedule.next(0), schedule.next(31), schedule.next(140)]).toEqual([30, 130, 230]);
});

it('a late client runs one operation immediately and skips the others that it missed', () => {
  const schedule = new ArrivalSchedule(0, 100);
  expect(schedule.next(0)).toBe(0);
  expect(schedule.next(350)).toBe(350);
  expect(schedule.next(360)).toBe(400);
});

it('a fractional period does not accumulate rounding errors', () => {
  const schedule = new ArrivalSchedule(0, 0.75);
  expect([0, 0, 0, 0].map(() => schedule.next(0))).toEqual([0, 1, 2, 2]);
});
