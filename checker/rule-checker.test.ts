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
  ['a string', 'one is odd', 'invalid', 'one is odd'],
  ['a cause with operations', { cause: 'odd', ops: [0] }, 'invalid', 'odd'],
  ['nothing', undefined, 'valid', /^$/],
  ['false, from a short-circuited condition', false, 'valid', /^$/],
  ['a promise', Promise.resolve(), 'unknown', /^the rule must return/],
  ['no cause', { ops: [0] }, 'unknown', /^the rule must return/],
])('a rule may return %s', (_, returned, verdict, cause) => {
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
    /^the rule failed: no inventory, at rule-checker\.test\.ts:\d+:\d+$/,
  );
});
