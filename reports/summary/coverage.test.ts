import { expect, test } from 'vitest';
import { describeCoverage } from './coverage.ts';

const NO_BREACH = { total: 0, spilled: 0, cancelled: 0, panicked: 0, duringFaults: 0 };
const LEDGER = {
  money: { transfers: 12_832, verifications: 203, otherOperations: 0 },
  faults: { effective: 31 },
  memory: { breaches: { ...NO_BREACH, total: 41, spilled: 28, cancelled: 13 } },
};

test('a valid result states its evidence', () => {
  expect(describeCoverage(LEDGER)).toBe(
    'money conserved in 12,832 transfers; faults: 31 injected; ' +
      '41 statements exceeded their quota: 28 spilled to disk, and 13 were cancelled',
  );
  expect(describeCoverage({ workload: { operations: 90 }, memory: { breaches: NO_BREACH } })).toBe(
    '90 successful operations; faults: none',
  );
});

test('money is not called conserved without a total, or after an accepted loss', () => {
  const money = { ...LEDGER.money, verifications: 0 };
  expect(describeCoverage({ ...LEDGER, money })).not.toContain('conserved');
  expect(describeCoverage(LEDGER, false)).not.toContain('conserved');
});
