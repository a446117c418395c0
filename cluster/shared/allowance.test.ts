import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { Allowance } from './allowance.ts';

test('an allowance that was used up returns in full, but does not pile up', () => {
  const allowance = new Allowance(10, 100);
  const spentAt = (minute: number): number => {
    const nowUs = minute * 60 * SECOND_US;
    let spent = 0;
    for (; allowance.isAvailable(nowUs); spent += 10) allowance.spend(nowUs, 10);
    return spent;
  };
  expect([0, 1, 20, 600].map(spentAt)).toEqual([110, 10, 110, 110]);
});
