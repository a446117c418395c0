import { expect, test } from 'vitest';
import { describeHarm } from '../../rules/harm-words.ts';
import type { Violation } from '../../rules/violation.ts';
import { harmsOf } from './rank.ts';

test.each([
  ['quota.clean-cancel', 'wrong error', 'a wrong error'],
  ['quota.enforced', 'excess memory', 'excess memory'],
  ['servers.no-alarm', 'wrong error', 'a wrong error'],
  ['servers.no-alarm', 'data race', 'a data race'],
] as const)('a finding of %s, %s, is "%s", also in a summary', (rule, kind, name) => {
  const harm = 'broken rule';
  const facts = { signature: rule, check: rule, cause: '', component: 'memory' } as const;
  const violation = { ...facts, rule, harm, finding: { kind, symptom: '' } } satisfies Violation;
  const summaries = harmsOf([[violation]]);
  expect([violation, ...summaries].map((one) => describeHarm(one))).toEqual([name, name]);
});
