import { expect, test } from 'vitest';
import type { Coverage } from './model/coverage.ts';
import type { ReportedCheck } from './model/run-report.ts';
import type { RunSummary } from './model/run-summary.ts';
import { rowsOfRun } from './result-rows.ts';
import { rowLines } from './text/row-lines.ts';

const breaches = { total: 2247, spilled: 770, cancelled: 1099, panicked: 0, duringFaults: 9 };
const COVERAGE: Coverage = {
  transfers: 67_259,
  operations: 0,
  faults: 1426,
  excusedErrors: 15_000,
  verifications: 863,
  breaches,
};

function check(name: string, verdict = 'valid', examined = 1): ReportedCheck {
  return { name, verdict, examined } as ReportedCheck;
}

function linesOf(checks: ReportedCheck[], changes: object = {}): string[] {
  const summary = {
    verdict: 'valid',
    hash: '1',
    checks,
    coverage: COVERAGE,
    ...changes,
  } as unknown as RunSummary;
  return rowLines(rowsOfRun({ summary, checks }), { colour: false });
}

test('six valid hours have one row each for money, memory, faults and what was not checked', () => {
  expect(linesOf([check('ledger.total-zero'), check('quota.ends', 'valid', 0)])).toEqual([
    'money        ✓ conserved: 67,259 transfers, 863 verifications',
    'memory       ✓ no panic in 2,247 quota breaches (770 spilled, 1,099 cancelled,',
    '             378 throttled, logged or ended by a fault)',
    'faults       1,426 took effect; 15,000 errors caused by faults',
    'not checked  quota.ends had nothing to examine',
  ]);
});

test.each([
  [[check('ledger.total-zero', 'unknown')], '? not decided'],
  [[check('ledger.total-zero', 'valid', 0)], '? not decided'],
  [[check('ledger.total-zero'), check('ledger.final-total', 'unknown')], '? not decided'],
  [[check('ledger.total-zero'), check('ledger.chain', 'invalid')], '✗ ledger.chain violated'],
])('money is not called conserved after %j', (checks, state) => {
  expect(linesOf(checks)[0]).toContain(`money        ${state}: `);
});

test('a panic that only the log shows is not reported as no panic', () => {
  expect(linesOf([check('quota.no-panic', 'invalid')])[1]).toContain(
    'memory       ✗ quota.no-panic violated;',
  );
});

test('unexplained errors of real servers are listed by code, within 80 columns', () => {
  const unexplained = [9001, 9002, 9003, 9004, 9005, 9007].map((code) => ({ code, count: 1000 }));
  const coverage = { ...COVERAGE, unexplainedErrors: 6000 };
  expect(linesOf([], { hash: '', coverage, errors: { unexplained } }).slice(4)).toEqual([
    'errors       6,000 unexplained: 9001×1,000, 9002×1,000, 9003×1,000, 9004×1,000,',
    '             9005×1,000, 9007×1,000',
    'not checked  server internals are not visible',
  ]);
});

test('an undecided check is named, apart from those that had nothing to examine', () => {
  const idle = ['a', 'b', 'c'].map((name) => check(name, 'valid', 0));
  expect(linesOf([...idle, check('ledger.admin-check', 'unknown')]).slice(-2)).toEqual([
    'undecided    ledger.admin-check',
    'not checked  3 checks had nothing to examine',
  ]);
});

test.each([
  ['valid', '(1 panicked as expected before TiDB v7.6)'],
  ['invalid', '(1 panicked)'],
])('a failed run whose quota.no-panic is %s says %s', (verdict, words) => {
  const one = { ...breaches, total: 1, spilled: 0, cancelled: 0, panicked: 1 };
  const changes = { verdict: 'invalid', coverage: { ...COVERAGE, breaches: one } };
  expect(linesOf([check('quota.no-panic', verdict)], changes).join()).toContain(words);
});

test('faults without an effect are in the total, and fault points are counted apart', () => {
  const point = { fault: 'point', target: 'txn.commit.delay', tookEffect: true };
  const faults = [point, point, { ...point, tookEffect: false }, { fault: 'kill' }];
  expect(linesOf([], { faults })[3]).toContain('1,426 of 1,427 took effect; 1 fault point fired');
});

test('checks that a violated invariant cut short are only counted', () => {
  const checks = [check('cluster.invariants', 'invalid'), check('ledger.final-total', 'unknown')];
  expect(linesOf(checks)).toContain('undecided    1 check, because the violation ended the run');
});

test.each([
  check('ledger.same-answer', 'invalid'),
  { ...check('ledger.total-zero', 'invalid'), evidence: { component: 'memory' } } as ReportedCheck,
])('a row lost in a spill belongs to memory, if $name finds it', (violated) => {
  const [money, memory] = linesOf([violated, check('ledger.total-zero')]);
  expect(money).toContain('✓ conserved');
  expect(memory).toContain(`✗ ${violated.name} violated`);
});

test("memory shows the verification's own breaches apart from the provoked ones", () => {
  const own = { ...breaches, total: 4, spilled: 3, cancelled: 1 };
  const coverage = {
    ...COVERAGE,
    breaches: { ...breaches, total: 1869 },
    verificationBreaches: own,
  };
  expect(linesOf([], { coverage }).slice(1, 4)).toEqual([
    'memory       ✓ no panic in 1,869 quota breaches;',
    '             4 by the verification (3 spilled, 1 cancelled);',
    '             1,865 provoked (767 spilled, 1,098 cancelled)',
  ]);
});
