import { expect, test } from 'vitest';
import { ContractChecker } from '../../../checker/contract/contract-checker.ts';
import type { BaseOutcome } from '../../../checker/contract/scenario.ts';
import { withOneDegradationPerOperator } from './related-degradations.ts';

type Difference = Omit<BaseOutcome, 'outcome' | 'quotaBytes'> & { readonly plan?: string };

/** The signatures of each finding's scripts, for statements that differ from the base like this. */
function mergedFrom(...differences: Difference[]): string[][] {
  const checker = new ContractChecker();
  for (const { plan = '', ...difference } of differences) {
    const [sql, quotaBytes] = ['SELECT 1', 1024];
    const onBase = { ...difference, outcome: 'spilled', quotaBytes } as const;
    const scenario = { setup: [], settings: [], past: [], sql, quotaBytes, onBase };
    const ending = difference.escapes ? 'completed' : 'cancelled';
    checker.add({ sql, quotaBytes, scenario, ending, plan }, 0);
  }
  const merged = withOneDegradationPerOperator(checker.findings().map((one) => [one]));
  return merged.map((scripts) => scripts.map(({ signature }) => signature));
}

test('the degradations of one operator are one finding, led by the narrowest', () => {
  expect(
    mergedFrom({ operators: ['Sort', 'CTE'] }, { operators: ['Sort'], holdsMore: true }),
  ).toEqual([
    [
      'excess memory: needs a larger quota than the base in Sort',
      'wrong error: cancelled where the base spills in Sort or CTE',
    ],
  ]);
});

test('other operators, and an escape of the same one, are findings of their own', () => {
  expect(
    mergedFrom(
      { operators: ['Sort'] },
      { operators: ['CTE'] },
      { operators: ['Sort'], escapes: true },
    ),
  ).toHaveLength(3);
});

test('a statement without a measured operator joins the finding of one in its plan', () => {
  const plan = 'HashAgg_1  1.00  root\nIndexJoin_2  9.00  root';
  const ofJoin = { operators: ['IndexJoin'], holdsMore: true } as const;
  expect(mergedFrom({ operators: ['HashAgg'], plan }, ofJoin)).toHaveLength(1);
  expect(mergedFrom({ operators: ['HashAgg'], plan, holdsMore: true }, ofJoin)).toHaveLength(2);
});
