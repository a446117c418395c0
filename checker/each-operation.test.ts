import { expect, test } from 'vitest';
import { runCheck } from './check.ts';
import type { Op } from './history.ts';
import { EACH_OPERATION_CHECK } from './user-defined/rule-checker.ts';

/** A sequence of operations with these outcomes. */
function history(f: string, outcomes: readonly Op['outcome'][]): Op[] {
  const at = { process: 0, value: null, invokedAtUs: 0, completedAtUs: 0 };
  return outcomes.map((outcome, index) => ({ ...at, index, f, outcome, error: '1054 no m' }));
}

const TEN_FAILURES = Array.from({ length: 10 }, () => 'fail' as const);

test('a kind of operation that never succeeds is named, with its latest error', () => {
  const result = runCheck(EACH_OPERATION_CHECK, [
    ...history('add', ['ok']),
    ...history('take', TEN_FAILURES),
  ]);
  expect(result).toMatchObject({
    verdict: 'unknown',
    cause: 'no "take" succeeded in 10 attempts; the most frequent error was: 1054 no m',
  });
});

test.each([
  ['succeeded once', [...TEN_FAILURES, 'ok']],
  ['was attempted only twice', ['fail', 'info']],
] as const)('an operation that %s passes', (_, outcomes) => {
  expect(runCheck(EACH_OPERATION_CHECK, history('take', outcomes)).verdict).toBe('valid');
});
