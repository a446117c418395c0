import { setMaxListeners } from 'node:events';
import pLimit, { type LimitFunction } from 'p-limit';
import type { Anomaly } from '../../reports/model/shrink-report.ts';
import type { Branch, TrialAnswer } from '../../runner/run/trial.ts';
import type { WorkerTask } from '../../runner/worker/task.ts';
import { WorkerPool } from '../../runner/worker/worker-pool.ts';
import type { WorkerProgram } from '../../runner/worker/worker-process.ts';
import { sightingOf } from './anomaly.ts';
import type { FailingRun, PlannedOptions } from './failing-run.ts';

/** A trial that has not ended by then is taken for one that does not fail; wall ms. */
const PATIENCE_MS = 20_000;
/** A worker that was told to end and does not is killed after so long; wall ms. */
const GRACE_MS = 1000;

/** The workers, their number at a time, and the anomaly to look for. */
export interface TrialsRequest {
  readonly program: WorkerProgram;
  readonly jobs: number;
  readonly anomaly: Anomaly;
}

/** Tries runs in warm workers, each run once. */
export class Trials {
  /** Runs that were tried to their end. */
  count = 0;
  private readonly pool: WorkerPool;
  private readonly limit: LimitFunction;
  private readonly known = new Map<string, TrialAnswer>();

  constructor(private readonly request: TrialsRequest) {
    this.pool = new WorkerPool(request.program);
    this.limit = pLimit(request.jobs);
  }

  /** Result of a run; undefined if it did not come to its end before `stop`. */
  async answerTo(
    options: PlannedOptions,
    stop: AbortSignal,
    branch?: Branch,
  ): Promise<TrialAnswer | undefined> {
    const task = { trial: options, ...(branch === undefined ? {} : { branch }) };
    const key = JSON.stringify(task);
    return this.known.get(key) ?? this.limit(() => this.inWorker(task, key, stop));
  }

  /** See {@link import('./failing-run.ts').FirstFailing}: the others end when one is found. */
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
      const answer = await this.answerTo(options, (ends[at] as AbortController).signal);
      const run = answer && this.failing(options, answer);
      if (run === undefined || (first !== undefined && first.at < at)) return;
      first = { run, at };
      endFrom(at + 1);
    });
    await Promise.all(attempts);
    stop.removeEventListener('abort', endAll);
    return first?.run;
  }

  /** Ends the workers. Call when no trial is under way. */
  close(): Promise<void> {
    return this.pool.close();
  }

  private failing(options: PlannedOptions, answer: TrialAnswer): FailingRun | undefined {
    const sighting = sightingOf(this.request.anomaly, answer);
    if (sighting === undefined) return undefined;
    const { operations } = answer;
    const { atUs } = sighting;
    return { options, operations, ...(atUs === undefined ? {} : { brokeAtUs: atUs }) };
  }

  private async inWorker(
    task: WorkerTask,
    key: string,
    stop: AbortSignal,
  ): Promise<TrialAnswer | undefined> {
    if (stop.aborted) return undefined;
    setMaxListeners(0, stop);
    const limits = { timeoutMs: PATIENCE_MS, graceMs: GRACE_MS, stop };
    const end = await this.pool.perform(task, limits);
    if (end.kind !== 'answered' || end.answer.schema !== 'wavetank.trial/1') return undefined;
    if (end.answer.interrupted) return undefined;
    this.count++;
    this.known.set(key, end.answer);
    return end.answer;
  }
}
