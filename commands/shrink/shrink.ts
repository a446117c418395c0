import { dirname, join, relative } from 'node:path';
import { counted } from '../../base/counted.ts';
import { ifPossible } from '../../base/if-possible.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { UsageError } from '../../base/usage-error.ts';
import type { FailedCheck, ShrinkReport } from '../../reports/model/shrink-report.ts';
import { actingTimes } from '../../reports/wording/plan-outcome.ts';
import { pageOf, render } from '../../runner/report/render.ts';
import { readStoredReport } from '../../runner/report/stored-report.ts';
import { numberedChecks, withAnyHarm } from '../../runner/run/failed-check.ts';
import { loadDefinitions } from '../../runner/run/load-definitions.ts';
import type { TrialAnswer } from '../../runner/run/trial.ts';
import { decidePlan } from '../../runner/settings/decide-plan.ts';
import { DEFAULTS } from '../../runner/settings/defaults.ts';
import { scaledMemory } from '../../runner/settings/production-sizes.ts';
import { isOpenEnded, safetyLengthUs } from '../../runner/settings/run-length.ts';
import { type FailingRun, type FirstFailing, idleAmong } from '../../runner/shrink/failing-run.ts';
import { firstCuts, reduce } from '../../runner/shrink/reduce.ts';
import { sizeOfRun } from '../../runner/shrink/reduce-load.ts';
import { endedAfter } from '../../runner/shrink/timeline.ts';
import { FILES, RunFolder } from '../../runner/store/run-folder.ts';
import { whyUnfinished } from '../../runner/store/run-status.ts';
import {
  readShrinkReport,
  shrunkFolder,
  writeShrinkReport,
  writeShrunkRun,
} from '../../runner/store/shrunk-files.ts';
import {
  describeTraceChange,
  readStoredRun,
  savedPlan,
  type TraceChange,
} from '../../runner/store/stored-run.ts';
import { ownProgram } from '../../runner/worker/worker-process.ts';
import { BudgetLimits } from './budget-limits.ts';
import { contributionsTo } from './contributions.ts';
import { pointOfNoReturn } from './point-of-no-return.ts';
import { defaultBudgetMs } from './shrink-options.ts';
import { Trials, type TrialWatcher, trialTimeoutMs } from './trials.ts';

/**
 * Finds the smallest run that fails in the same way as a saved one.
 *
 * ```
 *   saved run ──▶ reduce.ts: remove something ──▶ trials.ts: does it still fail? ──▶ a plan,
 *                    ▲                                  │ yes: continue from it       a config,
 *                    └──────────────────────────────────┘                             a table
 * ```
 *
 * 1. `large-cuts.ts` tries short runs without faults, with few clients, and on single nodes.
 *    The run is then truncated just after the violation of its
 *    failure, so that later trials are short.
 *    If that comes after more than ten virtual minutes, the last round of faults is tried alone
 *    first (`around-violation.ts`), and for a quota check a lower quota.
 *    Then `fewer-faults.ts` removes the faults that have not acted, and large groups of others.
 * 2. `reductions.ts` proposes smaller runs, simplest first: fewer faults, clients and rows, less
 *    time, fewer nodes, fewer operations. One that fails is the new best, and the search restarts.
 *    Seeded defects and keys are removed too, and finally other seeds are tried.
 *    The best is then saved as a run of its own, with a report.
 * 3. `point-of-no-return.ts` finds the time at which the failure became inevitable, with at most
 *    32 runs.
 * 4. `contributions.ts` removes each remaining fault and seeded defect in turn, and finds the
 *    thresholds of the faults' parameters.
 *
 * Only a run with the same headline counts as failing, unless a later failure was chosen: see
 * `runner/run/failed-check.ts`.
 */

/** Shares of the budget after which reduction ends, and after which the table is started. */
const SHARE_OF_REDUCTION = 0.85;
const SHARE_BEFORE_TABLE = 0.95;
/** Shares of the budget that repeating the saved run may take, by its trace version. */
const SHARE_OF_FIRST_RUN = { same: 0.03, other: 0.2 };
/** The faults come from the plan. */
const NO_NEMESES = { nemeses: [], nemesisMode: DEFAULTS.nemesisMode } as const;
/** Time reserved for the workers to exit; wall ms. */
const MARGIN_MS = 1000;

