import { expect, test } from 'vitest';
import type { Op } from './history.ts';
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
  ['a sentence', 'one is odd', 'invalid', 'one is odd'],
  ['a sentence with operations', { cause: 'odd', ops: [0] }, 'invalid', 'odd'],
  ['nothing', undefined, 'valid', ''],
  ['false, as a condition that does not hold', false, 'valid', ''],
  ['a promise', Promise.resolve(), 'unknown', /^the rule must return/],
  ['no cause', { ops: [0] }, 'unknown', /^the rule must return/],
])('a rule may return %s', (_, returned, verdict, cause) => {
  const judge = new RuleChecker('mine', { rule: (() => returned) as Rule });
  judge.observe(READ);
  const [result] = judge.conclude();
  expect(result).toMatchObject({ name: 'mine.rule', verdict });
  expect(result?.cause).toMatch(cause);
});

test('a rule that fails names its place', () => {
  const rule: Rule = () => {
    throw new Error('no inventory');
  };
  const judge = new RuleChecker('mine', { rule });
  judge.observe(READ);
  const [result] = judge.conclude();
  expect(result?.verdict).toBe('unknown');
  expect(result?.cause).toMatch(
    /^the rule failed: no inventory, at rule-checker\.test\.ts:\d+:\d+$/,
  );
});
