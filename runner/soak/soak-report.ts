import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { count, counted } from '../../base/counted.ts';
import type { VerdictKind } from '../../checker/checker.ts';
import type { FailureAdvice, Headline } from '../../reports/model/run-summary.ts';
import type { ShrinkReport } from '../../reports/model/shrink-report.ts';
import { joined } from '../../reports/text/terminal.ts';
import { labelOf } from '../settings/case-name.ts';
import { formatDuration } from '../settings/duration.ts';
import { NONE } from '../settings/options.ts';
import { portablePath } from '../settings/project-path.ts';
import { quoted } from '../settings/replay-command.ts';
import { EXIT } from '../store/exit-code.ts';
import { FILES } from '../store/run-folder.ts';
import { readShrinkReport, shrunkPaths } from '../store/shrunk-files.ts';
import { adviceOf, expectedOfSoak } from './expected-findings.ts';
import { groupFailures, type KnownSignatures, type SeedsOfFailure } from './group-failures.ts';
import type { Reach, SeedResult } from './results-log.ts';
import type { SoakEnd, SoakEnding } from './soak.ts';
import { coverageOfSoak, type SoakCoverage } from './soak-coverage.ts';
import { dimensionsOfSoak, leftOutOfSoak } from './soak-dimensions.ts';
import { SOAK_FILES, type SoakFolder } from './soak-folder.ts';
import type { EarlierFailure, KnownSince } from './soak-history.ts';
import {
  exitCodeOfOutcome,
  OUTCOMES,
  type SoakOutcome,
  verdictOfOutcome,
  worseOutcome,
} from './soak-outcome.ts';
import { type Reachability, reachabilityOfSoak } from './soak-reachability.ts';
import { targetOfSoak } from './soak-target.ts';
import { type Tolerance, toleranceOf } from './tolerance.ts';

/** Seeds listed with each failure. */
const SEEDS_LISTED = 20;

const FAILS_EARLIER = 'another failure decides the verdict of each of its runs';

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
  /** Distinct failures: new ones first, then the worst, then the most frequent. */
  readonly failures: readonly FailureGroup[];
  /** Number of seeds with each signature that the configuration expects; absent if none had one. */
  readonly expected?: Readonly<Record<string, number>>;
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

/** Seeds that appear to have failed for the same reason. */
export interface FailureGroup extends FailureAdvice {
  /** The violated rule and its variant; without one, the check and its cause without numbers. */
  readonly signature: string;
  /** Seeded defects enabled with `--bug`; absent if there are none. */
  readonly seededDefects?: readonly string[];
  /** The first soak of the store that had this failure; absent if no earlier one did. */
  readonly knownSince?: KnownSince;
  /** How these seeds ended, such as `invalid` or `hung`. */
  readonly outcome: SoakOutcome;
  /** Verdict on the database; `unknown` also for harness errors. */
  readonly verdict: VerdictKind;
  /** Number of seeds with this failure. */
  readonly count: number;
  /** Up to 20 seeds, the smallest run first. */
  readonly seeds: readonly string[];
  /** The check that the first seed failed. */
  readonly check: string;
  /** The cause for the first seed. */
  readonly cause: string;
  /** The violation of the first seed, with its evidence; absent if it has none. */
  readonly headline?: Headline;
  /** Signatures of the other seeds, where they differ from the first. */
  readonly also?: readonly string[];
  /** Shell command that reproduces the first seed. */
  readonly command: string;
  /** The seeds that the local cluster of the first seed had run before; absent for a new one. */
  readonly earlierSeeds?: readonly string[];
  /** Run folder of the first seed, relative to the soak folder. */
  readonly runDir: string;
  /** HTML report of the first seed, if one was written. */
  readonly report?: string;
  /** The shrunk run of the first seed, if it was shrunk. */
  readonly smallest?: Pick<ShrinkReport, 'after' | 'command' | 'contributions' | 'noReturn'>;
  /** Why the first seed could not be shrunk. */
  readonly notShrunk?: string;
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
  /** The signatures of earlier soaks. */
  readonly known?: KnownSignatures | undefined;
}

