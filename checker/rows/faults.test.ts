import { expect, test } from 'vitest';
import { FAULTS } from './faults.ts';

const STANDING = { violation: undefined, runs: 1, undecided: 0, endedEarly: 0, isRunning: false };

test('the row names a nemesis that injected nothing, without --verbose', () => {
  const byNemesis = { random_kill: 3, subcritical_skews: 0 };
  expect(FAULTS.describe({ effective: 3, byNemesis }, STANDING).row?.lines).toEqual([
    '3 injected',
    'subcritical_skews injected nothing',
  ]);
});
