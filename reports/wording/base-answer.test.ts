import { expect, test } from 'vitest';
import type { Label } from '../../rules/label.ts';
import type { Violation } from '../../rules/violation.ts';
import { sampleViolation } from '../../testing/samples/sample-violation.ts';
import { baseRows, comparisonOf } from './base-answer.ts';

const BUILDS = { build: { path: 'bin/build' }, base: { path: 'bin/base' } };

function leakIn(operator: string, name: Label['name']): Violation {
  const rate = { failed: 1, of: 1 };
  const fails = name === 'regression';
  return sampleViolation(`quota.no-leak: leak-goroutines-in-${operator.toLowerCase()}`, {
    findingSignature: `leak: goroutines in ${operator}`,
    label: { name, fails, repeatedBy: 'script', build: rate, base: rate, reason: 'its rates' },
    seed: '1',
    runDir: 'runs/1',
  });
}

test('a soak lists the findings that fail it, and the others only as details', () => {
  const findings = [
    leakIn('Sort', 'regression'),
    leakIn('TopN', 'inherited'),
    leakIn('HashAgg', 'unconfirmed'),
  ];
  const labels = findings.map(({ label }) => label);
  const [row] = baseRows(comparisonOf(BUILDS, labels, false), findings, 'soak');
  expect(row?.foldedAs).toBe('1 failure');
  expect(row?.lines.slice(1)).toEqual([
    'leak: goroutines in Sort in seed 1 (regression: its rates)',
    'bug report: soak/runs/1/findings/leak-goroutines-in-sort/issue.md',
  ]);
  expect(row?.details).toEqual([
    'leak: goroutines in TopN in seed 1 (inherited: its rates)',
    'leak: goroutines in HashAgg in seed 1 (unconfirmed: its rates)',
    'bug reports: soak/runs/1/findings',
  ]);
});
