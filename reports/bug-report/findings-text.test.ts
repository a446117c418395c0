import { expect, test } from 'vitest';
import type { BriefFinding } from '../../checker/contract/finding.ts';
import { findingsHeading } from './findings-text.ts';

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
