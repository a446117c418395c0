/**
 * A *soak* runs many seeds, each with its own generated settings and faults (`generate-run.ts`).
 * The ranges from which those are generated are the *swarm*, as in swarm testing (`swarm.ts`). The
 * result of each seed is appended to a log (`results-log.ts`), so that an interrupted soak can
 * resume and its report can be composed again (`soak-report.ts`).
 */
import { setMaxListeners } from 'node:events';
import { SECOND_US } from '../../../base/time-units.ts';
import { causeKeyOf } from '../../../reports/failures/cause-key.ts';
import type { RunningSeed } from '../../../reports/model/soak-page.ts';
import { oneLine } from '../../../reports/terminal/terminal.ts';
import { targetOf } from '../../settings/target.ts';
import { StoreError } from '../../store/store-error.ts';
import { upgradedSeed } from '../../store/upgrade/soak-results.ts';
import { setLongTimeout } from '../../worker/long-timer.ts';
import type { FinishReason } from '../../worker/task.ts';
import type { TaskLimits } from '../../worker/worker-process.ts';
import { lockFolder } from '../folder/folder-lock.ts';
import {
  elapsedSeconds,
  isFinal,
  ResultsLog,
  type SeedResult,
  sortBySeed,
  worstPerSeed,
} from '../folder/results-log.ts';
import { SOAK_FILES, type SoakFolder } from '../folder/soak-folder.ts';
import { LONG_RUN_US } from '../long-runs.ts';
import { hasOtherGenerator } from '../swarm.ts';
import { recoverFinding, type SeedEnd, type SeedRunner } from './run-seed.ts';
import { describeSeed } from './running-seeds.ts';
import type { SoakProgress } from './soak-progress.ts';

/**
 * A soak runs many seeds, each with its own configuration, in worker processes.
 *
 * ```
 *   seeds ──▶ run-seed.ts, one per worker at a time ──▶ one line in the results log
 * ```
 *
 * 1. Runs are isolated in worker processes, so that one that exhausts memory, hangs or crashes
 *    cannot cost the result of another seed. Workers are reused (`worker-pool.ts`) to keep their
 *    compiled code.
 * 2. A result is on disk before the next seed starts (`results-log.ts`), so an interrupted soak can
 *    resume with the remaining seeds.
 * 3. Runs that pass are counted and deleted; the others are saved.
 * 4. When the time is up, or on the first interrupt, running seeds end their workload, heal and
 *    check. They count for the time that they covered, so hours of work are not lost.
 * 5. `soak-report.ts` summarises the log: the failures grouped by cause (`soak-failures.ts`),
 *    or a bound on the failure rate if there are none.
 *
 * No failure is lost when a worker dies: it is in the run's record, or the history on disk is
 * checked again (`../../run/check-partial-run.ts`). Processes may share a results folder: `mkdir`
 * claims each folder, and files are replaced by renaming.
 *
 * Seeds are independent. The simulator's state is held in generators, which cannot be cloned, so a
 * branch from an interesting run would cost as much as a new seed, and vary less.
 */

/** Wall time (ms) before which a seed is not cut short, so that short seeds always run in full. */
export const LEAST_SEED_MS = 30_000;

/** The seeds to run, the folder for them, and the limits. */
export interface SoakRequest {
  readonly folder: SoakFolder;
  readonly seeds: readonly string[];
  /** Number of seeds that run concurrently. */
  readonly jobs: number;
  /** Wall time limit for one run, in ms. */
  readonly timeoutMs: number;
  /** Wall time between asking a worker to stop and killing it, in ms. */
  readonly graceMs?: number;
  /** Wall time that a seed gets even if the soak's time is up, in ms. */
  readonly leastSeedMs?: number;
  /** Wall time that the checks may wait after a workload, in ms. */
  readonly checksMs?: number;
  /** Wall time after which the soak ends, in ms; undefined: no limit. */
  readonly forMs: number | undefined;
  /** Whether the soak ends with its first failure. */
  readonly untilFailure?: boolean;
  /** Whether to also save runs that pass. */
  readonly keepPassing: boolean;
  /** Closed at the end. */
  readonly runner: SeedRunner;
  readonly progress: SoakProgress;
  /** Called when the first seeds have started; returns a function that is called at its end. */
  readonly watch?: (soFar: () => SoakSoFar) => () => void;
  /** Aborted on the first interrupt, which lets the running seeds heal and check. */
  readonly stop: AbortSignal;
  /** Aborted on the second interrupt, which kills the workers. */
  readonly kill?: AbortSignal;
  /** Wall clock, in ms. */
  readonly now: () => number;
}

