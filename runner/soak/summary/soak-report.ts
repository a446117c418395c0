import { join, resolve } from 'node:path';
import { median } from 'simple-statistics';
import { formatCommand, quoted } from '../../../base/format-command.ts';
import type { VerdictKind } from '../../../checker/checker.ts';
import type { BaseComparison } from '../../../reports/model/base-comparison.ts';
import type { FailureGroup, HarmSummary } from '../../../reports/model/failure-group.ts';
import type { ResultCounters } from '../../../reports/model/result-counters.ts';
import type { ScenarioResult } from '../../../reports/model/scenario-result.ts';
import type { SoakOutcome } from '../../../reports/model/soak-outcome.ts';
import { type RowViolations, violationsByRow } from '../../../reports/summary/result-rows.ts';
import { joined } from '../../../reports/terminal/terminal.ts';
import type { Violation } from '../../../rules/violation.ts';
import { answerFor } from '../../report/compose-base.ts';
import { labelOf } from '../../settings/case-name.ts';
import type { Reach } from '../folder/seed-result.ts';
import { SOAK_FILES, type SoakFolder } from '../folder/soak-folder.ts';
import type { SoakPlan } from '../folder/soak-record.ts';
import { plansOf } from '../scenarios/planned.ts';
import type { Tolerance } from '../scenarios/tolerance.ts';
import { keysLeftOut } from './keys-left-out.ts';
import type { SoakCoverage } from './soak-coverage.ts';
import { dimensionsOfSoak, leftOutOfSoak } from './soak-dimensions.ts';
import type { SoakEnd, SoakEnding } from './soak-end.ts';
import { distinct, failuresOfSoak, movedTo, violationsOfSeeds } from './soak-failures.ts';
import {
  type EarlierFailure,
  newInheritedIn,
  notSeenIn,
  type SoakHistory,
  seededDefectsOf,
} from './soak-history.ts';
import type { Reachability } from './soak-reachability.ts';
import type { SoakSummary } from './soak-summary.ts';
import { targetOfSoak } from './soak-target.ts';
import { causeOfSoak, judgeSoak } from './soak-verdict.ts';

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
  /** All seeds ran, `--until-failure`, `--for`, an interrupt, a write error, or damaged files. */
  readonly ending: SoakEnding;
  /** The seed range, the numbers of requested and finished seeds, and their outcomes. */
  readonly seeds: {
    /** As on the command line. */
    readonly range: string;
    readonly asked: number;
    readonly done: number;
    /** Finished seeds that `--for`, `--until-failure` or an interrupt cut short; absent if none. */
    readonly endedEarly?: number;
    /** Finished seeds that the last session found when it resumed the soak; absent if none. */
    readonly earlier?: number;
    readonly outcomes: Readonly<Record<SoakOutcome, number>>;
    /** Those that ran to their end and were valid: `1..9/2,12` has 1, 3, 5, 7, 9 and 12. */
    readonly passed?: string;
    /** Those that were not valid, in the same form. Both are absent before 0.11.0. */
    readonly failed?: string;
  };
  /** Total virtual time of all seeds. */
  readonly simulatedSeconds: number;
  /** Wall time over all sessions of the soak. */
  readonly wallSeconds: number;
  /** Median ratio of simulated time to wall time per seed; 0 if no run finished. */
  readonly speedMedian: number;
  /** The result of each scenario, in the order of the file; absent without scenarios. */
  readonly scenarios?: readonly ScenarioResult[];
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
  /** Number of seeds with each style, schema change, table feature and switch; 0: it never completed. */
  readonly dimensions?: Readonly<Record<string, number>>;
  /** The combination that its seeds avoided because of `known-tidb-defects`. */
  readonly leftOut?: string;
  /** On real servers: the number of seeds with each shortfall, such as an impossible fault. */
  readonly shortfalls?: Readonly<Record<string, number>>;
  /** Number of seeds per nemesis; `none` counts the seeds without one. */
  readonly nemeses: Readonly<Record<string, number>>;
  /** Folder of the soak. */
  readonly folder: string;
  /** The size of the results log that this summarises, by which a damaged log is noticed. */
  readonly logBytes?: number;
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
  /** The seeds of this session, as on the command line. */
  readonly range: string;
  readonly index: string;
  /** Percentage of inconclusive seeds that is tolerated. */
  readonly maxUnknown?: number | undefined;
  /** The wall time limit of this session, in ms. */
  readonly forMs?: number | undefined;
  /** The failures of the earlier soaks of its store. */
  readonly history?: SoakHistory | undefined;
}

