import { CounterSum } from '../../../checker/counters.ts';
import type { Coverage } from '../../../reports/model/coverage.ts';
import { countersOf, type ResultCounters } from '../../../reports/model/result-counters.ts';
import type { RunSummary } from '../../../reports/model/run-summary.ts';
import { splitList } from '../../settings/settings.ts';
import { coverageOf } from '../../store/json-fields.ts';
import type { SeedResult } from '../folder/seed-result.ts';

/** Totals of the seeds that recorded their coverage. */
export interface SoakCoverage extends Pick<Coverage, 'downtime' | 'recovery'> {
  /** Seeds that recorded their coverage; `notExercised` is based on these. */
  readonly seeds: number;
  /** Those of them that passed; `totals` is based on these. */
  readonly passedSeeds: number;
  readonly totals: Coverage;
  /** Checks that ran in some seed, but examined no case in any. */
  readonly notExercised: readonly string[];
  /** Ledger seeds of any outcome, and those whose verification exceeded its quota. */
  readonly ledger?: { readonly seeds: number; readonly outgrewQuota: number };
}

/** The coverage fields of a seed's result; none if its run recorded none. */
export function coverageOfRun({
  counters,
  checks,
}: RunSummary): Pick<SeedResult, 'counters' | 'coverage' | 'exercised' | 'notExercised'> {
  if (counters.rows === undefined) return {};
  const names = (wanted: boolean): string =>
    checks
      .filter(({ verdict, examined = 0 }) => (verdict === 'invalid' || examined > 0) === wanted)
      .map(({ name }) => name)
      .join(',');
  const coverage = coverageOf(counters);
  return { counters, coverage, exercised: names(true), notExercised: names(false) };
}

/** Adds up the counters of seeds, and the checks that they have exercised. */
export class CoverageTotals {
  readonly exercised = new Set<string>();
  private readonly notExercised = new Set<string>();
  private readonly all = new CounterSum<ResultCounters>();
  private readonly passed = new CounterSum<ResultCounters>();
  private readonly ledger = { seeds: 0, outgrewQuota: 0 };

  add({ counters, outcome, exercised = '', notExercised = '' }: SeedResult): void {
    if (counters === undefined) return;
    this.all.add(counters);
    if (outcome === 'valid') this.passed.add(counters);
    for (const name of splitList(exercised)) this.exercised.add(name);
    for (const name of splitList(notExercised)) this.notExercised.add(name);
    const breaches = countersOf({ counters }).memory?.verification;
    if (breaches === undefined) return;
    this.ledger.seeds++;
    if (breaches.total > 0) this.ledger.outgrewQuota++;
  }

  /** Empty if no seed recorded its counters. */
  fields(): { readonly counters?: ResultCounters; readonly coverage?: SoakCoverage } {
    const { all, passed, ledger } = this;
    if (all.parts === 0) return {};
    const counters = all.total;
    const { downtime: _, recovery: __, ...totals } = coverageOf(passed.total);
    // These include the seeds that failed, because they may have had the longest downtime.
    const { downtime, recovery } = coverageOf(counters);
    const coverage = {
      seeds: all.parts,
      passedSeeds: passed.parts,
      totals,
      notExercised: [...this.notExercised].filter((name) => !this.exercised.has(name)).sort(),
      ...(downtime && { downtime }),
      ...(recovery && { recovery }),
      ...(ledger.seeds > 0 && { ledger: { ...ledger } }),
    };
    return { counters, coverage };
  }
}