interface ShrinkRequest {
  readonly folder: RunFolder;
  /** The number of the failure in the result of the run; absent: the first. */
  readonly failure?: number | undefined;
  /** Wall time, in ms; absent: {@link defaultBudgetMs}. */
  readonly budgetMs?: number | undefined;
  /** Number of worker processes. */
  readonly jobs: number;
  /** Aborted on interruption: the smallest run so far is saved. */
  readonly stop: AbortSignal;
  /**
   * Called first, with the budget and the wall time of the saved run up to its failure, in ms, and
   * with the shrunk run from which it continues.
   */
  readonly begin?: (budgetMs: number, trialMs: number, earlier?: FailingRun) => void;
  readonly watcher?: TrialWatcher;
  /** Called with each smaller run that still fails. */
  readonly smaller: (run: FailingRun) => void;
  /** Called with warnings. */
  readonly warn: (text: string) => void;
}

/** The saved run itself did not fail again. */
export interface NotReproduced {
  readonly failedCheck: FailedCheck;
  /** Its new result; absent if it did not finish in time. */
  readonly result?: TrialAnswer;
}

/**
 * Shrinks a simulated run and writes the result into its folder. It continues an earlier search that
 * was cut short. Throws a `UsageError` for a run that did not fail, or that cannot be run again.
 */
export async function shrink(request: ShrinkRequest): Promise<ShrinkReport | NotReproduced> {
  const original = await failureIn(request.folder, request.failure ?? 1);
  const earlier = original.traceChange ? undefined : await unfinishedSearch(request);
  const continued = earlier && (await search(request, original, earlier));
  // After a change to the user's case, the original run may fail although the smaller one does not.
  const isOutdated = continued && 'failedCheck' in continued && continued.result !== undefined;
  return continued && !isOutdated ? continued : search(request, original);
}

/** The smallest run that an earlier search has saved. */
interface EarlierRun extends SavedFailure {
  /** The path of its page. */
  readonly page: string;
}

async function unfinishedSearch({
  folder,
  failure = 1,
}: ShrinkRequest): Promise<EarlierRun | undefined> {
  const found = ifPossible(() => readShrinkReport(folder.path));
  // The failures of a shrunk run have other numbers.
  if (!found?.report || found.ending === 'complete' || Math.max(found.failure ?? 1, failure) > 1)
    return undefined;
  const page = join(folder.path, found.report);
  // The user may have deleted that run.
  const saved = await failureIn(new RunFolder(dirname(page)), 1).catch(() => undefined);
  return saved && { ...saved, page };
}

