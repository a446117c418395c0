import { expect, test } from 'vitest';
import type { RuleId } from './catalogue/index.ts';
import { Collector } from './collector.ts';
import { NO_TIME } from './violation.ts';

test('a collector keeps the earliest violation of each rule, and describes no later one', () => {
  const collector = new Collector();
  const described: number[] = [];
  const report = (rule: RuleId, atUs: number) =>
    collector.report(rule, atUs, () => {
      described.push(atUs);
      return { message: [], evidence: { kind: 'cause', expected: '', observed: '' } };
    });
  report('raft.lease', NO_TIME);
  for (const atUs of [9, 7, 7, 8]) report('state.pd.view', atUs);
  expect(described).toEqual([NO_TIME, 9, 7]);
  expect(collector.timesViolated('state.pd.view')).toBe(4);
  expect(collector.violations).toMatchObject([
    { rule: 'state.pd.view', atUs: 7, evidence: { component: 'pd', subRule: 'state.pd.view' } },
    { rule: 'raft.lease', evidence: { component: 'raft' } },
  ]);
});
