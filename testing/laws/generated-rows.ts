/** Generated results of seeds, and the rows that a run and a soak show for them. */
import fc from 'fast-check';
import { ALL_RULES } from '../../checker/rows/catalogue.ts';
import type { ResultRow } from '../../checker/rows/run-check.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import { withVerdictCounts } from '../../reports/summary/result-counters.ts';
import { rowsOfRun } from '../../reports/summary/run-rows.ts';
import type { Violation } from '../../rules/violation.ts';
import type { SeedResult } from '../../runner/soak/folder/seed-result.ts';
import { sampleResult } from '../samples/sample-soak.ts';
import { sampleViolation } from '../samples/sample-violation.ts';

export interface GeneratedSeed {
  readonly isLedger: boolean;
  /** Quota breaches that ended in the known panic. */
  readonly panicked: number;
  readonly violated: readonly { readonly rule: string; readonly isExpected: boolean }[];
}

/** Few rules, so that the seeds of a soak often share one. */
const FREQUENT = ['truth.replicas', 'ledger.acked-present', 'quota.no-leak', 'progress.recovery'];

const RULE = fc.oneof(fc.constantFrom(...FREQUENT), fc.constantFrom(...Object.keys(ALL_RULES)));

const SEED: fc.Arbitrary<GeneratedSeed> = fc
  .record({
    isLedger: fc.boolean(),
    panicked: fc.nat(2),
    violated: fc.array(fc.record({ rule: RULE, isExpected: fc.boolean() }), { maxLength: 2 }),
  })
  .map((seed) => ({
    ...seed,
    violated: seed.violated.filter(({ rule }) => seed.isLedger || !rule.startsWith('ledger.')),
  }));

export const SEEDS = fc.array(SEED, { minLength: 1, maxLength: 4 });

export function resultsOf(seeds: readonly GeneratedSeed[]): SeedResult[] {
  return seeds.map(({ isLedger, panicked, violated }, at) => {
    const violations = violated.map(({ rule, isExpected }) =>
      sampleViolation(rule, isExpected ? { isExpected } : {}),
    );
    const counters = {
      ...(isLedger
        ? { money: { transfers: 50, verifications: 3, otherOperations: 0 } }
        : { workload: { operations: 50 } }),
      memory: { breaches: { total: 5, spilled: 3, cancelled: 0, panicked, duringFaults: 0 } },
      recovery: { recovered: 2, collapsed: 0, notChecked: 0 },
    };
    return sampleResult(String(at + 1), {
      outcome: violations.every(({ isExpected }) => isExpected) ? 'valid' : 'invalid',
      violations,
      counters: withVerdictCounts(counters, []),
    });
  });
}

export function rowsOfSeed({ violations, counters }: SeedResult): ResultRow[] {
  const summary = { hash: '1', checks: [], violations, counters } as unknown as RunSummary;
  return rowsOfRun({ summary, checks: [] });
}

/** The contract of each row as the manual states it, independently of the rules' declarations. */
export function breaksContract(row: string, { counters }: SeedResult, one: Violation): boolean {
  const { rule, harm, component } = one;
  const isOfMemory = component === 'memory' || rule === 'generated-sql.quota';
  if (row === 'memory') return isOfMemory;
  if (row === 'recovery') return ['progress.recovery', 'progress.after-heal'].includes(rule);
  if (row !== 'money' || !(row in (counters ?? {}))) return false;
  return harm === 'lost data' || harm === 'corrupt data' || rule === 'ledger.total-zero';
}
