import { join, resolve } from 'node:path';
import { median, sum } from 'simple-statistics';
import { count, counted } from '../../../base/counted.ts';
import { formatCommand, quoted } from '../../../base/format-command.ts';
import type { VerdictKind } from '../../../checker/checker.ts';
import { addCounters, countNames } from '../../../checker/counters.ts';
import type { BaseComparison } from '../../../reports/model/base-comparison.ts';
import type { FailureGroup, HarmSummary } from '../../../reports/model/failure-group.ts';
import type { ResultCounters } from '../../../reports/model/result-counters.ts';
import { OUTCOMES, type SoakOutcome } from '../../../reports/model/soak-outcome.ts';
import { type RowViolations, violationsByRow } from '../../../reports/summary/result-rows.ts';
import { joined } from '../../../reports/terminal/terminal.ts';
import { hasMetKnownPanic } from '../../../reports/wording/panics.ts';
import type { Violation } from '../../../rules/violation.ts';
import { answerFor } from '../../report/compose-base.ts';
import { labelOf } from '../../settings/case-name.ts';
import { EXIT } from '../../store/exit-code.ts';
import type { SoakEnd, SoakEnding } from '../execution/soak.ts';
import type { Reach, SeedResult } from '../folder/results-log.ts';
import { SOAK_FILES, type SoakFolder } from '../folder/soak-folder.ts';
import { exitCodeOfOutcome, verdictOfOutcome, worseOutcome } from '../folder/soak-outcome.ts';
import { expectedOfSoak } from './expected-findings.ts';
import { coverageOfSoak, type SoakCoverage } from './soak-coverage.ts';
import { dimensionsOfSoak, leftOutOfSoak } from './soak-dimensions.ts';
import {
  betterExampleFirst,
  distinct,
  failuresOfSoak,
  movedTo,
  violationsOfSeeds,
} from './soak-failures.ts';
import {
  type EarlierFailure,
  notSeenIn,
  type SoakHistory,
  seededDefectsOf,
} from './soak-history.ts';
import { type Reachability, reachabilityOfSoak } from './soak-reachability.ts';
import { targetOfSoak } from './soak-target.ts';
import { type Tolerance, toleranceOf } from './tolerance.ts';

