import { expect, test } from 'vitest';
import { defineCheck, runCheck } from '../../checker/check.ts';
import { symptom } from '../../checker/evidence-parts.ts';
import { countByOutcome } from '../../checker/quota/breach-counts.ts';
import { LiveChecks } from './live-checks.ts';

type SubRule = 'quota.order.no-action' | 'quota.order.cancel-last';

test('each rule of a check is listed once, when it is first violated', () => {
  const violated: SubRule[] = [];
  const check = defineCheck('quota.order', (collector, rules: readonly SubRule[]) => {
    for (const [atUs, rule] of rules.entries()) {
      collector.report(rule, atUs, () => ({
        message: [`case ${atUs}`],
        evidence: symptom('', ''),
      }));
    }
    return rules.length;
  });
  const checker = {
    startPoll: () => true,
    settle() {},
    pinEvidence() {},
    contractSummary: () => undefined,
    breachCounts: () => countByOutcome([]),
    soFar: () => [runCheck(check, violated)],
  };
  const live = new LiveChecks(checker);
  const rules = ['no-action', 'no-action', 'cancel-last', 'cancel-last'] as const;
  for (const [second, rule] of rules.entries()) {
    violated.push(`quota.order.${rule}`);
    live.update((second + 1) * 1_000_000);
  }
  expect(live.violations).toEqual([
    { rule: 'quota.order.no-action', cause: 'case 0', atUs: 0 },
    { rule: 'quota.order.cancel-last', cause: 'case 2', atUs: 2 },
  ]);
});
