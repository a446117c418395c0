import { expect, test } from 'vitest';
import { RULES } from './catalogue/index.ts';
import { describeHarm } from './harm-words.ts';

const GENERAL = describeHarm({ harm: 'broken rule', rule: 'unlisted' });

test('a rule of the quota that a real server can break is named by its symptom', () => {
  const unnamed = Object.entries(RULES).filter(
    ([rule, { harm }]) => rule.startsWith('quota.') && describeHarm({ harm, rule }) === GENERAL,
  );
  // These audits see inside a simulated node, and an incomplete sweep is only unknown.
  const isUnseen = (rule: string): boolean => /^quota\.(audit(?!\.tree)|sweep)/.test(rule);
  expect(unnamed.map(([rule]) => rule).filter((rule) => !isUnseen(rule))).toEqual([]);
});
