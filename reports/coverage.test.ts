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
