import { expect, test } from 'vitest';
import { describeCoverage } from './coverage.ts';

const NO_BREACH = { total: 0, spilled: 0, cancelled: 0, panicked: 0, duringFaults: 0 };
const LEDGER = { transfers: 12_832, operations: 0, faults: 31, verifications: 203 };

test.each([
  [
    { ...LEDGER, breaches: { ...NO_BREACH, total: 41, spilled: 28, cancelled: 13 } },
    '12,832 transfers under 31 faults; money conserved in 203 verifications; ' +
      '41 quota breaches: 28 spilled, 13 cancelled, no panic',
  ],
  [
    { ...LEDGER, operations: 7, faults: 1, breaches: NO_BREACH },
    '12,832 transfers and 7 other operations under 1 fault; ' +
      'money conserved in 203 verifications; no quota breach',
  ],
  [
    { ...LEDGER, breaches: { ...NO_BREACH, total: 9, cancelled: 9, cancelledAfterSpill: 7 } },
    '12,832 transfers under 31 faults; money conserved in 203 verifications; ' +
      '9 quota breaches: 7 spilled and were then cancelled, 2 cancelled without a spill, no panic',
  ],
  [
    { transfers: 0, operations: 90, faults: 0, verifications: 0, breaches: NO_BREACH },
    '90 operations without faults',
  ],
])('a valid result states its evidence: %#', (coverage, sentence) => {
  expect(describeCoverage(coverage)).toBe(sentence);
});

const MIXED = { ...NO_BREACH, total: 50, spilled: 20, cancelled: 21, interrupted: 6 };

test.each([
  [{ total: 0 }, 'none from the verification'],
  [
    { total: 9, spilled: 5, cancelled: 4 },
    '9 from the verification (5 spilled, 4 cancelled), 41 from other statements',
  ],
  [MIXED, 'all from the verification'],
])("the verification's own breaches are told from the others: %#", (own, causes) => {
  const verificationBreaches = { ...NO_BREACH, ...own };
  expect(
    describeCoverage({ ...LEDGER, unknownCommits: 3, breaches: MIXED, verificationBreaches }),
  ).toBe(
    '12,832 transfers under 31 faults; 3 commits with an unknown outcome; ' +
      'money conserved in 203 verifications; 50 quota breaches: 20 spilled, 21 cancelled, ' +
      `3 completed in memory, 6 ended by a fault or KILL, no panic; ${causes}`,
  );
});

test('a result says so if its faults left no commit with an unknown outcome', () => {
  const text = describeCoverage({ ...LEDGER, unknownCommits: 0, breaches: NO_BREACH });
  expect(text).toContain('no commit with an unknown outcome');
});