/**
 * Why a soak ended: all seeds finished, `--until-failure` found one, `--for` expired, it was
 * interrupted, or its folder could not be written.
 */
export type SoakEnding = 'complete' | 'failure' | 'time' | 'stopped' | 'failed';

/** Runs saved per failure; the others can be reproduced from their commands. */
const SAVED_PER_FAILURE = 20;

export interface SoakEnd {
  readonly ending: SoakEnding;
  /** The error, if the ending is `failed`. */
  readonly error?: string;
  /** Shards that a merge did not get, such as `3/8`. */
  readonly missing?: readonly string[];
  /** Results of all sessions, sorted by seed. */
  readonly results: readonly SeedResult[];
  /** Wall time over all sessions. */
  readonly wallSeconds: number;
}

/** The state of a soak that is running. */
export interface SoakSoFar extends Pick<SoakEnd, 'results' | 'wallSeconds'> {
  readonly running: readonly RunningSeed[];
}

interface SeedInProgress {
  readonly startedMs: number;
  readonly finish: AbortController;
  state: RunningSeed;
  timer?: NodeJS.Timeout;
}

/**
 * Runs every seed that has no result yet. A worker failure is recorded as a result, and a write
 * error ends the soak. Throws a `StoreError` if the folder is not writable at the start.
 */
export async function soak(request: SoakRequest): Promise<SoakEnd> {
  const { folder } = request;
  const taken = new AbortController();
  const release = await lockFolder(folder.file(SOAK_FILES.lock), () => taken.abort());
  try {
    const log = new ResultsLog(folder.file(SOAK_FILES.results));
    return await new Soak(request, log, taken.signal).run();
  } finally {
    release();
  }
}

class Soak {
  private readonly startedMs: number;
  /** Wall time of earlier sessions. */
  private readonly earlierSeconds: number;
  /** Stops the workers, on the second interrupt or an error of the soak itself. */
  private readonly end = new AbortController();
  /** Number of failed runs in this session, by signature. */
  private readonly savedRuns = new Map<string, number>();
  private readonly running = new Map<string, SeedInProgress>();
  private isTimeUp = false;
  private hasFirstFailure = false;
  private failure: { readonly error: unknown } | undefined = undefined;

  /** @param taken aborted if another soak took the folder while this process was suspended */
  constructor(
    private readonly request: SoakRequest,
    private readonly log: ResultsLog,
    taken: AbortSignal,
  ) {
    this.startedMs = request.now();
    this.earlierSeconds = elapsedSeconds(log.results);
    // Every worker adds a listener.
    setMaxListeners(0, this.end.signal, ...(request.kill === undefined ? [] : [request.kill]));
    request.stop.addEventListener('abort', () => {
      for (const { finish } of this.running.values())
        finish.abort('interrupt' satisfies FinishReason);
    });
    request.kill?.addEventListener('abort', () => this.end.abort());
    taken.addEventListener('abort', () => {
      this.fail(new StoreError(request.folder.path, new Error('another soak took the folder')));
    });
  }

  async run(): Promise<SoakEnd> {
    const { seeds, jobs, progress, forMs = Number.POSITIVE_INFINITY, watch } = this.request;
    await this.recoverResults().catch((error: unknown) => this.fail(error));
    const before = worstPerSeed(this.log.results).filter(isFinal);
    const done = new Set(before.map(({ seed }) => seed));
    const left = seeds.filter((seed) => !done.has(seed));
    for (const result of before) this.noteFailure(result);
    progress.begin(before, left.length);
    const running = (): RunningSeed[] => [...this.running.values()].map(({ state }) => state);
    const cancelDeadline = setLongTimeout(() => {
      this.isTimeUp = true;
      this.finishRunningSeeds();
    }, forMs);
    // One shared iterator: a promise for each of a million seeds would take a gigabyte.
    const queue = left.values();
    const lanes = Array.from({ length: jobs }, () => this.runQueue(queue));
    const unwatch = watch?.(() => ({ ...this.totals(), running: running() }));
    await Promise.all(lanes);
    cancelDeadline();
    unwatch?.();
    await this.request.runner.close();
    await this.addLateFailures().catch((error: unknown) => this.fail(error));
    progress.done();
    const closed = this.close();
    return { ...this.ending(left.length + done.size), ...closed };
  }

