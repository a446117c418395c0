import { expect, test } from 'vitest';
import { skippedCases } from './rule-counts.ts';

test('skipped cases have the reason that their rule declares, also in a row of the result', () => {
  const checks = ['faults.took-effect', 'own-rule'].map((name) => ({
    name,
    examined: 3,
    skipped: 1,
  }));
  expect(skippedCases(checks)).toEqual([
    'Skipped if another fault prevented it, or PD had nothing to move: faults.took-effect (1 of 4).',
    'Skipped: own-rule (1 of 4).',
  ]);
});
