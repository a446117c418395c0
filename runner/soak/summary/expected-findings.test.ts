import { expect, test } from 'vitest';
import type { BriefFinding } from '../../../checker/contract/finding.ts';
import { sampleResult, sampleSoakReport } from '../../../testing/samples/sample-soak.ts';
import { expectedOfRun, expectedRows } from './expected-findings.ts';

const HANG: BriefFinding = {
  signature: 'hang: Sort',
  name: 'hang-sort',
  rule: 'quota.ends',
  count: 2,
  firstAtUs: 0,
  isExpected: false,
};
const KNOWN = { ...HANG, knownDefect: { description: 'It hangs.' } };

function rowsOf(findings: readonly BriefFinding[], ...violated: string[]): string {
  const checks = violated.map((name) => ({ name, verdict: 'invalid', cause: '' }) as const);
  const expected = findings
    .filter(({ isExpected }) => isExpected)
    .map(({ signature }) => ({ signature, cause: '' }));
  const passed = { name: 'quota.ends', verdict: 'valid', cause: '', expected } as const;
  const seed = sampleResult('1', {
    outcome: checks.length > 0 ? 'invalid' : 'valid',
    ...expectedOfRun({ findings, checks: [...checks, passed] }),
  });
  return expectedRows(sampleSoakReport([seed]))
    .flatMap(({ name, lines }) => [name, ...lines])
    .join();
}

test('a valid soak shows its expected findings', () => {
  expect(rowsOf([{ ...KNOWN, isExpected: true }])).toBe('expected,hang: Sort (1 seed)');
});

test('the entry for known defects is printed only if nothing else has failed', () => {
  expect(rowsOf([KNOWN], 'quota.ends')).toContain('expected-findings: [known-tidb-defects]');
  expect(rowsOf([KNOWN, HANG], 'quota.ends')).toBe('');
  expect(rowsOf([KNOWN], 'quota.ends', 'ledger.conservation')).toBe('');
});
