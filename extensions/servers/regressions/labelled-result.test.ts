import { expect, test } from 'vitest';
import { ContractChecker } from '../../../checker/contract/contract-checker.ts';
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { labelOfScript } from './evidence.ts';
import { entriesOfPassingOnly } from './labelled-result.ts';

function leakIn(operator: string, failedOnBase: number, ...alsoSeenAs: string[]): ContractFinding {
  const checker = new ContractChecker();
  const record = { sql: 'SELECT 1', quotaBytes: 1, operators: [operator], leakedFiles: 1 };
  checker.add({ ...record, ending: 'spilled' }, 0);
  const rates = { build: { failed: 5, of: 5 }, base: { failed: failedOnBase, of: 20 } };
  const [finding] = checker.findings() as [ContractFinding];
  return { ...finding, alsoSeenAs, label: labelOfScript(rates, 1) };
}

test('the signatures of an inherited finding are offered only if a regression has them too', () => {
  const unneeded = entriesOfPassingOnly([
    leakIn('MergeJoin', 20, 'leak: its own', 'leak: shared'),
    leakIn('CTE', 0, 'leak: shared'),
  ]);
  expect(unneeded).toEqual(expect.arrayContaining(['leak: its own']));
  expect(unneeded).not.toContain('leak: shared');
  expect(unneeded).not.toContain('leak: temporary files in CTE');
});
