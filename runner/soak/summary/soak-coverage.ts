import { addCounters } from '../../../checker/counters.ts';
import type { Coverage } from '../../../reports/model/coverage.ts';
import type { ResultCounters } from '../../../reports/model/result-counters.ts';
import type { RunSummary } from '../../../reports/model/run-summary.ts';
import { coverageOf } from '../../store/json-fields.ts';
import type { SeedResult } from '../folder/results-log.ts';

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
  coverage,
  checks,
}: RunSummary): Pick<SeedResult, 'counters' | 'coverage' | 'exercised' | 'notExercised'> {
  if (counters === undefined || coverage === undefined) return {};
  const names = (wanted: boolean): string =>
    checks
      .filter(({ verdict, examined = 0 }) => (verdict === 'invalid' || examined > 0) === wanted)
      .map(({ name }) => name)
      .join(',');
  return { counters, coverage, exercised: names(true), notExercised: names(false) };
}

/** Undefined if no seed recorded its coverage. */
export function coverageOfSoak(results: readonly SeedResult[]): SoakCoverage | undefined {
  const recorded = results.filter(({ counters }) => counters !== undefined);
  if (recorded.length === 0) return undefined;
  const passed = recorded.filter(({ outcome }) => outcome === 'valid');
  const exercised = namesIn(recorded, 'exercised');
  const ledgers = recorded.flatMap(({ coverage }) => coverage?.verificationBreaches ?? []);
  const outgrewQuota = ledgers.filter(({ total }) => total > 0).length;
  const { downtime: _, recovery: __, ...totals } = summed(passed);
  // These include the seeds that failed, because they may have had the longest downtime.
  const { downtime, recovery } = summed(recorded);
  return {
    seeds: recorded.length,
    passedSeeds: passed.length,
    totals,
    notExercised: [...namesIn(recorded, 'notExercised')]
      .filter((name) => !exercised.has(name))
      .sort(),
    ...(downtime && { downtime }),
    ...(recovery && { recovery }),
    ...(ledgers.length > 0 && { ledger: { seeds: ledgers.length, outgrewQuota } }),
  };
}

function summed(results: readonly SeedResult[]): Coverage {
  const counters = addCounters(results.map(({ counters: own = {} }) => own));
  return coverageOf(counters as ResultCounters);
}

function namesIn(results: readonly SeedResult[], field: 'exercised' | 'notExercised'): Set<string> {
  const lists = new Set(results.map((result) => result[field] ?? ''));
  return new Set([...lists].flatMap((list) => (list === '' ? [] : list.split(','))));
}
