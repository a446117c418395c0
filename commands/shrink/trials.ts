import { setMaxListeners } from 'node:events';
import pLimit, { type LimitFunction } from 'p-limit';
import { ifPossible } from '../../base/if-possible.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import type { FailedCheck } from '../../reports/model/shrink-report.ts';
import { findFailure, findHeadline } from '../../runner/run/failed-check.ts';
import type { Branch, TrialAnswer } from '../../runner/run/trial.ts';
import {
  type FailingRun,
  idleAmong,
  type PlannedOptions,
} from '../../runner/shrink/failing-run.ts';
import { removeRun } from '../../runner/store/remove-run.ts';
import { RunFolder, runsIn } from '../../runner/store/run-folder.ts';
import { runInWorker } from '../../runner/worker/run-in-worker.ts';
import type { WorkerTask } from '../../runner/worker/task.ts';
import { WorkerPool } from '../../runner/worker/worker-pool.ts';
import type { TaskLimits, WorkerProgram } from '../../runner/worker/worker-process.ts';

/** A worker that ignores the request to stop is killed after this time; wall ms. */
const GRACE_MS = 1000;

/** No machine counts as busier than this, so that the default budget has a limit too. */
const MAX_SLOWDOWN = 5;

/**
 * A candidate that hangs must not use up the budget, and a slow one must not count as passing.
 *
 * @param wallSeconds the wall time of the saved run
 */
export function trialTimeoutMs(wallSeconds: number): number {
  return Math.max(20, 5 * wallSeconds) * 1000;
}

export interface TrialWatcher {
  /** Called from the start of a trial with the completed fraction of its safety phase. */
  reached(options: PlannedOptions, part: number): void;
  ended(options: PlannedOptions, outcome: 'fails' | 'passes' | 'abandoned'): void;
}

/** A task of a worker that is a trial. */
type TrialTask = WorkerTask & { readonly trial: PlannedOptions };

export interface TrialsRequest {
  readonly program: WorkerProgram;
  /** Number of worker processes. */
  readonly jobs: number;
  /** The failure to look for. */
  readonly failedCheck: FailedCheck;
  /** Whether a candidate may also have a worse failure, as the saved run has. */
  readonly mayBeHidden?: boolean;
  /** Wall time after which a candidate is abandoned; ms. */
  readonly timeoutMs: number;
  readonly watcher?: TrialWatcher;
}

/** Runs trials in warm workers, and caches their results. */
export class Trials {
  /** Trials that finished. */
  count = 0;
  /** Trials that were abandoned at their timeout. */
  timedOut = 0;
  /** Their CPU time and their wall time, which is longer on a busy machine; ms. */
  private readonly spent = { cpuMs: 0, wallMs: 0 };
  private readonly pool: WorkerPool;
  private readonly limit: LimitFunction;
  private readonly known = new Map<string, TrialAnswer>();

  constructor(private readonly request: TrialsRequest) {
    this.pool = new WorkerPool(request.program);
    this.limit = pLimit(request.jobs);
  }

  /** How many times longer the trials have taken than on an idle machine. */
  get slowdown(): number {
    const { cpuMs, wallMs } = this.spent;
    return cpuMs === 0 ? 1 : Math.min(MAX_SLOWDOWN, Math.max(1, wallMs / cpuMs));
  }

  /** The result of a candidate; undefined if it timed out, or did not finish before `stop`. */
  run(
    options: PlannedOptions,
    stop: AbortSignal,
    branch?: Branch,
  ): Promise<TrialAnswer | undefined> {
    const task = { trial: options, ...(branch === undefined ? {} : { branch }) };
    return this.cached(task, stop, this.request.timeoutMs);
  }

  /** Like `run`, without the timeout. */
  runToEnd(options: PlannedOptions, stop: AbortSignal): Promise<TrialAnswer | undefined> {
    return this.cached({ trial: options }, stop, Number.POSITIVE_INFINITY);
  }