/** Turns the totals of the seeds into a verdict and a report. */
export function composeSoakReport(input: SoakReportInput): SoakReport {
  const { folder, end, maxUnknown, history } = input;
  const { summary, ending, earlierSeeds = 0, logBytes } = end;
  const { seeds: done, endedEarly, compared, outcomes, examples } = summary;
  const { plan, startedAt } = folder.record;
  const judged = judgeSoak(folder.record, end, maxUnknown);
  const { verdict, exitCode, tolerance, scenarios } = judged;
  const seededDefects = seededDefectsOf(folder.record);
  const { failures, harms } = failuresOfSoak(examples, {
    path: folder.path,
    seededDefects,
    known: history?.known,
    toleratesUnknown: tolerance?.exceeded === false,
  });
  const violations = violationsOfSeeds(examples);
  const expectedViolations = distinct(violations.filter(({ isExpected }) => isExpected));
  const newInherited = newInheritedIn(expectedViolations, history);
  const bound = boundOf(summary);
  // Without a result, a soak says nothing about whether a failure is gone.
  const notSeen =
    history && bound.judged > 0 ? notSeenIn(distinct(violations), history, scenarios) : [];
  return {
    schema: 'wavetank.soak/1',
    verdict,
    exitCode,
    cause: causeOfSoak(end, failures.length, judged),
    case: labelOf(plan.case),
    target: targetOfSoak(plan, summary.targets),
    ...(seededDefects.length > 0 && { seededDefects }),
    startedAt,
    ending,
    seeds: {
      range: input.range,
      asked: done + end.seedsWithoutResult,
      done,
      ...(endedEarly > 0 && { endedEarly }),
      ...(earlierSeeds > 0 && { earlier: earlierSeeds }),
      outcomes: { ...outcomes },
      ...summary.seedVerdicts.fields(),
    },
    simulatedSeconds: summary.simulatedSeconds,
    wallSeconds: end.wallSeconds,
    speedMedian: summary.speeds.length === 0 ? 0 : median(summary.speeds),
    ...(scenarios && { scenarios }),
    harms,
    failures,
    ...(summary.base && { base: answerFor({ ...summary.base, newInherited }, violations) }),
    ...summary.expected.fields(),
    ...(expectedViolations.length > 0 && { expectedViolations }),
    ...(history && { earlierSoaks: history.soaks }),
    ...(notSeen.length > 0 && { notSeen }),
    ...(tolerance === undefined ? {} : { tolerance }),
    determinism: { asked: plan.checkDeterminism, compared, mismatches: outcomes.mismatch },
    bound,
    ...testedIn(summary, plan),
    folder: folder.path,
    ...(logBytes !== undefined && { logBytes }),
    junit: join(folder.path, SOAK_FILES.junit),
    index: input.index,
    resume: ending === 'complete' ? '' : resumeCommand(input),
  };
}

/** The fields that say what the seeds have tested. */
function testedIn(summary: SoakSummary, plan: SoakPlan) {
  const { operations = 0, faults = 0, events = {} } = summary.reach.total;
  const plans = plansOf(plan);
  const avoided = plans
    .map((one) => leftOutOfSoak(one, summary.dimensions, summary.coverage.exercised))
    .find(Boolean);
  const leftOut = joined([keysLeftOut(plan), avoided], '; ');
  const reachability = summary.reachability.reachability();
  const possible = plans.map((one) => dimensionsOfSoak(one, summary.dimensions));
  const dimensions: SoakReport['dimensions'] = possible[0] && Object.assign({}, ...possible);
  const { nemeses } = summary;
  return {
    searched: { cases: summary.cases.toRecord(), operations, faults, events },
    ...(leftOut && { leftOut }),
    ...(summary.shortfalls.names().length > 0 && { shortfalls: summary.shortfalls.toRecord() }),
    ...summary.coverage.fields(),
    rowViolations: violationsByRow(summary.examples.all()),
    ...(summary.hasMetKnownPanic && { metKnownPanic: true as const }),
    ...(reachability && { reachability }),
    ...(dimensions && { dimensions }),
    nemeses: Object.fromEntries(
      nemeses
        .names()
        .sort()
        .map((name) => [name, nemeses.of(name)]),
    ),
  };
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

function boundOf({ verdicts: { valid, invalid: failures } }: SoakSummary): FailureBound {
  const judged = failures + valid;
  if (failures > 0 || judged === 0) return { judged, failures };
  return { judged, failures, rateBelow: Math.min(1, 3 / judged) };
}
