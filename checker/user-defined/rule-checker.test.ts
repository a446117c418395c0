import { ok } from 'node:assert';
import { expect, test } from 'vitest';
import type { Op } from '../history.ts';
import type { Rule } from './rule.ts';
import { RuleChecker } from './rule-checker.ts';

const READ: Op = {
  index: 0,
  process: 0,
  f: 'read',
  outcome: 'ok',
  value: 1,
  invokedAtUs: 0,
  completedAtUs: 1,
};

test.each([
  ['a string', 'one is odd', 'invalid', 'one is odd'],
  ['a cause with operations', { cause: 'odd', ops: [0] }, 'invalid', 'odd'],
  ['nothing', undefined, 'valid', /^$/],
  ['false', false, 'unknown', /^the rule must return .* but returned false; write: /],
  ['true', true, 'unknown', /but returned true/],
  ['operations instead of their indices', { cause: 'odd', ops: [READ] }, 'invalid', 'odd'],
  ['an unknown harm', { cause: 'odd', harm: 'bad' }, 'unknown', /not one of 'lost data', /],
  ['a promise', Promise.resolve(), 'unknown', /^the rule must return/],
  ['no cause', { ops: [0] }, 'unknown', /^the rule must return/],
])('the verdict of a rule that returns %s', (_, returned, verdict, cause) => {
  const checker = new RuleChecker('mine', { rule: (() => returned) as Rule });
  checker.observe(READ);
  const [result] = checker.conclude();
  expect(result).toMatchObject({ name: 'mine.rule', verdict });
  expect(result?.cause).toMatch(cause);
});

test('a rule that throws is reported with the source location', () => {
  const rule: Rule = () => {
    throw new Error('no inventory');
  };
  const checker = new RuleChecker('mine', { rule });
  checker.observe(READ);
  const [result] = checker.conclude();
  expect(result?.verdict).toBe('unknown');
  expect(result?.cause).toMatch(
    /^the checker itself failed: your rule threw an exception: no inventory, at rule-checker\.test\.ts:\d+:\d+$/,
  );
});

test.each<[string, Rule]>([
  ['node:assert', (history) => void ok(history.length < 6, 'too long')],
  ['expect', (history) => void expect(history.length < 6).toBe(true)],
])('a failure of %s is a violation, at the operation with which it appears', (_, rule) => {
  const checker = new RuleChecker('mine', { rule });
  for (let index = 0; index < 20; index++)
    checker.observe({ ...READ, index, completedAtUs: index });
  expect(checker.conclude()[0]).toMatchObject({ verdict: 'invalid', ops: [5], atUs: 5 });
});