async function search(
  request: ShrinkRequest,
  original: SavedFailure,
  earlier?: EarlierRun,
): Promise<ShrinkReport | NotReproduced> {
  const { folder, stop, warn, failure = 1 } = request;
  const startedMs = performance.now();
  const { failedCheck, traceChange } = original;
  const { start, wallSeconds, trialMs } = earlier ?? original;
  const { budgetMs = defaultBudgetMs(trialMs) } = request;
  request.begin?.(budgetMs, trialMs, earlier?.start);
  if (traceChange !== undefined) warn(describeTraceChange(traceChange));
  const timeoutMs = trialTimeoutMs(wallSeconds);
  const sought = { failedCheck, mayBeHidden: failure > 1 };
  const trials = new Trials({ ...request, ...sought, program: ownProgram(), timeoutMs });
  const time = budgetMs - MARGIN_MS;
  const limits = new BudgetLimits(stop, () => stretchOf(request, trials));
  const reducing = limits.after(time * SHARE_OF_REDUCTION);
  const branching = limits.after(time * SHARE_BEFORE_TABLE);
  const explaining = limits.after(time);
  const firstFailing = announcing(request, trials, reducing);
  try {
    const isCheap = wallSeconds * 1000 < time * shareOfFirstRun(traceChange);
    const looksFirst = isCheap && (await firstCuts(start, firstFailing)) === start;
    const first = looksFirst ? await confirm(trials, start, failedCheck, explaining) : start;
    if ('failedCheck' in first) return first;
    const reduced = await reduce(first, firstFailing, () => reducing.aborted);
    const ending = stop.aborted ? 'stopped' : reducing.aborted ? 'time' : 'complete';
    const best =
      reduced === start ? await confirm(trials, start, failedCheck, explaining) : reduced;
    if ('failedCheck' in best) return best;
    const paths = writeShrunkRun(folder.path, best.options);
    const page = best === start ? earlier?.page : await savedPage(trials, best, folder, explaining);
    const quota = quotaChange(original.start, best);
    const noReturn = await pointOfNoReturn(best, failedCheck, (branch) =>
      trials.run(best.options, branching, branch),
    );
    // After an incomplete reduction, the table would list faults that the run does not need.
    const contributions = await contributionsTo(best.options, failedCheck, async (options) =>
      ending === 'complete' || options.plan === best.options.plan
        ? trials.run(options, explaining)
        : undefined,
    );
    const report: ShrinkReport = {
      schema: 'wavetank.shrink/1',
      ...failedCheck,
      run: folder.path,
      ...(failure > 1 && { failure }),
      ending,
      before: sizeOfRun(original.start),
      ...(earlier && { continuedFrom: sizeOfRun(start) }),
      after: sizeOfRun(best),
      ...(quota && { quota }),
      contributions,
      ...(noReturn === undefined ? {} : { noReturn }),
      trials: trials.count,
      ...(trials.timedOut === 0 ? {} : { timedOut: trials.timedOut }),
      wallSeconds: (performance.now() - startedMs) / 1000,
      ...paths,
      ...(page && { report: relative(folder.path, page) }),
    };
    writeShrinkReport(report);
    // An older page embeds the only simulator that can repeat its run, so it is left alone.
    if (traceChange === undefined) addToPage(folder, warn);
    return report;
  } finally {
    limits.cancel();
    await trials.close();
  }
}

/** Tries candidates, and tells the caller of each smaller run that fails. */
function announcing({ smaller }: ShrinkRequest, trials: Trials, stop: AbortSignal): FirstFailing {
  return async (candidates) => {
    const found = await trials.firstFailing(candidates, stop);
    if (found !== undefined) smaller(found);
    return found;
  };
}

/** Saves the shrunk run, and returns the path of its page if it has finished and failed. */
async function savedPage(
  trials: Trials,
  { options }: FailingRun,
  folder: RunFolder,
  stop: AbortSignal,
): Promise<string | undefined> {
  const saved = await trials.save(options, shrunkFolder(folder.path), stop);
  return saved?.verdict === 'invalid' && saved.report !== '' ? saved.report : undefined;
}

/**
 * After a fix or an upgrade the failure may be gone. So a cheap run is repeated as it is, unless one
 * of the first cuts already fails.
 */
function shareOfFirstRun(traceChange: TraceChange | undefined): number {
  return traceChange === undefined ? SHARE_OF_FIRST_RUN.same : SHARE_OF_FIRST_RUN.other;
}

/** Renders the run's page again, which then shows the shrunk run. A running run does so itself. */
function addToPage(folder: RunFolder, warn: ShrinkRequest['warn']): void {
  const original = folder.readReport();
  if (original === undefined) return;
  if (original.running === undefined) {
    for (const warning of render(folder, original).summary.warnings ?? []) warn(warning);
    return;
  }
  const report = readStoredReport(folder.path);
  if (report.running === undefined) folder.write(FILES.html, pageOf(folder, report));
}

function quotaChange({ quotaBytes: before }: FailingRun, best: FailingRun): ShrinkReport['quota'] {
  const after = scaledMemory(best.options).memQuotaBytes;
  return before !== undefined && after !== undefined && after < before
    ? { before, after }
    : undefined;
}

