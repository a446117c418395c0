import { mergedDowntime } from '../../checker/recovery/merged-downtime.ts';
import type { Coverage } from '../../reports/model/coverage.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import type { SeedResult } from './results-log.ts';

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

const NOTHING: Coverage = {
  transfers: 0,
  operations: 0,
  faults: 0,
  verifications: 0,
  breaches: { total: 0, spilled: 0, cancelled: 0, panicked: 0, duringFaults: 0 },
};

/** The coverage fields of a seed's result; none if its run recorded none. */
export function coverageOfRun({
  coverage,
  checks,
}: RunSummary): Pick<SeedResult, 'coverage' | 'exercised' | 'notExercised'> {
  if (coverage === undefined) return {};
  const names = (wanted: boolean): string =>
    checks
      .filter(({ verdict, examined = 0 }) => (verdict === 'invalid' || examined > 0) === wanted)
      .map(({ name }) => name)
      .join(',');
  return { coverage, exercised: names(true), notExercised: names(false) };
}

/** Undefined if no seed recorded its coverage. */
export function coverageOfSoak(results: readonly SeedResult[]): SoakCoverage | undefined {
  const recorded = results.filter(({ coverage }) => coverage !== undefined);
  if (recorded.length === 0) return undefined;
  const passed = recorded.filter(({ outcome }) => outcome === 'valid');
  const exercised = namesIn(recorded, 'exercised');
  const ledgers = recorded.flatMap(({ coverage }) => coverage?.verificationBreaches ?? []);
  const outgrewQuota = ledgers.filter(({ total }) => total > 0).length;
  return {
    seeds: recorded.length,
    passedSeeds: passed.length,
    totals: passed.reduce((sum, { coverage = NOTHING }) => add(sum, coverage), NOTHING),
    notExercised: [...namesIn(recorded, 'notExercised')]
      .filter((name) => !exercised.has(name))
      .sort(),
    ...recoveryOf(recorded),
    ...(ledgers.length > 0 && { ledger: { seeds: ledgers.length, outgrewQuota } }),
  };
}

/** Includes the seeds that failed, because they may have had the longest downtime. */
function recoveryOf(results: readonly SeedResult[]): Pick<Coverage, 'downtime' | 'recovery'> {
  const downtime = mergedDowntime(results.flatMap(({ coverage }) => coverage?.downtime ?? []));
  const counts = results.flatMap(({ coverage }) => coverage?.recovery ?? []);
  return {
    ...(downtime.length > 0 && { downtime }),
    ...(counts.length > 0 && {
      recovery: counts.reduce((a, b) => ({
        recovered: a.recovered + b.recovered,
        collapsed: a.collapsed + b.collapsed,
        notChecked: a.notChecked + b.notChecked,
      })),
    }),
  };
}

function namesIn(results: readonly SeedResult[], field: 'exercised' | 'notExercised'): Set<string> {
  const lists = new Set(results.map((result) => result[field] ?? ''));
  return new Set([...lists].flatMap((list) => (list === '' ? [] : list.split(','))));
}

function add(a: Coverage, b: Coverage): Coverage {
  return {
    transfers: a.transfers + b.transfers,
    operations: a.operations + b.operations,
    faults: a.faults + b.faults,
    ...((a.excusedErrors ?? b.excusedErrors) !== undefined && {
      excusedErrors: (a.excusedErrors ?? 0) + (b.excusedErrors ?? 0),
      unexplainedErrors: (a.unexplainedErrors ?? 0) + (b.unexplainedErrors ?? 0),
    }),
    verifications: a.verifications + b.verifications,
    breaches: addBreaches(a.breaches, b.breaches),
    ...((a.verificationBreaches ?? b.verificationBreaches) && {
      unknownCommits: (a.unknownCommits ?? 0) + (b.unknownCommits ?? 0),
      verificationBreaches: addBreaches(a.verificationBreaches, b.verificationBreaches),
    }),
  };
}

function addBreaches(a = NOTHING.breaches, b = NOTHING.breaches): Coverage['breaches'] {
  return {
    total: a.total + b.total,
    spilled: a.spilled + b.spilled,
    cancelled: a.cancelled + b.cancelled,
    ...((a.interrupted ?? b.interrupted) !== undefined && {
      interrupted: (a.interrupted ?? 0) + (b.interrupted ?? 0),
    }),
    panicked: a.panicked + b.panicked,
    duringFaults: a.duringFaults + b.duringFaults,
  };
}
