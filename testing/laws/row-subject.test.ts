import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { ResultRow } from '../../checker/rows/run-check.ts';
import { describeHarm } from '../../rules/harm-words.ts';
import type { SeedResult } from '../../runner/soak/folder/seed-result.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { rowsOfSoak } from '../../runner/soak/summary/soak-rows.ts';
import { withRowViolations } from '../../runner/store/upgrade/soak-rows.ts';
import { sampleSoakReport } from '../samples/sample-soak.ts';
import { breaksContract, resultsOf, rowsOfSeed, SEEDS } from './generated-rows.ts';

/** A red row names a seed and a harm, and such a violation must be of its subject. */
function expectOwnSubjects(rows: readonly ResultRow[], results: readonly SeedResult[]): void {
  for (const { name, lines } of rows.filter(({ verdict }) => verdict === 'invalid')) {
    const [line = ''] = lines;
    const [, seed = results[0]?.seed] = / in seed (\d+)/.exec(line) ?? [];
    const result = results.find((one) => one.seed === seed) as SeedResult;
    const named = result.violations?.filter(
      ({ harm, isExpected, rule }) =>
        harm && !isExpected && line.startsWith(describeHarm({ harm, rule })),
    );
    expect(
      named?.some((one) => breaksContract(name, result, one)),
      `${name}: ${line}`,
    ).toBe(true);
  }
}

const moneyIn = (rows: readonly ResultRow[]) => rows.find(({ name }) => name === 'money');

describe('law 3: a row turns red only for its own subject', () => {
  test('in any run, and in any soak of several cases', () => {
    const property = fc.property(SEEDS, (seeds) => {
      const results = resultsOf(seeds);
      expectOwnSubjects(rowsOfSoak(sampleSoakReport(results)), results);
      for (const result of results) expectOwnSubjects(rowsOfSeed(result), [result]);
    });
    fc.assert(property, { seed: 132, numRuns: 300 });
  });

  const violated = [{ rule: 'truth.replicas', isExpected: false }];

  test("a check that several cases share names the ledger's seed in the row of money", () => {
    const seeds = [false, true].map((isLedger) => ({ isLedger, panicked: 0, violated }));
    const money = moneyIn(rowsOfSoak(sampleSoakReport(resultsOf(seeds))));
    expect(money?.lines[0]).toContain('corrupt data, as in seed 2');
  });

  test('the summary of an earlier release tells the case by the path of the run', () => {
    const results = resultsOf([
      { isLedger: true, panicked: 0, violated: [] },
      { isLedger: false, panicked: 0, violated },
    ]).map((result) => ({ ...result, runDir: `runs/${result.seed}/bank/20261121T094631Z-2` }));
    const { rowViolations: _, ...older } = sampleSoakReport(results);
    expect(moneyIn(rowsOfSoak(withRowViolations(older) as SoakReport))?.verdict).toBe('valid');
  });

  test("a rule of a user's case named quota is no subject of the row of memory", () => {
    const own = [{ rule: 'quota.never-negative', isExpected: false }];
    const [result] = resultsOf([{ isLedger: false, panicked: 0, violated: own }]);
    const memory = rowsOfSeed(result as SeedResult).find(({ name }) => name === 'memory');
    expect(memory?.verdict).toBe('valid');
  });
});