/** Output of `soak --json`, and the source of its text, JUnit file and index row. */
export interface SoakReport {
  /** Name and version of this format. */
  readonly schema: 'wavetank.soak/1';
  /** Verdict of the whole soak. */
  readonly verdict: VerdictKind;
  /** The exit code of the process. */
  readonly exitCode: number;
  /** Reason for the verdict, in one sentence. */
  readonly cause: string;
  /** Seeded defects enabled with `--bug`; absent if there are none. */
  readonly seededDefects?: readonly string[];
  /** Name of the case. */
  readonly case: string;
  /** What the seeds ran on, such as `simulated TiDB v6.5.0, v8.5.0`. */
  readonly target: string;
  /** Start of the soak, in ISO 8601. */
  readonly startedAt: string;
  /** All seeds ran, `--until-failure`, `--for`, an interrupt, or a folder write error. */
  readonly ending: SoakEnding;
  /** The seed range, the numbers of requested and finished seeds, and their outcomes. */
  readonly seeds: {
    /** As on the command line. */
    readonly range: string;
    readonly asked: number;
    readonly done: number;
    /** Finished seeds that `--for`, `--until-failure` or an interrupt cut short; absent if none. */
    readonly endedEarly?: number;
    readonly outcomes: Readonly<Record<SoakOutcome, number>>;
  };
  /** Total virtual time of all seeds. */
  readonly simulatedSeconds: number;
  /** Wall time over all sessions of the soak. */
  readonly wallSeconds: number;
  /** Median ratio of simulated time to wall time per seed; 0 if no run finished. */
  readonly speedMedian: number;
  /** All that the violations of its seeds did to users, the worst first. */
  readonly harms: readonly HarmSummary[];
  /** Distinct failures: the worst harm first, then new ones, then the most frequent. */
  readonly failures: readonly FailureGroup[];
  /** The comparison with the build that `--base` names, over all seeds; absent without it. */
  readonly base?: BaseComparison;
  /** Number of seeds with each signature that the configuration expects; absent if none had one. */
  readonly expected?: Readonly<Record<string, number>>;
  /** Those violations, each with one of its seeds. */
  readonly expectedViolations?: readonly Violation[];
  /** Number of seeds in which one of those left checks undecided; absent if none. */
  readonly cutShort?: number;
  /** Present if it failed only for known defects of TiDB. */
  readonly hasOnlyKnownDefects?: true;
  /** Earlier soaks of the store with which the failures were compared. */
  readonly earlierSoaks?: number;
  /** Failures of the last 14 days, of the same case and target, that it did not have. */
  readonly notSeen?: readonly EarlierFailure[];
  /** Inconclusive seeds and their limit; present with `--max-unknown`. */
  readonly tolerance?: Tolerance;
  /** Whether `--check-determinism` was given, and how many traces were compared and differed. */
  readonly determinism: {
    readonly asked: boolean;
    readonly compared: number;
    readonly mismatches: number;
  };
  /** Seeds that passed or failed, failures, and an upper bound on the failure rate. */
  readonly bound: FailureBound;
  /** Totals of cases, operations, faults and cluster events. */
  readonly searched: Searched;
  /** The counters of all seeds, also of those that failed, added up; absent if none has any. */
  readonly counters?: ResultCounters;
  /** For each row whose subject was violated, the worst violation. */
  readonly rowViolations: RowViolations;
  /** Present if a valid seed met the panic of TiDB issue 32624, and expected it. */
  readonly metKnownPanic?: true;
  /** Totals of the seeds that passed, and unexercised checks; absent if no seed recorded them. */
  readonly coverage?: SoakCoverage;
  /** Rare paths and fault points; absent on real servers. */
  readonly reachability?: Reachability;
  /** Number of seeds with each style, schema change, table feature and switch; 0: it never ran. */
  readonly dimensions?: Readonly<Record<string, number>>;
  /** The combination that its seeds avoided because of `known-tidb-defects`. */
  readonly leftOut?: string;
  /** Number of seeds per nemesis; `none` counts the seeds without one. */
  readonly nemeses: Readonly<Record<string, number>>;
  /** Folder of the soak. */
  readonly folder: string;
  /** Path of its page; absent if that could not be written. */
  readonly page?: string;
  /** Path of the JUnit file. */
  readonly junit: string;
  /** Path of the store's index page. */
  readonly index: string;
  /** Shell command that runs the remaining seeds; empty if there are none. */
  readonly resume: string;
}

/** Totals over all seeds. */
export interface Searched extends Omit<Reach, 'case'> {
  /** Number of seeds per case. */
  readonly cases: Readonly<Record<string, number>>;
}

/** An upper bound on the failure rate, estimated from the seeds that ran. */
export interface FailureBound {
  /** Seeds that passed or failed. */
  readonly judged: number;
  readonly failures: number;
  /**
   * If no seed failed: the 95 % upper confidence bound, by the rule of three (3/N). Absent after a
   * failure, and if no seed passed.
   */
  readonly rateBelow?: number;
}

/** The input of a report. */
export interface SoakReportInput {
  readonly folder: Pick<SoakFolder, 'path' | 'record'>;
  readonly end: SoakEnd;
  /** The seeds requested in this session; `range` is their command-line form. */
  readonly seeds: readonly string[];
  readonly range: string;
  readonly index: string;
  /** Percentage of inconclusive seeds that is tolerated. */
  readonly maxUnknown?: number | undefined;
  /** The wall time limit of this session, in ms. */
  readonly forMs?: number | undefined;
  /** The failures of the earlier soaks of its store. */
  readonly history?: SoakHistory | undefined;
}