/** Summarises the results log. */
export function composeSoakReport(input: SoakReportInput): SoakReport {
  const { folder, end, maxUnknown } = input;
  const { results, ending } = end;
  const { plan, startedAt } = folder.record;
  const outcomes = countOutcomes(results);
  const tolerance = maxUnknown === undefined ? undefined : toleranceOf(results, maxUnknown);
  const coverage = coverageOfSoak(results);
  const reachability = reachabilityOfSoak(results);
  const dimensions = dimensionsOfSoak(plan, results);
  const leftOut = leftOutOfSoak(plan, results);
  const endedEarly = results.filter((result) => result.endedEarly).length;
  const mismatches = outcomes.mismatch;
  const compared = results.filter((result) => result.compared).length;
  const failures = groupFailures(results, input.known).map((group) => failureGroup(group, folder));
  const seededDefects = (plan.swarm.pins.bugs ?? []).filter((name) => name !== NONE);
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
    speedMedian: median(results.flatMap(speedOf)),
    failures,
    ...expectedOfSoak(results),
    ...(tolerance === undefined ? {} : { tolerance }),
    determinism: { asked: plan.checkDeterminism, compared, mismatches },
    bound: boundOf(results),
    searched: searchedIn(results),
    ...(leftOut && { leftOut }),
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

/** Resumes the soak from any working directory. */
function resumeCommand({ folder, maxUnknown, forMs }: SoakReportInput): string {
  const time = forMs === undefined ? '' : ` --for ${formatDuration(forMs * 1000)}`;
  const limit = maxUnknown === undefined ? '' : ` --max-unknown ${maxUnknown}%`;
  return `npx wavetank soak --resume ${quoted(resolve(folder.path))}${time}${limit}`;
}

/** A saved report whose commands name the folder where it is now, as after a download from CI. */
export function inFolder(report: SoakReport, folder: string): SoakReport {
  const saved = /(?<= --resume ).*?(?= --for | --max-unknown |$)/;
  const failures = report.failures.map((group) => {
    const run = join(folder, group.runDir);
    return {
      ...group,
      command: withPlanIn(run, group.command),
      ...(group.smallest && smallestOf(run)),
    };
  });
  return {
    ...report,
    folder,
    failures,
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
  const counts = Object.fromEntries(OUTCOMES.map((name) => [name, 0])) as Record<
    SoakOutcome,
    number
  >;
  for (const { outcome } of results) counts[outcome]++;
  return counts;
}

function countNemeses(results: readonly SeedResult[]): Record<string, number> {
  const counts = new Map<string, number>();
  for (const { nemeses } of results) {
    for (const name of nemeses.length === 0 ? ['none'] : nemeses) {
      counts.set(name, (counts.get(name) ?? 0) + 1);
    }
  }
  return Object.fromEntries([...counts].sort(([a], [b]) => (a < b ? -1 : 1)));
}

function failureGroup(
  group: SeedsOfFailure,
  { path, record }: SoakReportInput['folder'],
): FailureGroup {
  const [{ signature, check, cause, outcome, verdict, command, runDir, headline, isFurther }] =
    group;
  const [{ earlierSeeds }] = group;
  const { swarm } = record.plan;
  const ways = new Set(group.map((failure) => failure.signature));
  const seeds = [...new Set(group.map(({ seed }) => seed))];
  ways.delete(signature);
  const { bugs = [] } = swarm.pins;
  const report = join(path, runDir, FILES.html);
  return {
    signature,
    outcome,
    verdict,
    count: seeds.length,
    ...(verdict === 'invalid' && bugs.length > 0 ? { seededDefects: bugs } : {}),
    seeds: seeds.slice(0, SEEDS_LISTED),
    check,
    cause,
    ...(headline && { headline }),
    ...adviceOf(group),
    command: withPlanIn(join(path, runDir), command),
    runDir,
    ...(earlierSeeds && { earlierSeeds }),
    ...(ways.size === 0 ? {} : { also: [...ways] }),
    ...(runDir !== '' && existsSync(report) ? { report } : {}),
    ...(isFurther ? { notShrunk: FAILS_EARLIER } : smallestOf(join(path, runDir))),
  };
}

/** A merge or a queue has moved the run, and its plan with it. */
function withPlanIn(runDir: string, command: string): string {
  const flag = quoted(`--plan=${portablePath(join(runDir, FILES.plan))}`);
  return command.replace(/ '?--plan=.*(?= --no-config$)/, () => ` ${flag}`);
}

function smallestOf(runDir: string): Pick<FailureGroup, 'smallest'> {
  const shrunk = readShrinkReport(runDir);
  if (shrunk === undefined) return {};
  const { after, contributions, noReturn } = shrunk;
  const { command } = shrunkPaths(runDir, shrunk.replayed);
  return {
    smallest: { after, command, contributions, ...(noReturn === undefined ? {} : { noReturn }) },
  };
}

function searchedIn(results: readonly SeedResult[]): Searched {
  const cases: Record<string, number> = {};
  const events: Record<string, number> = {};
  let [operations, faults] = [0, 0];
  for (const { reach } of results) {
    if (reach === undefined) continue;
    cases[reach.case] = (cases[reach.case] ?? 0) + 1;
    operations += reach.operations;
    faults += reach.faults;
    for (const [name, n] of Object.entries(reach.events)) events[name] = (events[name] ?? 0) + n;
  }
  return { cases, operations, faults, events };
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

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const upper = sorted[Math.floor(sorted.length / 2)] ?? 0;
  const lower = sorted[Math.floor((sorted.length - 1) / 2)] ?? 0;
  return (lower + upper) / 2;
}
