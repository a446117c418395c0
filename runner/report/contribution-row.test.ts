import { expect, test } from 'vitest';
import type { PlannedFault } from '../../nemesis/faults/fault.ts';
import { contributionRows, NOT_TRIED } from './contribution-row.ts';

test('the faults for which the budget of a shrink did not suffice share one row', () => {
  const part = { fault: 'kill', target: 'tikv-0', atUs: 0, untilUs: 1000 } as PlannedFault;
  const all = [NOT_TRIED, 'valid', NOT_TRIED].map((without) => ({ part, without, limits: [] }));
  expect(contributionRows(all)).toMatchObject([
    { without: 'valid' },
    { part: '2 faults', without: 'not tried' },
  ]);
});