/** Summarises the results log. */
export function composeSoakReport(input: SoakReportInput): SoakReport {
  const { folder, end, maxUnknown, history } = input;
  const { results, ending } = end;
  const { plan, startedAt } = folder.record;
  const outcomes = countOutcomes(results);
  const tolerance = maxUnknown === undefined ? undefined : toleranceOf(results, maxUnknown);
  const coverage = coverageOfSoak(results);
  const reachability = reachabilityOfSoak(results);
  const dimensions = dimensionsOfSoak(plan, results);
  const leftOut = leftOutOfSoak(plan, results);
  const endedEarly = results.filter((result) => result.endedEarly).length;
  const compared = results.filter((result) => result.compared).length;
  const seededDefects = seededDefectsOf(folder.record);
  const { failures, harms } = failuresOfSoak(results, {
    path: folder.path,
    seededDefects,
    known: history?.known,
    toleratesUnknown: tolerance?.exceeded === false,
  });
  const violations = violationsOfSeeds(results);
  const expectedViolations = distinct(violations.filter(({ isExpected }) => isExpected));
  const bound = boundOf(results);
  // Without a result, a soak says nothing about whether a failure is gone.
  const notSeen = history && bound.judged > 0 ? notSeenIn(distinct(violations), history) : [];
  const counters = results.map((result) => result.counters).filter((own) => own !== undefined);
  const speeds = results.flatMap(speedOf);
  return {
    schema: 'wavetank.soak/1',
    ...verdictOfSoak(end, tolerance),
    cause: causeOfSoak(end, failures.length, tolerance),
    case: labelOf(plan.case),
    target: targetOfSoak(plan, results),
    ...(seededDefects.length > 0 && { seededDefects }),
    startedAt,
    ending,
    seeds: {
      range: input.range,
      asked: askedSeeds(input),
      done: results.length,
      ...(endedEarly > 0 && { endedEarly }),
      outcomes,
    },
    simulatedSeconds: sum(results.map(({ simulatedSeconds }) => simulatedSeconds)),
    wallSeconds: end.wallSeconds,
    speedMedian: speeds.length === 0 ? 0 : median(speeds),
    harms,
    failures,
    ...baseOfSoak(results, violations),
    ...expectedOfSoak(results),
    ...(expectedViolations.length > 0 && { expectedViolations }),
    ...(history && { earlierSoaks: history.soaks }),
    ...(notSeen.length > 0 && { notSeen }),
    ...(tolerance === undefined ? {} : { tolerance }),
    determinism: { asked: plan.checkDeterminism, compared, mismatches: outcomes.mismatch },
    bound,
    searched: searchedIn(results),
    ...(leftOut && { leftOut }),
    ...(counters.length > 0 && { counters: addCounters(counters) as ResultCounters }),
    rowViolations: violationsByRow(results.toSorted(betterExampleFirst)),
    ...(results.some(hasMetKnownPanic) && { metKnownPanic: true }),
    ...(coverage === undefined ? {} : { coverage }),
    ...(reachability === undefined ? {} : { reachability }),
    ...(dimensions && { dimensions }),
    nemeses: countNemeses(results),
    folder: folder.path,
    junit: join(folder.path, SOAK_FILES.junit),
    index: input.index,
    resume: ending === 'complete' ? '' : resumeCommand(input),
  };
}

function baseOfSoak(
  results: readonly SeedResult[],
  violations: readonly Violation[],
): Pick<SoakReport, 'base'> {
  const all = results.flatMap(({ base }) => base ?? []);
  // If the comparison of one seed is incomplete, so is that of the soak.
  const shown = all.find(({ incomplete }) => incomplete !== undefined) ?? all.at(-1);
  const statements = sum(all.map((one) => one.statements ?? 0));
  return shown ? { base: answerFor({ ...shown, statements }, violations) } : {};
}

/** Resumes the soak from any working directory. */
function resumeCommand({ folder, maxUnknown, forMs }: SoakReportInput): string {
  return formatCommand('soak', [], {
    resume: resolve(folder.path),
    for: forMs === undefined ? undefined : { us: forMs * 1000 },
    'max-unknown': maxUnknown === undefined ? undefined : `${maxUnknown}%`,
  });
}

/** A saved report whose commands name the folder where it is now, as after a download from CI. */
export function inFolder(report: SoakReport, folder: string): SoakReport {
  const saved = /(?<= --resume ).*?(?= --for[ =]| --max-unknown[ =]|$)/;
  return {
    ...report,
    folder,
    failures: report.failures.map((group) => movedTo(folder, group)),
    resume: report.resume.replace(saved, () => quoted(resolve(folder))),
  };
}

