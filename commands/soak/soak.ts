import { setMaxListeners } from 'node:events';
import { StoreError } from '../../runner/store/store-error.ts';
import { lockFolder } from './folder-lock.ts';
import { elapsedSeconds, ResultsLog, type SeedResult, sortBySeed } from './results-log.ts';
import { recoverFinding, type SeedEnd, type SeedRunner } from './run-seed.ts';
import { SOAK_FILES, type SoakFolder } from './soak-folder.ts';
import type { SoakProgress } from './soak-progress.ts';
import { signatureOf } from './soak-signature.ts';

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
 * 4. `soak-report.ts` summarises the log: the failures grouped by signature (`soak-signature.ts`),
 *    or a bound on the failure rate if there are none.
 */

/** Time for a stopped worker to check and save its run; wall ms. */
const GRACE_MS = 10_000;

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
  /** Wall time after which no new seed starts, in ms; undefined: no limit. */
  readonly forMs: number | undefined;
  /** Whether to start no new seed after the first failure. */
  readonly untilFailure?: boolean;
  /** Whether to also save runs that pass. */
  readonly keepPassing: boolean;
  /** Closed at the end. */
  readonly runner: SeedRunner;
  readonly progress: SoakProgress;
  /** Aborted on the first interrupt. */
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
  /** Stops the workers, on an interrupt or an error of the soak itself. */
  private readonly end = new AbortController();
  /** Number of failed runs in this session, by signature. */
  private readonly savedRuns = new Map<string, number>();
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
    if (request.stop.aborted) this.end.abort();
    request.stop.addEventListener('abort', () => this.end.abort(), { once: true });
    taken.addEventListener('abort', () => {
      this.fail(new StoreError(request.folder.path, new Error('another soak took the folder')));
    });
  }

  async run(): Promise<SoakEnd> {
    const { seeds, jobs, progress } = this.request;
    await this.recoverResults().catch((error: unknown) => this.fail(error));
    const done = new Set(this.log.results.map(({ seed }) => seed));
    const left = seeds.filter((seed) => !done.has(seed));
    progress.begin(this.log.results, left.length);
    // One shared iterator: a promise for each of a million seeds would take a gigabyte.
    const queue = left.values();
    await Promise.all(Array.from({ length: jobs }, () => this.runQueue(queue)));
    await this.request.runner.close();
    progress.done();
    const closed = this.close();
    return { ...this.ending(left.length + done.size), ...closed };
  }

  /** Recovers results that earlier sessions did not log, and deletes their unfinished runs. */
  private async recoverResults(): Promise<void> {
    const { folder } = this.request;
    const done = new Map(this.log.results.map(({ seed, runDir }) => [seed, runDir]));
    for (const seed of folder.savedSeeds()) {
      if (done.get(seed) === '') folder.removeRuns(seed);
      if (done.has(seed)) continue;
      const found = await recoverFinding(folder.runsOf(seed));
      if (found === undefined) folder.removeRuns(seed);
      else this.log.add(this.kept(found));
    }
  }

  /** Closes the log, which retries any write that failed on a full disk. */
  private close(): Pick<SoakEnd, 'results' | 'wallSeconds'> {
    try {
      this.log.close();
    } catch (error) {
      this.fail(error);
    }
    return { results: sortBySeed(this.log.results), wallSeconds: this.soakSeconds() };
  }

  private ending(seeds: number): Pick<SoakEnd, 'ending' | 'error'> {
    const { failure } = this;
    if (failure?.error instanceof StoreError) {
      return { ending: 'failed', error: failure.error.message };
    }
    if (failure !== undefined) throw failure.error;
    if (this.log.results.length >= seeds) return { ending: 'complete' };
    if (this.request.stop.aborted) return { ending: 'stopped' };
    return { ending: this.hasFirstFailure() ? 'failure' : 'time' };
  }

  /** Records the first error and stops the workers. */
  private fail(error: unknown): void {
    this.failure ??= { error };
    this.end.abort();
  }

  private async runQueue(queue: Iterable<string>): Promise<void> {
    for (const seed of queue) {
      if (this.end.signal.aborted || this.isPastDeadline() || this.hasFirstFailure()) return;
      await this.oneSeed(seed);
    }
  }

  private async oneSeed(seed: string): Promise<void> {
    const { progress } = this.request;
    progress.started();
    try {
      const result = await this.resultOf(seed);
      if (result !== undefined) this.log.add(result);
      if (result?.runDir === '') this.request.folder.removeRuns(seed);
      progress.ended(result);
    } catch (error) {
      this.fail(error);
    }
  }

  private hasFirstFailure(): boolean {
    const { untilFailure = false } = this.request;
    return untilFailure && this.log.results.some(({ verdict }) => verdict === 'invalid');
  }

  private isPastDeadline(): boolean {
    const { forMs, now } = this.request;
    return forMs !== undefined && now() - this.startedMs >= forMs;
  }

  private soakSeconds(): number {
    return this.earlierSeconds + (this.request.now() - this.startedMs) / 1000;
  }

  /** Undefined if the seed was interrupted. */
  private async resultOf(seed: string): Promise<SeedResult | undefined> {
    const { folder, keepPassing, timeoutMs, graceMs = GRACE_MS, kill, runner } = this.request;
    const stop = this.end.signal;
    const limits = { timeoutMs, graceMs, stop, ...(kill === undefined ? {} : { kill }) };
    const { plan } = folder;
    const end = await runner.run(seed, { plan, limits, keepPassing, out: folder.runsOf(seed) });
    if (end === undefined) {
      folder.removeRuns(seed);
      return undefined;
    }
    const result = this.kept(end);
    return keepPassing || this.shouldSave(result) ? result : { ...result, runDir: '' };
  }

  /** Limits the saved runs per failure, so that a case that always fails cannot fill the disk. */
  private shouldSave({ outcome, check, cause }: SeedResult): boolean {
    if (outcome === 'valid') return false;
    const failure = signatureOf(check, cause);
    const alike = this.savedRuns.get(failure) ?? 0;
    this.savedRuns.set(failure, alike + 1);
    return alike < SAVED_PER_FAILURE;
  }

  private kept(end: SeedEnd): SeedResult {
    const runDir = this.request.folder.relative(end.runDir);
    return { ...end, runDir, soakSeconds: this.soakSeconds() };
  }
}
