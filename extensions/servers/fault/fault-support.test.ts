import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { topologyOf } from '../../../nemesis/faults/targets.ts';
import { readPlan } from '../../../runner/settings/plan-file.ts';
import { simulatedOnly } from './fault-support.ts';

test('real servers refuse a fault point that only the simulation has', () => {
  const text = `faults:
  - { at: 0s, until: 1s, fault: point, target: txn.commit.delay, parameters: { percent: 5, delayUs: 20ms } }`;
  const { faults } = readPlan(
    'plan.yaml',
    text,
    topologyOf({ tidb: 2, tikv: 3, pd: 3 }),
    4 * SECOND_US,
  );
  expect(faults.map(simulatedOnly)).toEqual([expect.stringContaining('only in the simulated')]);
});
