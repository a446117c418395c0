import { expect, test } from 'vitest';
import { comparisonOf } from '../../../reports/wording/base-answer.ts';
import type { Violation } from '../../../rules/violation.ts';
import { withNights } from '../../../testing/laws/generated-nights.ts';
import { sampleResult } from '../../../testing/samples/sample-soak.ts';
import type { SeedResult } from '../folder/seed-result.ts';
import { rowsOfSoak } from './soak-rows.ts';

const BUILDS = { build: { path: 'new' }, base: { path: 'old', version: 'v8.5.3' } };
const RATE = { failed: 1, of: 1 };

function inheritedLeak(symptom: string): Violation {
  return {
    rule: 'quota.no-leak.files',
    variant: `leak-${symptom}`,
    finding: { kind: 'leak', symptom },
    signature: `leak: ${symptom}`,
    check: 'quota.no-leak',
    component: 'server',
    cause: '',
    harm: 'leak',
    isExpected: true,
    label: {
      name: 'inherited',
      fails: false,
      repeatedBy: 'script',
      build: RATE,
      base: RATE,
      reason: '',
    },
  };
}

function nightWith(...symptoms: string[]): SeedResult[] {
  const violations = symptoms.map(inheritedLeak);
  return [sampleResult('1', { violations, base: comparisonOf(BUILDS, [], false) })];
}

test('an inherited finding that no earlier night had is shown as new, and fails nothing', () => {
  withNights((nights) => {
    const first = nights.addResults(1, nightWith('files'));
    expect(first.base?.answer).toBe('no regression against v8.5.3; 1 finding is inherited');
    const second = nights.addResults(2, nightWith('files', 'workers'));
    expect(second.verdict).toBe('valid');
    expect(second.base?.answer).toMatch(/2 findings are inherited, 1 new$/);
    expect(rowsOfSoak(second)).toContainEqual({ name: 'new in base', lines: ['leak: workers'] });
    expect(nights.addResults(3, nightWith('workers')).base?.newInherited).toBeUndefined();
  });
});