  /** Recovers results that earlier sessions did not log, and deletes their unfinished runs. */
  private async recoverResults(): Promise<void> {
    const { folder } = this.request;
    await this.addLateFailures();
    const done = new Map(this.log.results.map((result) => [result.seed, result]));
    for (const seed of folder.savedSeeds()) {
      const logged = done.get(seed);
      const isOpen = logged === undefined || !isFinal(logged);
      const found = isOpen ? await recoverFinding(folder.runsOf(seed)) : undefined;
      if (found !== undefined) this.log.add(this.kept(found));
      else if (!logged?.runDir) folder.removeRuns(seed);
    }
  }

  /**
   * A local cluster outlives a valid seed. If it fails before another seed takes it, its worker
   * saves a second run of that seed.
   */
  private async addLateFailures(): Promise<void> {
    const { folder, progress } = this.request;
    if (targetOf(folder.plan.swarm.pins).place.kind !== 'local') return;
    const saved = new Set(folder.savedSeeds());
    for (const { seed, outcome } of worstPerSeed(this.log.results)) {
      const isOver = outcome === 'valid' && saved.has(seed) && !this.running.has(seed);
      const found = isOver ? await recoverFinding(folder.runsOf(seed)) : undefined;
      if (found === undefined) continue;
      const result = this.kept(found);
      this.log.add(result);
      this.noteFailure(result);
      progress.say(`seed ${seed} failed after its end: ${oneLine(result.cause)}`);
    }
  }

  /** Closes the log, which retries any write that failed on a full disk. */
  private close(): Pick<SoakEnd, 'results' | 'wallSeconds'> {
    try {
      this.log.close();
    } catch (error) {
      this.fail(error);
    }
    return this.totals();
  }

  private totals(): Pick<SoakEnd, 'results' | 'wallSeconds'> {
    return { results: sortBySeed(worstPerSeed(this.log.results)), wallSeconds: this.soakSeconds() };
  }

  private ending(seeds: number): Pick<SoakEnd, 'ending' | 'error'> {
    const { failure } = this;
    if (failure?.error instanceof StoreError) {
      return { ending: 'failed', error: failure.error.message };
    }
    if (failure !== undefined) throw failure.error;
    if (worstPerSeed(this.log.results).filter(isFinal).length >= seeds)
      return { ending: 'complete' };
    if (this.request.stop.aborted) return { ending: 'stopped' };
    return { ending: this.hasFirstFailure ? 'failure' : 'time' };
  }

  /** Records the first error and stops the workers. */
  private fail(error: unknown): void {
    this.failure ??= { error };
    this.end.abort();
  }

  private async runQueue(queue: Iterable<string>): Promise<void> {
    for (const seed of queue) {
      const isStopped = this.end.signal.aborted || this.request.stop.aborted;
      if (isStopped || this.isPastDeadline() || this.hasFirstFailure) return;
      await this.oneSeed(seed);
    }
  }

  private async oneSeed(seed: string): Promise<void> {
    const { progress, now } = this.request;
    const running: SeedInProgress = {
      startedMs: now(),
      finish: new AbortController(),
      state: describeSeed(seed),
    };
    this.running.set(seed, running);
    progress.started(seed);
    try {
      const result = await this.resultOf(seed, this.limitsOf(seed, running));
      if (result !== undefined) this.log.add(result);
      if (result?.runDir === '') this.request.folder.removeRuns(seed);
      if (result !== undefined) this.noteFailure(result);
      progress.ended(seed, result);
      await this.addLateFailures();
    } catch (error) {
      this.fail(error);
    } finally {
      clearTimeout(running.timer);
      this.running.delete(seed);
    }
  }