/** Runs the saved run itself, however long it takes within the budget. */
async function confirm(
  trials: Trials,
  { options }: FailingRun,
  failedCheck: FailedCheck,
  stop: AbortSignal,
): Promise<FailingRun | NotReproduced> {
  const result = await trials.runToEnd(options, stop);
  if (result === undefined) return { failedCheck };
  return trials.failingRun(options, result) ?? { failedCheck, result };
}

/** A saved run that failed. */
interface SavedFailure {
  readonly start: FailingRun;
  readonly failedCheck: FailedCheck;
  readonly wallSeconds: number;
  /** The part of its wall time that passed before the failure; ms. */
  readonly trialMs: number;
  readonly traceChange: TraceChange | undefined;
}

/** Reads a saved run, and turns its nemeses into an explicit plan. */
async function failureIn(folder: RunFolder, number: number): Promise<SavedFailure> {
  const stored = await readStoredRun(folder);
  const { options, summary, traceChange } = stored;
  const failures = summary ? numberedChecks(summary) : [];
  if (summary === undefined || failures[0] === undefined) {
    const ending = whyUnfinished(stored) ?? `the run ended ${stored.verdict}`;
    throw new UsageError(`${folder.path}: ${ending}: there is no failure to shrink`);
  }
  if (number > failures.length) {
    const has = counted(failures.length, 'failure');
    throw new UsageError(
      `--failure: ${folder.path} has ${has}: give a number up to ${failures.length}`,
    );
  }
  const headline = failures[number - 1];
  if (headline === undefined)
    throw new UsageError(`--failure: only a replay shows failure ${number}: choose another one`);
  const { atUs: _, ...failedCheck } = traceChange === undefined ? headline : withAnyHarm(headline);
  const { ok, fail, info } = summary.operations;
  const loaded = await loadDefinitions(options);
  const violationAtUs = violationTime(folder, headline);
  // Made explicit, because only the definition of a case knows its default number of clients.
  const { concurrency } = loaded.kind.defaults(options);
  const caseOverrides = { concurrency, ...options.caseOverrides };
  const quotaBytes = failedCheck.check.startsWith('quota.') ? (summary.memory?.quota ?? 0) : 0;
  const plan = isOpenEnded(options) ? await savedPlan(folder, stored) : decidePlan(loaded.options);
  const planned = { ...options, ...NO_NEMESES, caseOverrides, plan };
  // A run that ended early is shrunk as one with that run time.
  const whole =
    options.stopAtUs === undefined ? planned : endedAfter(planned, safetyLengthUs(options));
  const { faults = [], phases = [] } = folder.readReport() ?? {};
  const setupUs = phases[0]?.untilUs;
  const start: FailingRun = {
    options: whole,
    idleFaults: idleAmong(actingTimes(whole.plan.faults, faults, setupUs ?? 0), violationAtUs),
    operations: ok + fail + info + (summary.unfinishedOperations ?? 0),
    ...(violationAtUs === undefined ? {} : { violationAtUs }),
    setupUs,
    ...(quotaBytes > 0 && { quotaBytes }),
  };
  const { wallSeconds, simulatedSeconds } = summary;
  const part = Math.min(1, (violationAtUs ?? Infinity) / SECOND_US / simulatedSeconds);
  return { start, failedCheck, wallSeconds, trialMs: wallSeconds * 1000 * part, traceChange };
}

/** When a saved run failed, in virtual µs from the start of the safety phase. */
function violationTime(folder: RunFolder, headline: FailedCheck): number | undefined {
  const { checks = [], phases = [] } = folder.readReport() ?? {};
  const { check, atUs = checks.find(({ name }) => name === check)?.atUs } = headline;
  const safety = phases.find(({ name }) => name === 'safety');
  return atUs === undefined || safety === undefined ? undefined : atUs - safety.fromUs;
}

/** A given budget is wall time. The default one stands for trials, which a busy machine delays. */
function stretchOf({ budgetMs }: ShrinkRequest, { slowdown }: Trials): number {
  return budgetMs === undefined ? slowdown : 1;
}
