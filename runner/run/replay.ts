import { counted } from '../../base/counted.ts';
import { ifPossible } from '../../base/if-possible.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { UsageError } from '../../base/usage-error.ts';
import type { VerdictKind } from '../../checker/checker.ts';
import type { Checkpoint } from '../../cluster/sim/trace.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import { type Observer, UNWATCHED } from '../phases/input-and-result.ts';
import { runPhasesOnNode } from '../phases/run-phases-on-node.ts';
import { composeCounters } from '../report/compose-counters.ts';
import { isForeign } from '../settings/case-name.ts';
import { formatDuration } from '../settings/duration.ts';
import type { RunOptions } from '../settings/options.ts';
import { safetyLengthUs } from '../settings/run-length.ts';
import { assemble } from '../simulation/assemble.ts';
import { readHistory } from '../store/history-files.ts';
import type { RunFolder } from '../store/run-folder.ts';
import { latestReport, whyUnfinished } from '../store/run-status.ts';
import {
  describeTraceChange,
  readStoredRun,
  type StoredRun,
  type TraceChange,
} from '../store/stored-run.ts';
import { versions } from '../store/version.ts';
import { drain } from './drain.ts';
import { HistoryComparison } from './history-comparison.ts';
import { loadDefinitions } from './load-definitions.ts';
import type { Progress } from './progress.ts';
import { ReplayedFiles } from './replayed-files.ts';
import { type Recurrence, recurrenceOf, rerun, stopReasonOf } from './rerun.ts';

/** Output of `replay --json`. */
export interface ReplayAnswer {
  /** Name and version of this format. */
  readonly schema: 'wavetank.replay/1';
  /** Whether the trace, the history and the verdict are those of the saved run. */
  readonly same: boolean;
  /** The verdict that the replay reached. */
  readonly verdict: VerdictKind;
  /** How that compares with the saved verdict, in one sentence. */
  readonly outcome: string;
  /** Trace hash of the replay. */
  readonly hash: string;
  /** Number of events in the replay. */
  readonly events: number;
  /** The first difference; empty if the runs are the same. */
  readonly difference: string;
  /** An interrupted replay did not compare the traces to their end. */
  readonly interrupted: boolean;
  /**
   * Only for a run of another trace version: the `recorded` and `current` versions, the new
   * `verdict`, whether the result was `reproduced`, and that `outcome` as a sentence.
   */
  readonly otherVersion?: TraceChange & Recurrence;
}

export interface ReplayResult extends Omit<ReplayAnswer, 'schema' | 'interrupted'> {
  /** The summary of the original run. */
  readonly original: RunSummary;
  /** What was not compared, and changes since the original run that may explain a difference. */
  readonly warnings: readonly string[];
  /** Of a killed run: its new result, which is now in its folder. */
  readonly saved?: RunReport;
}

/** Hint for the author of a case. */
const NOT_BY_SEED =
  'if you changed nothing, the case may use Date.now(), Math.random() or a file instead of `random`';

export function replayAnswer(result: ReplayResult, interrupted: boolean): ReplayAnswer {
  const { original: _, warnings: __, saved: ___, ...answer } = result;
  return { schema: 'wavetank.replay/1', ...answer, interrupted };
}

/**
 * Runs a saved run again, in memory, and compares the traces, histories and verdicts. A run that
 * did not finish is compared up to its latest report, and a killed one gets the verdict. For a run
 * of another trace version, only the outcomes are compared.
 * Throws a `UsageError` for a run that saved no result.
 */
export async function replay(
  folder: RunFolder,
  progress: Progress,
  stopping: () => boolean,
): Promise<ReplayResult> {
  const stored = await readStoredRun(folder);
  const { summary: original, traceChange } = stored;
  if (original === undefined) {
    throw new UsageError(`${folder.path}: ${stored.cause}, so there is no trace to compare`);
  }
  const saved = { ...stored, summary: original };
  const unfinished = whyUnfinished(stored);
  if (unfinished !== undefined) progress.say(`${unfinished}: repeating the part that ran`);
  const repeated = stored.state === 'killed' ? replayKilled : replayTrace;
  if (traceChange === undefined) return repeated(folder, saved, progress, stopping);
  progress.say(describeTraceChange(traceChange));
  const { hash, events, reproduced, verdict, outcome } = await rerun(saved, progress, stopping);
  const same = hash === original.hash && reproduced;
  const difference = same ? '' : 'the trace versions differ';
  const otherVersion = { ...traceChange, reproduced, verdict, outcome };
  return { same, verdict, outcome, original, hash, events, difference, warnings: [], otherVersion };
}

type SavedRun = StoredRun & { readonly summary: RunSummary };

