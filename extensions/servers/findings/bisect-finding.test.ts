import { expect, test } from 'vitest';
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { presenceOf } from './bisect-finding.ts';

const HANG = { kind: 'hang', stack: 'goroutine 1', rate: { failed: 5, of: 5 } } as ContractFinding;
const PASSED = { rate: { failed: 0, of: 20 }, others: [] };

test('only the finding itself marks a commit, not another defect that it has', () => {
  expect(presenceOf(HANG, { rate: { failed: 1, of: 3 }, others: [] })).toBe(true);
  expect(presenceOf(HANG, { ...PASSED, others: ['leak: temporary files in Sort'] })).toBe(false);
});

test('a commit is skipped if its passes prove nothing', () => {
  expect(presenceOf(HANG, { ...PASSED, obstacle: 'its setup failed' })).toBeUndefined();
  expect(presenceOf(HANG, { ...PASSED, others: ['hang: a.Renamed.Close'] })).toBeUndefined();
  expect(presenceOf({ ...HANG, rate: { failed: 0, of: 20 } }, PASSED)).toBeUndefined();
});

test('if the base fails too, a commit counts for the build whose rate is nearer', () => {
  const rates = { build: { failed: 9, of: 9 }, base: { failed: 2, of: 36 } };
  const label = { name: 'regression', fails: true, repeatedBy: 'script', reason: '' } as const;
  const finding = { ...HANG, label: { ...label, ...rates } };
  const after = (failed: number) => presenceOf(finding, { rate: { failed, of: 20 }, others: [] });
  expect([after(2), after(18)]).toEqual([false, true]);
});