  /** See `FirstFailing`: later trials stop when one fails. */
  async firstFailing(
    candidates: readonly PlannedOptions[],
    stop: AbortSignal,
  ): Promise<FailingRun | undefined> {
    const ends = candidates.map(() => new AbortController());
    const endFrom = (at: number): void => {
      for (const end of ends.slice(at)) end.abort();
    };
    const endAll = (): void => endFrom(0);
    stop.addEventListener('abort', endAll);
    if (stop.aborted) endAll();
    let first: { readonly run: FailingRun; readonly at: number } | undefined;
    const attempts = candidates.map(async (options, at) => {
      const answer = await this.run(options, (ends[at] as AbortController).signal);
      const run = answer && this.failingRun(options, answer);
      if (run === undefined || (first !== undefined && first.at < at)) return;
      first = { run, at };
      endFrom(at + 1);
    });
    await Promise.all(attempts);
    stop.removeEventListener('abort', endAll);
    return first?.run;
  }

  /**
   * Runs a candidate as `run` would, with a folder in `out`; undefined if it did not finish.
   * Such a run is deleted, because its page would show checks that were never completed.
   */
  async save(
    options: PlannedOptions,
    out: string,
    stop: AbortSignal,
  ): Promise<RunSummary | undefined> {
    if (stop.aborted) return undefined;
    const limits = { timeoutMs: this.request.timeoutMs, graceMs: GRACE_MS, stop };
    const earlier = runsIn(out);
    const end = await runInWorker(this.pool, options, out, limits);
    const summary = end.kind === 'verdict' ? end.summary : undefined;
    if (summary !== undefined && isFinished(summary)) return summary;
    for (const run of runsIn(out)) if (!earlier.includes(run)) removeRun(run);
    return undefined;
  }

  /** Stops the workers, and with them any trial that is still running. */
  close(): Promise<void> {
    return this.pool.close();
  }

  /** The run of a trial, if it has the failure. */
  failingRun(options: PlannedOptions, result: TrialAnswer): FailingRun | undefined {
    const failure = this.failureIn(result);
    if (failure === undefined) return undefined;
    const { operations, actedAtUs = [] } = result;
    const { atUs } = failure;
    const idleFaults = idleAmong(actedAtUs, atUs);
    return {
      options,
      operations,
      idleFaults,
      ...(atUs === undefined ? {} : { violationAtUs: atUs }),
    };
  }

  private failureIn(result: TrialAnswer): FailedCheck | undefined {
    const { failedCheck, mayBeHidden } = this.request;
    return (mayBeHidden ? findFailure : findHeadline)(failedCheck, result);
  }

  private async cached(
    task: TrialTask,
    stop: AbortSignal,
    timeoutMs: number,
  ): Promise<TrialAnswer | undefined> {
    const key = JSON.stringify(task);
    const result =
      this.known.get(key) ?? (await this.limit(() => this.watched(task, stop, timeoutMs)));
    if (result !== undefined) this.known.set(key, result);
    return result;
  }

  private async watched(
    task: TrialTask,
    stop: AbortSignal,
    timeoutMs: number,
  ): Promise<TrialAnswer | undefined> {
    if (stop.aborted) return undefined;
    const { watcher } = this.request;
    const reached = (part: number): void => watcher?.reached(task.trial, part);
    reached(0);
    const startedMs = performance.now();
    const limits = { timeoutMs: timeoutMs * this.slowdown, graceMs: GRACE_MS, stop, reached };
    const answer = await this.inWorker(task, limits);
    if (answer?.cpuSeconds !== undefined) {
      this.spent.cpuMs += 1000 * answer.cpuSeconds;
      this.spent.wallMs += performance.now() - startedMs;
    }
    const outcome = answer && (this.failureIn(answer) ? 'fails' : 'passes');
    watcher?.ended(task.trial, outcome ?? 'abandoned');
    return answer;
  }

  private async inWorker(task: TrialTask, limits: TaskLimits): Promise<TrialAnswer | undefined> {
    setMaxListeners(0, limits.stop);
    const end = await this.pool.perform(task, limits);
    if (end.kind === 'hung') this.timedOut++;
    if (end.kind !== 'answered' || end.answer.schema !== 'wavetank.trial/1') return undefined;
    if (end.answer.interrupted) {
      if (end.late) this.timedOut++;
      return undefined;
    }
    this.count++;
    return end.answer;
  }
}

/** A worker that was stopped leaves the page of a running or an interrupted run. */
function isFinished({ runDir, interrupted, endedEarly }: RunSummary): boolean {
  const report = ifPossible(() => new RunFolder(runDir).readReport());
  return (
    report !== undefined && !report.running && !interrupted && endedEarly?.reason !== 'interrupt'
  );
}