  private limitsOf(seed: string, running: SeedInProgress): TaskLimits {
    const { timeoutMs, graceMs, checksMs, kill, progress } = this.request;
    return {
      timeoutMs,
      graceMs,
      checksMs,
      finish: running.finish.signal,
      stop: this.end.signal,
      kill,
      reached: (part, run) => {
        running.state = describeSeed(seed, part, run);
        progress.reached(running.state);
        // With a base, only the end of the seed tells whether a violation fails it.
        const isFailure = this.request.folder.plan.swarm.pins.base === undefined;
        if (isFailure && running.state.violations.length > 0)
          this.noteFailure({ verdict: 'invalid' });
      },
    };
  }

  private noteFailure({ verdict }: Pick<SeedResult, 'verdict'>): void {
    if (verdict !== 'invalid' || this.request.untilFailure !== true) return;
    this.hasFirstFailure = true;
    this.finishRunningSeeds();
  }

  private finishRunningSeeds(): void {
    const { leastSeedMs = LEAST_SEED_MS, now } = this.request;
    for (const running of this.running.values()) {
      const finish = (): void => running.finish.abort('wall-time' satisfies FinishReason);
      running.timer ??= setTimeout(finish, Math.max(0, running.startedMs + leastSeedMs - now()));
    }
  }

  private isPastDeadline(): boolean {
    const { forMs, now } = this.request;
    return this.isTimeUp || (forMs !== undefined && now() - this.startedMs >= forMs);
  }

  private soakSeconds(): number {
    return this.earlierSeconds + (this.request.now() - this.startedMs) / 1000;
  }

  /** Undefined if the seed was interrupted. */
  private async resultOf(seed: string, limits: TaskLimits): Promise<SeedResult | undefined> {
    const { folder, keepPassing, runner, progress } = this.request;
    const { plan } = folder;
    // Nothing has tried to start a local cluster before its first seed.
    const isFirst =
      targetOf(plan.swarm.pins).place.kind === 'local' && this.log.results.length === 0;
    const out = folder.runsOf(seed);
    const end = await runner.run(seed, { plan, limits, keepPassing, out, isFirst });
    if (end === undefined || wasCutTooShort(end)) {
      if (end !== undefined)
        progress.say(`seed ${seed} was cut too short to count: ${oneLine(end.cause)}`);
      folder.removeRuns(seed);
      return undefined;
    }
    // The workers of a queue may have another release.
    const ended = upgradedSeed(end);
    const result = this.kept(
      hasOtherGenerator(plan.swarm) ? { ...ended, newerGenerator: true } : ended,
    );
    return keepPassing || this.shouldSave(result) ? result : { ...result, runDir: '' };
  }

  /** Limits the saved runs per failure, so that a case that always fails cannot fill the disk. */
  private shouldSave(result: SeedResult): boolean {
    let isWanted = false;
    const failing = result.violations?.filter(({ isExpected }) => !isExpected) ?? [];
    // A summary names a seed for each harm of a cause, and that seed needs its run.
    for (const key of new Set(failing.map((one) => `${causeKeyOf(one)} ${one.rule} ${one.harm}`))) {
      const alike = this.savedRuns.get(key) ?? 0;
      this.savedRuns.set(key, alike + 1);
      isWanted ||= alike < SAVED_PER_FAILURE;
    }
    // The bug report of an inherited or unconfirmed finding is in the first run that has it.
    for (const { signature, label } of result.violations ?? []) {
      if (label === undefined || this.savedRuns.has(signature)) continue;
      this.savedRuns.set(signature, 1);
      isWanted = true;
    }
    return isWanted;
  }

  private kept(end: SeedEnd): SeedResult {
    const runDir = this.request.folder.relative(end.runDir);
    return { ...end, runDir, soakSeconds: this.soakSeconds() };
  }
}

/** An inconclusive run that was given only minutes says nothing about its seed. */
function wasCutTooShort({ endedEarly, outcome, simulatedSeconds }: SeedEnd): boolean {
  return endedEarly === true && outcome === 'unknown' && simulatedSeconds * SECOND_US < LONG_RUN_US;
}