async function replayTrace(
  folder: RunFolder,
  saved: SavedRun,
  progress: Progress,
  stopping: () => boolean,
  files?: ReplayedFiles,
): Promise<ReplayResult> {
  const { summary: original } = saved;
  const history = new HistoryComparison(folder.path);
  const watch = { history, progress, stopping, files: files?.observer };
  const { hash, events, input, result } = await repeat(saved, watch);
  const { checks } = composeCounters(result, saved.options);
  const { reproduced, verdict, outcome } = recurrenceOf(original, checks);
  // A verdict that was recovered from a history has no hash.
  const hasDiverged = hash !== original.hash && original.hash !== '';
  const change =
    history.difference ||
    (hasDiverged ? describeDivergence(folder.readCheckpoints(), input.cluster.checkpoints) : '');
  const wasUndecided = saved.state !== 'finished' && saved.verdict === 'unknown';
  const same = change === '' && (reproduced || wasUndecided);
  const hint = isForeign(saved.options.case) ? `; ${NOT_BY_SEED}` : '';
  const difference = same ? '' : (change || 'the same history gets another result') + hint;
  const warnings = warningsOf(saved.versions);
  if (same && history.isExhausted) {
    warnings.push(
      `the saved history has only ${counted(history.compared, 'operation')} to compare`,
    );
  }
  const report = same && !stopping() ? await files?.save(saved.options, input, result) : undefined;
  const answer = { same, verdict, outcome, original, hash, events, difference, warnings };
  return { ...answer, ...(report && { saved: report }) };
}

async function replayKilled(
  folder: RunFolder,
  saved: SavedRun,
  progress: Progress,
  stopping: () => boolean,
): Promise<ReplayResult> {
  const whole = { ...saved, options: await withWholeHistory(folder, saved.options) };
  const files = ifPossible(() => new ReplayedFiles(folder));
  if (files === undefined) progress.say('warning: its folder is read-only, so no verdict is saved');
  return replayTrace(folder, whole, progress, stopping, files).finally(() => files?.discard());
}

/** The history is written more often than the report, and may have a violation after that. */
async function withWholeHistory(folder: RunFolder, options: RunOptions): Promise<RunOptions> {
  const safety = latestReport(folder)?.phases.at(-1);
  if (options.stopAtUs === undefined || safety?.name !== 'safety') return options;
  let lastUs = 0;
  for await (const { completedAtUs } of readHistory(folder.path)) lastUs = completedAtUs;
  const stopAtUs = Math.max(options.stopAtUs, lastUs - safety.fromUs);
  const planned = folder.readRecord().options;
  return stopAtUs < safetyLengthUs(planned) ? { ...options, stopAtUs } : planned;
}

interface ReplayWatch {
  readonly history: HistoryComparison;
  readonly progress: Progress;
  readonly files: Observer | undefined;
  stopping(): boolean;
}

/** An unfinished run is healed and checked, but its hash is taken where the saved one was. */
async function repeat(saved: SavedRun, { history, progress, files, stopping }: ReplayWatch) {
  const untilUs = Math.round(saved.summary.simulatedSeconds * SECOND_US);
  const isAborted = saved.summary.aborted === true;
  let reachedUs = 0;
  let atReport: { readonly hash: string; readonly events: number } | undefined;
  const observer: Observer = {
    ...UNWATCHED,
    operation(op) {
      if (atReport === undefined) history.add(op);
      files?.operation(op);
    },
    invocation: (invocation) => files?.invocation?.(invocation),
    ...(files && { log: (line) => files.log(line) }),
    step(state) {
      progress.update(state);
      reachedUs = state.nowUs;
      if (saved.state !== 'finished' && reachedUs >= untilUs) atReport ??= state.resultSoFar();
      void files?.step(state);
      return history.compareIfDue();
    },
    stopping: () => (isAborted && reachedUs >= untilUs) || stopping(),
  };
  const { options, kind } = await loadDefinitions(saved.options);
  const input = assemble(options, observer, drain, kind);
  const result = await runPhasesOnNode(input, { stopReason: stopReasonOf(saved) });
  await history.close();
  progress.done();
  const { hash, events } = atReport ?? result;
  return { hash, events, input, result };
}

function warningsOf(then: { readonly wavetank: string; readonly node: string }): string[] {
  const now = versions();
  const changes: string[] = [];
  if (then.wavetank !== now.wavetank) {
    changes.push(`the run was made by wavetank ${then.wavetank}, this is ${now.wavetank}`);
  }
  if (then.node !== now.node)
    changes.push(`the run was made on Node ${then.node}, not ${now.node}`);
  return changes;
}

/** Where two traces diverge, as one sentence, to the precision of their checkpoints. */
export function describeDivergence(
  saved: readonly Checkpoint[],
  now: readonly Checkpoint[],
): string {
  const shared = Math.min(saved.length, now.length);
  for (let i = 0; i < shared; i++) {
    const before = saved[i] as Checkpoint;
    if (before.hash !== (now[i] as Checkpoint).hash) return between(saved[i - 1], before);
  }
  const last = saved[shared - 1];
  if (last === undefined) return 'the traces have no checkpoint in common';
  const when = formatDuration(last.timeUs);
  return `the traces agree up to event ${last.events}, at ${when} of virtual time, and diverge after it`;
}

function between(same: Checkpoint | undefined, different: Checkpoint): string {
  const from = same ?? { events: 0, timeUs: 0 };
  return (
    `the traces diverge between events ${from.events} and ${different.events}, ` +
    `${formatDuration(from.timeUs)} to ${formatDuration(different.timeUs)} of virtual time`
  );
}
