import { expect, test } from 'vitest';
import { acceptExpected, markCutShort } from '../runner/phases/expected-violations.ts';
import { checkRule } from './check.ts';
import type { CheckResult, HistoryChecker } from './checker.ts';
import { symptom } from './evidence-parts.ts';
import { GuardedChecker } from './guarded-checker.ts';

const FAILURE = expect.stringMatching(/^the checker itself failed: .*a slip/);

function slip(): never {
  throw new TypeError('a slip');
}

function results(): CheckResult[] {
  const wrongTotal = checkRule('ledger.total-zero', (collector) => {
    collector.add(1, { message: ['the total is 5'], evidence: symptom('0', '5') });
    return 1;
  });
  return [wrongTotal, checkRule('ledger.final-total', () => 1)];
}

function concluded(broken: Partial<HistoryChecker>): readonly CheckResult[] {
  const checker = new GuardedChecker({ observe() {}, conclude: results, ...broken }, 'mine');
  const times = { invokedAtUs: 0, completedAtUs: 1 };
  checker.observe({ index: 0, process: 0, f: 'read', outcome: 'ok', value: null, ...times });
  checker.soFar();
  return checker.conclude();
}

test.each<[string, Partial<HistoryChecker>]>([
  ['an operation', { observe: slip }],
  ['the results so far', { soFar: slip }],
  ['the conclusion', { soFar: results, conclude: slip }],
])('an exception at %s keeps a violation, and lets no check pass', (_, broken) => {
  expect(concluded(broken)).toMatchObject([
    { verdict: 'invalid', undecided: FAILURE },
    { verdict: 'unknown', cause: FAILURE },
  ]);
});

test('a violation that the unread operations could explain does not count', () => {
  const [total] = concluded({ observe: slip, needsWholeHistory: true });
  expect(total).toMatchObject({ verdict: 'unknown', cause: FAILURE });
});

test('a checker that gives no result at all is one unknown check', () => {
  expect(concluded({ conclude: slip })).toMatchObject([
    { name: 'mine.history', verdict: 'unknown', cause: FAILURE },
  ]);
});

test('an expected violation does not excuse an exception', () => {
  const checks = concluded({ observe: slip }).map((one) =>
    acceptExpected(one, ['ledger.total-zero']),
  );
  const unknown = { verdict: 'unknown', cause: FAILURE };
  expect(markCutShort(checks)).toMatchObject([unknown, unknown]);
});
