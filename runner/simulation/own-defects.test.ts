import { expect, test } from 'vitest';
import type { CheckResult } from '../../checker/checker.ts';
import { resolveOptions } from '../settings/options.ts';
import type { Settings } from '../settings/settings.ts';
import { expectedInSimulation, isWavetankDefect } from './own-defects.ts';

const TOTAL: CheckResult = {
  name: 'bank.balances',
  verdict: 'invalid',
  cause: '',
  ops: [],
  examined: 1,
  unit: 'read',
};
const PANIC: CheckResult = {
  ...TOTAL,
  name: 'quota.no-panic',
  rule: 'quota.no-panic',
  variant: 'session-panic-untyped-cancellation',
};

const optionsOf = (settings: Settings) => resolveOptions('bank', settings, () => '1');

test.each<[string, boolean, Settings, CheckResult]>([
  ['a wrong total', true, { profile: 'v6.5.0' }, TOTAL],
  ['a panic of a version without it', true, {}, PANIC],
  ['the modelled panic', false, { profile: 'v6.5.0' }, PANIC],
  ['a seeded defect', false, { bugs: ['txn.commitsAtStart'] }, TOTAL],
  ['real servers', false, { target: 'local' }, TOTAL],
  ['reads without locks', false, { readLock: 'none' }, TOTAL],
  ['a table that does not fit', false, {}, { ...TOTAL, name: 'ledger.verification-completes' }],
  ['an undecided check', false, {}, { ...TOTAL, verdict: 'unknown' }],
])('Wavetank takes the blame for %s: %s', (_, isOwn, settings, check) => {
  expect(isWavetankDefect(optionsOf(settings), [check])).toBe(isOwn);
});

test("Wavetank takes no blame for a user's case", () => {
  expect(isWavetankDefect({ ...optionsOf({}), case: './shop.mjs' }, [TOTAL])).toBe(false);
});

test('in a simulation, known-tidb-defects accepts only what its version models', () => {
  const expectedOn = (profile: string): string[] =>
    expectedInSimulation(optionsOf({ profile, expectedFindings: ['known-tidb-defects'] }));
  expect(expectedOn('v6.5.0')).toEqual(['session panic: untyped cancellation']);
  expect(expectedOn('v8.5.0')).toEqual([]);
});
