import { expect, test } from 'vitest';
import type { BriefFinding } from '../../checker/contract/finding.ts';
import type { Label } from '../../rules/label.ts';
import { findingsHeading, findingsLines } from './findings-text.ts';

const NEW = { isExpected: false } as BriefFinding;
const KNOWN = { ...NEW, knownDefect: { description: 'A sort hangs.' } };
const EXPECTED = { ...NEW, isExpected: true };
const ACCEPTED = { ...KNOWN, isExpected: true };

test.each([
  ['3 findings: 1 new, 2 expected (all known in TiDB)', [NEW, ACCEPTED, ACCEPTED]],
  ['3 findings: 2 new (1 of them known in TiDB), 1 expected', [NEW, KNOWN, EXPECTED]],
  ['2 findings: 1 new, 1 expected, worst first', [NEW, EXPECTED]],
  ['2 findings, 1 known in TiDB, the others first', [NEW, KNOWN]],
])('the heading "%s" counts each finding once', (heading, findings) => {
  expect(findingsHeading(findings)).toBe(heading);
});

function labelled(signature: string, label: Partial<Label>, rest?: object): BriefFinding {
  const rates = { build: { failed: 5, of: 5 }, base: { failed: 0, of: 16 } };
  const whole = { ...rates, reason: 'its rates', ...label };
  return { signature, count: 1, isExpected: !label.fails, label: whole, ...rest } as BriefFinding;
}

const COMPARED = [
  labelled('hang: in Sort', { name: 'regression', fails: true, changedLine: 'pkg/a/sort.go:7' }),
  labelled('dead server: a.B', { name: 'unconfirmed', fails: true, build: { failed: 0, of: 30 } }),
  ...Array.from({ length: 20 }, () => labelled('leak: in TopN', { name: 'inherited' }, ACCEPTED)),
  labelled('leak: in CTE', { name: 'unconfirmed', isCutShort: true }),
];

test('with a base, each finding that fails has a line, and all the others share one', () => {
  expect(findingsLines(COMPARED)).toEqual([
    'on build  on base   finding that fails the run',
    '5 of 5    0 of 16   hang: in Sort (sort.go:7)',
    '0 of 30   0 of 16   dead server: a.B (unconfirmed)',
    '21 other findings pass: 20 known in TiDB, 1 left for replay to decide',
  ]);
});

test('a changed line that does not fit stays in the column of its finding', () => {
  const label = {
    name: 'regression',
    fails: true,
    changedLine: 'hash_join_spill_helper.go:136',
  } as const;
  expect(findingsLines([labelled('leak: temporary files in HashJoin', label)]).slice(1)).toEqual([
    '5 of 5    0 of 16   leak: temporary files in HashJoin',
    '                    (hash_join_spill_helper.go:136)',
  ]);
});

test('with --verbose, every finding has a line with its label', () => {
  const lines = findingsLines(COMPARED, true);
  expect(lines).toHaveLength(1 + COMPARED.length);
  expect(lines.at(-1)).toContain('leak: in CTE (unconfirmed: its rates)');
});