/** The worst outcome decides; a soak that did not finish is at best unknown. */
function verdictOfSoak(
  { results, ending }: SoakEnd,
  tolerance: Tolerance | undefined,
): Pick<SoakReport, 'verdict' | 'exitCode'> {
  const worst = results.reduce<SoakOutcome>((w, { outcome }) => worseOutcome(w, outcome), 'valid');
  const isTolerated = worst === 'unknown' && tolerance?.exceeded === false;
  if (worst !== 'valid' && !isTolerated) {
    return { verdict: verdictOfOutcome(worst), exitCode: exitCodeOfOutcome(worst) };
  }
  if (ending === 'failed') return { verdict: 'unknown', exitCode: EXIT.crashed };
  if (ending === 'stopped' || results.length === 0) {
    return { verdict: 'unknown', exitCode: EXIT.unknown };
  }
  return { verdict: 'valid', exitCode: EXIT.valid };
}

/** `323 valid, 0 invalid, 3 unknown (2 distinct causes)`. */
function causeOfSoak(end: SoakEnd, causes: number, tolerance: Tolerance | undefined): string {
  const { results } = end;
  if (results.length === 0) return joined(['no seed finished', whyIncomplete(end)], '; ');
  const { valid, unknown } = countOutcomes(results);
  const failed = results.filter(({ verdict }) => verdict === 'invalid').length;
  const errors = results.length - valid - unknown - failed;
  const counts = [
    `${count(valid)} valid, ${count(failed)} invalid, ${count(unknown)} unknown`,
    errors > 0 && `, ${counted(errors, 'harness error')}`,
    causes > 0 && ` (${counted(causes, 'distinct cause')})`,
  ];
  const limit =
    tolerance !== undefined &&
    unknown > 0 &&
    `${tolerance.exceeded ? 'above' : 'within'} the limit of ${tolerance.percent}% unknown`;
  const newer = results.filter(({ newerGenerator }) => newerGenerator).length;
  const mixed =
    newer > 0 &&
    `an earlier release began this soak, and ${counted(newer, 'seed')} used today's generator`;
  return joined([joined(counts, ''), limit, whyIncomplete(end), mixed], '; ');
}

function whyIncomplete({ ending, error, missing = [] }: SoakEnd): string {
  if (missing.length > 0) return `missing shards: ${missing.join(', ')}`;
  if (ending === 'failed') return `the soak was aborted: ${error}`;
  return ending === 'stopped' ? 'the soak was interrupted' : '';
}

/** Counts the seeds of this session, and those of earlier sessions that are not among them. */
function askedSeeds({ end, seeds }: SoakReportInput): number {
  const all = new Set(seeds);
  for (const { seed } of end.results) all.add(seed);
  return all.size;
}

function countOutcomes(results: readonly SeedResult[]): Record<SoakOutcome, number> {
  const counts = countNames(results.map(({ outcome }) => outcome));
  const all = OUTCOMES.map((name) => [name, counts[name] ?? 0]);
  return Object.fromEntries(all) as Record<SoakOutcome, number>;
}

function countNemeses(results: readonly SeedResult[]): Readonly<Record<string, number>> {
  const names = results.flatMap(({ nemeses }) => (nemeses.length === 0 ? 'none' : nemeses));
  return countNames(names.sort());
}

function searchedIn(results: readonly SeedResult[]): Searched {
  const reached = results.flatMap(({ reach }) => reach ?? []);
  const {
    operations = 0,
    faults = 0,
    events = {},
  } = addCounters(reached.map(({ case: _, ...counts }) => counts));
  return { cases: countNames(reached.map((one) => one.case)), operations, faults, events };
}

function boundOf(results: readonly SeedResult[]): FailureBound {
  const failures = results.filter(({ verdict }) => verdict === 'invalid').length;
  const judged = failures + results.filter(({ verdict }) => verdict === 'valid').length;
  if (failures > 0 || judged === 0) return { judged, failures };
  return { judged, failures, rateBelow: Math.min(1, 3 / judged) };
}

function speedOf({ simulatedSeconds, wallSeconds }: SeedResult): number[] {
  return wallSeconds > 0 ? [simulatedSeconds / wallSeconds] : [];
}
