import { expect, test } from 'vitest';
import { type CheckCollector, defineCheck, runCheck } from '../../checker/check.ts';
import type { CheckResult } from '../../checker/checker.ts';
import { symptom } from '../../checker/evidence-parts.ts';
import { WorkloadChecker } from '../../checker/workload/workload-checker.ts';
import { entryOf, isEntry } from '../signatures/entry.ts';
import { identify } from '../signatures/signature.ts';
import { acceptExpected, markCutShort } from './expected-violations.ts';

function errors(
  variants: readonly string[],
  more?: (collector: CheckCollector) => void,
): CheckResult {
  const check = defineCheck('errors.explained', (collector) => {
    for (const [atUs, variant] of variants.entries())
      collector.add(atUs, () => ({ message: [variant], variant, evidence: symptom('', variant) }));
    more?.(collector);
    return variants.length;
  });
  return runCheck(check, undefined);
}

const LIST = ['errors.explained: 9005'];

test('another violation of the same rule takes the place of an expected one', () => {
  expect(acceptExpected(errors(['9005', '9005']), LIST).verdict).toBe('valid');
  expect(acceptExpected(errors(['9005', '9005', '1105']), LIST)).toMatchObject({
    verdict: 'invalid',
    atUs: 2,
    evidence: { observed: '1105' },
    expected: [{ signature: LIST[0] }],
  });
});

test('a rule alone does not accept its variants', () => {
  expect(acceptExpected(errors(['9005']), ['errors.explained']).verdict).toBe('invalid');
});

test('an expected violation does not hide that its checker failed', () => {
  const accepted = acceptExpected(
    errors(['9005'], () => expect.unreachable()),
    LIST,
  );
  expect(accepted.verdict).toBe('unknown');
  expect(markCutShort([accepted])).toEqual([accepted]);
});

test('an expected anomaly does not hide a lesser one', () => {
  const checker = new WorkloadChecker('lists', 'list-append', 'repeatable-read');
  const op = { process: 0, f: 'txn', outcome: 'ok', invokedAtUs: 0, completedAtUs: 1 } as const;
  checker.observe({ ...op, index: 0, outcome: 'fail', value: [['append', 1, 1]] });
  checker.observe({ ...op, index: 1, process: 1, value: [['r', 1, [1]]] });
  checker.observe({
    ...op,
    index: 2,
    process: 2,
    value: [
      ['append', 2, 1],
      ['r', 2, []],
    ],
  });
  const first = checker.conclude()[0] as CheckResult;
  const second = acceptExpected(first, [entryOf(identify(first))]);
  expect([first.variant, second.variant].sort()).toEqual(['G1a', 'internal']);
});

test("an entry keeps a user's words, without numbers, commas and control characters", () => {
  const entry = entryOf(identify(errors(['票 sold 12 times,\n\u001b<b>'])));
  expect(entry).toBe('errors.explained: 票 sold N times <b>');
  expect(acceptExpected(errors(['票 sold 3 times, <b>']), [entry]).verdict).toBe('valid');
  expect(acceptExpected(errors(['座 sold 3 times, <b>']), [entry]).verdict).toBe('invalid');
});

test.each(['ledger.totl-zero', 'bank.balances', 'cluster.invariants', 'run.complete'])(
  '%s could accept nothing, and is refused',
  (text) => expect(isEntry(text)).toBe(false),
);
