import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { MemoryCounters } from '../../checker/rows/memory.ts';
import type { ResultRow } from '../../checker/rows/run-check.ts';
import { renderSoakText } from '../../commands/soak/soak-text.ts';
import { checkGroups } from '../../reports/summary/check-groups.ts';
import type { SeedResult } from '../../runner/soak/folder/seed-result.ts';
import { rowsOfSoak } from '../../runner/soak/summary/soak-rows.ts';
import { sampleSoakReport } from '../samples/sample-soak.ts';
import { breaksContract, resultsOf, rowsOfSeed, SEEDS } from './generated-rows.ts';

const RUNS = { seed: 132, numRuns: 300 };
const MET = '✓ valid: had the known panic of issue 32624, which is accepted';

function hasPanicked({ counters }: SeedResult): boolean {
  return (counters as { memory: MemoryCounters }).memory.breaches.panicked !== 0;
}

function expectTicks(rows: readonly ResultRow[], results: readonly SeedResult[]): void {
  for (const { name, verdict } of rows) {
    if (!['money', 'memory', 'recovery'].includes(name)) continue;
    const isBroken = results.some(
      (result) =>
        (name === 'memory' && hasPanicked(result)) ||
        result.violations?.some((one) => breaksContract(name, result, one)),
    );
    expect(verdict === 'valid', `the tick of ${name}`).toBe(!isBroken);
  }
}

function firstLineOf(results: readonly SeedResult[]): string {
  return renderSoakText(sampleSoakReport(results), { colour: false }).split('\n')[0] as string;
}

describe('law 6: a tick means that the contract held', () => {
  test('a row has a tick only without a panic or violation, expected or not', () => {
    const property = fc.property(SEEDS, (seeds) => {
      const results = resultsOf(seeds);
      expectTicks(rowsOfSoak(sampleSoakReport(results)), results);
      for (const result of results) expectTicks(rowsOfSeed(result), [result]);
    });
    fc.assert(property, RUNS);
  });

  test('the first line names the known panic only if the soak has passed with it', () => {
    const property = fc.property(SEEDS, (seeds) => {
      const clean = resultsOf(seeds.map((seed) => ({ ...seed, violated: [] })));
      expect(firstLineOf(clean) === MET).toBe(clean.some(hasPanicked));
      const line = firstLineOf(resultsOf(seeds));
      if (line.startsWith('✗')) expect(line).toMatch(/^[^:]*: [a-z0-9 ;,']* in seed \d/);
      if (line.startsWith('✗')) expect(line).not.toContain('32624');
    });
    fc.assert(property, RUNS);
  });

  test('an accepted panic of another defect is not called issue 32624', () => {
    const violated = [{ rule: 'quota.no-panic', isExpected: true }];
    expect(firstLineOf(resultsOf([{ isLedger: true, panicked: 1, violated }]))).not.toContain(
      '32624',
    );
  });

  test('the table of checks does not pass quota.no-panic beside the known panic', () => {
    const check = { name: 'quota.no-panic', cause: '', ops: [], examined: 3, skipped: 2 };
    expect(checkGroups([{ ...check, verdict: 'valid' }])[0]?.rows[0]?.result).toBe('expected');
  });
});
