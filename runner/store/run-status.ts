/**
 * The state and the verdict of a saved run. Every command takes them from here, so that all agree.
 *
 * A finished run has its summary in `run.json`. Until then the fallback is the latest
 * `report.json`, which is written as soon as a violation is found.
 */
import { ifPossible } from '../../base/if-possible.ts';
import { SECOND_US } from '../../base/time-units.ts';
import type { VerdictKind } from '../../checker/checker.ts';
import { STILL_GOING } from '../../checker/run-checks.ts';
import type { FaultPlan } from '../../nemesis/plan/plan.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import type { RunOptions } from '../settings/options.ts';
import { isOpenEnded } from '../settings/run-length.ts';
import { SHORTEST_RUN_US } from '../settings/settings.ts';
import { targetOf } from '../settings/target.ts';
import type { RunRecord } from './read/record.ts';
import type { RunFolder } from './run-folder.ts';
import { processOf } from './run-marker.ts';

/** A run rewrites its report far more often than this; wall ms. */
const SILENCE_MS = 120_000;

const UNDECIDED = {
  running: 'the run is still in progress',
  killed: 'the run was killed before its end, or its disk was full',
} as const;

/** The record of a run. Without a saved end, its options and summary reach as far as it came. */
export interface RunStatus extends RunRecord {
  /** `killed` includes a run that could not write its verdict. */
  readonly state: 'finished' | 'running' | 'killed';
  readonly verdict: VerdictKind;
  readonly cause: string;
  /** The faults of an open-ended run that has not written them to its plan file. */
  readonly planSoFar?: FaultPlan;
}

/** Throws a `UsageError` if the folder has no readable record. */
export function readRunStatus(folder: RunFolder): RunStatus {
  // Asked first: a run that ends in between would otherwise look killed.
  const owner = processOf(folder);
  const record = folder.readRecord();
  if (record.summary !== undefined) return withSummary(record, 'finished', record.summary);
  const report = latestReport(folder);
  const reached = report === undefined ? record : { ...record, ...reachOf(record.options, report) };
  if (report !== undefined && report.running === undefined) {
    return withSummary(reached, 'finished', report.summary);
  }
  const silentMs = Date.now() - Date.parse(report?.running?.updatedAt ?? record.startedAt);
  const isRunning = owner === 'alive' || (owner === 'elsewhere' && silentMs < SILENCE_MS);
  const state = isRunning ? 'running' : 'killed';
  const partial = { ...reached, partialHistory: true } as const;
  if (report !== undefined) return withSummary(partial, state, inState(report.summary, state));
  return { ...partial, state, verdict: 'unknown', cause: UNDECIDED[state] };
}

/** Why a run has no final verdict; undefined if it has one. */
export function whyUnfinished({ state }: Pick<RunStatus, 'state'>): string | undefined {
  return state === 'finished' ? undefined : UNDECIDED[state];
}

/** A report that was saved during a run, as it reads now that the run is over. */
export function finalReport(report: RunReport, { state, summary }: RunStatus): RunReport {
  if (report.running === undefined || state === 'running' || summary === undefined) return report;
  const { running: _, headline: __, ...last } = inState(report, 'killed');
  const { runDir, report: page } = report.summary;
  // On a full disk the verdict may be newer than the report.
  const checks = summary.checks.map(({ name, verdict, cause }) => ({
    ops: [],
    ...last.checks.find((check) => check.name === name),
    name,
    verdict,
    cause,
  }));
  const { headline } = summary;
  const current = { ...summary, runDir, report: page };
  return { ...last, ...(headline && { headline }), checks, summary: current };
}

function withSummary(record: RunRecord, state: RunStatus['state'], summary: RunSummary): RunStatus {
  return { ...record, state, summary, verdict: summary.verdict, cause: summary.cause };
}

/** Replaces the cause that undecided checks had when they were saved. */
function inState<T>(saved: T, state: keyof typeof UNDECIDED): T {
  const reword = (_: string, value: unknown) => (value === STILL_GOING ? UNDECIDED[state] : value);
  return JSON.parse(JSON.stringify(saved), reword) as T;
}

/** A run that is killed early has none. */
export function latestReport(folder: RunFolder): RunReport | undefined {
  return ifPossible(() => folder.readReport());
}

/** The options and the faults that repeat a run up to its latest report. */
function reachOf(options: RunOptions, report: RunReport): Pick<RunStatus, 'options' | 'planSoFar'> {
  const { summary, phases } = report;
  if (!targetOf(options).isSimulated) return { options };
  const { fromUs = 0, untilUs = 0 } = phases.find(({ name }) => name === 'safety') ?? {};
  const { endedEarly } = summary;
  const lengthUs = endedEarly ? Math.round(endedEarly.atSeconds * SECOND_US) : untilUs - fromUs;
  if (lengthUs >= options.runTimeUs) return { options };
  return {
    options: { ...options, stopAtUs: Math.max(SHORTEST_RUN_US, lengthUs) },
    ...(isOpenEnded(options) && { planSoFar: plannedIn(report) }),
  };
}

/** The plan of a report, with its times counted from the start of the safety phase again. */
export function plannedIn(report: RunReport | undefined): FaultPlan {
  const { fromUs = 0 } = report?.phases.find(({ name }) => name === 'safety') ?? {};
  const faults = (report?.plan ?? []).map((fault) => ({
    ...fault,
    atUs: fault.atUs - fromUs,
    untilUs: fault.untilUs - fromUs,
  }));
  return { faults };
}
