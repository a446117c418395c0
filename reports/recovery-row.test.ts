import { expect, test } from 'vitest';
import { mergedDowntime } from '../checker/recovery/merged-downtime.ts';
import { recoveryGap, recoveryRows } from './recovery-row.ts';

const downtime = mergedDowntime([
  { fault: 'pause pd', overlapped: 0, histogram: { 31: 1 } },
  { fault: 'kill tikv', overlapped: 0, histogram: { 0: 2, 142: 1 } },
]);

test('one collapse decides the row, which also has the worst downtime', () => {
  const recovery = { recovered: 3, collapsed: 1, notChecked: 0 };
  expect(recoveryRows({ downtime, recovery })).toEqual([
    ['recovery', '✗ collapsed in 1 of 4 periods; worst downtime 14.2 s (kill tikv)'],
  ]);
});

test('a period that was not checked is no recovery', () => {
  const recovery = { recovered: 0, collapsed: 0, notChecked: 2 };
  expect(recoveryRows({ recovery })).toEqual([]);
  expect(recoveryGap(recovery)).toBe('recovery in 2 periods');
});
