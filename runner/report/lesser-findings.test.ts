import { expect, test } from 'vitest';
import { compose } from '../../checker/checker.ts';
import { withoutLesserFindings } from './lesser-findings.ts';

const PANIC = { rule: 'quota.no-panic', isExpected: false } as const;
const WRONG_ERROR = { rule: 'quota.clean-cancel', isExpected: false } as const;
const KNOWN = { ...WRONG_ERROR, knownDefect: { description: 'a wrong code' } };

test.each([
  ['a later panic', [PANIC, WRONG_ERROR], ['quota.no-panic']],
  ['a later loss of money', [KNOWN], ['ledger.total-zero']],
  ['nothing else', [KNOWN], []],
])('after a wrong error and %s, the worst leads', (_, findings, later) => {
  const names = [WRONG_ERROR.rule, ...later];
  const checks = names.map(
    (name, atUs) => ({ name, verdict: 'invalid', cause: '', atUs }) as const,
  );
  expect(compose(withoutLesserFindings(checks, findings)).check).toBe(names.at(-1));
});
