import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { fault } from '../../../testing/faults/fault-record.ts';
import { type FinalOutage, unplannedExits } from './unplanned-exits.ts';

const DEAD: FinalOutage = {
  node: 'tikv-1',
  fromUs: 20 * SECOND_US,
  untilUs: 90 * SECOND_US,
  why: 'ECONNREFUSED',
  lasts: true,
};

test.each([
  ['a scheduler', fault('scheduler', 'shuffle-leader-scheduler', 0, 60)],
  ['a skew of its clock', fault('skew', 'tikv-1', 0, 60)],
  ['a kill of another store', fault('kill', 'tikv-0', 19, 60)],
  ['a kill from which it had recovered', fault('kill', 'tikv-1', 0, 10)],
])('%s does not explain a dead store', (_, active) => {
  expect(unplannedExits([DEAD], [active])).toMatchObject([{ node: 'tikv-1' }]);
});

test('a store that was killed has not crashed', () => {
  expect(unplannedExits([DEAD], [fault('kill', 'tikv-1', 19, 60)])).toEqual([]);
});

test('a store that missed health checks and recovered has not exited', () => {
  expect(unplannedExits([{ ...DEAD, why: 'timeout', lasts: false }], [])).toEqual([]);
});
