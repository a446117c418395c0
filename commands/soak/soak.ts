import { setMaxListeners } from 'node:events';
import { StoreError } from '../../runner/store/store-error.ts';
import { lockFolder } from './folder-lock.ts';
import { elapsedSeconds, ResultsLog, type SeedResult, sortBySeed } from './results-log.ts';
import { recoverFinding, type SeedEnd, type SeedRunner } from './run-seed.ts';
import { SOAK_FILES, type SoakFolder } from './soak-folder.ts';
import type { SoakProgress } from './soak-progress.ts';
import { signatureOf } from './soak-signature.ts';

/**
 * A soak: many seeds, each with a configuration of its own, in worker processes.
 *
 * ```
 *   seeds ──▶ run-seed.ts, as many at a time as there are workers ──▶ one line in the ledger
 * ```
 *
 * 1. Runs are in worker processes, because the thing under test may exhaust memory, never return or
 *    take the engine down with it, and none of that may cost the result of another seed.
 *    A process takes seed after seed (`worker-pool.ts`), because its code is compiled by then.
 * 2. A result is on disk before the next seed starts (`soak-log.ts`), so a soak that was
 *    stopped, killed or unplugged goes on with the seeds that have no result yet.
 * 3. Runs that pass are counted and removed; runs that fail are kept whole.
 * 4. `soak-report.ts` makes a summary of the log: the failures, grouped by signature
 *    (`soak-signature.ts`), or a bound on their rate if there are none.
 */

/** Time that a stopped worker gets to judge and write its run; wall ms. */
const GRACE_MS = 10_000;

/** The seeds to run, the folder for them, and the limits. */
export interface SoakRequest {
  readonly folder: SoakFolder;
  readonly seeds: readonly string[];
  /** Workers at a time. */
  readonly jobs: number;
  /** Wall time for one worker, in ms. */
  readonly timeoutMs: number;
  /** Wall time between asking a worker to end and killing it, in ms. */
  readonly graceMs?: number;
  /** No seed starts after so much wall time, in ms; undefined: until all are done. */
  readonly forMs: number | undefined;
  /** Whether no seed starts once one has failed. */
  readonly untilFailure?: boolean;
  /** Whether the folders of runs that pass are kept too. */
  readonly keepPassing: boolean;
  /** Closed at the end. */
  readonly runner: SeedRunner;
  readonly progress: SoakProgress;
  /** Aborted when the person has had enough. */
  readonly stop: AbortSignal;
  /** Aborted when there is no time left to end in good order: workers are killed. */
  readonly kill?: AbortSignal;
  /** Wall clock, in ms. */
  readonly now: () => number;
}

/**
 * How a soak ended: all seeds have a result, one of them failed and that was enough, its time was
 * over, it was stopped, or its folder could not be written.
 */
export type SoakEnding = 'complete' | 'failure' | 'time' | 'stopped' | 'failed';

/** Runs of one failure that are kept whole; a command repeats the others. */
const SAVED_PER_FAILURE = 20;

export interface SoakEnd {
  readonly ending: SoakEnding;
  /** Why it failed, if it did. */
  readonly trouble?: string;
  /** Shards that a merge did not get, such as `3/8`. */
  readonly missing?: readonly string[];
  /** Of all sessions, in the order in which they came. */
  readonly results: readonly SeedResult[];
  /** Wall time over all sessions. */
  readonly wallSeconds: number;
}

/**
 * Runs every seed that has no result yet. A worker that fails is a result, too, and a folder that
 * can no longer be written is an ending. Throws a `StoreError` for one that never could be.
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
  /** How long earlier sessions lasted. */
  private readonly earlierSeconds: number;
  /** Ends the workers: because the person has had enough, or the soak itself cannot go on. */
  private readonly end = new AbortController();
  /** Failed runs of this session, by their failure. */
  private readonly savedRuns = new Map<string, number>();
  private failure: { readonly error: unknown } | undefined = undefined;

  /** @param taken aborted if another soak took the folder while this process stood still */
  constructor(
    private readonly request: SoakRequest,
    private readonly log: ResultsLog,
    taken: AbortSignal,
  ) {
    this.startedMs = request.now();
    this.earlierSeconds = elapsedSeconds(log.results);
    // Each worker listens.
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
    // One queue for all: a promise for each of a million seeds would take a gigabyte.
    const queue = left.values();
    await Promise.all(Array.from({ length: jobs }, () => this.runQueue(queue)));
    await this.request.runner.close();
    progress.done();
    const closed = this.close();
    return { ...this.ending(left.length + done.size), ...closed };
  }

  /** Takes up results that earlier sessions did not write down; removes their unfinished runs. */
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

  /** Writes the results that a full disk has not taken so far, if it takes them now. */
  private close(): Pick<SoakEnd, 'results' | 'wallSeconds'> {
    try {
      this.log.close();
    } catch (error) {
      this.fail(error);
    }
    return { results: sortBySeed(this.log.results), wallSeconds: this.soakSeconds() };
  }

  private ending(seeds: number): Pick<SoakEnd, 'ending' | 'trouble'> {
    const { failure } = this;
    if (failure?.error instanceof StoreError) {
      return { ending: 'failed', trouble: failure.error.message };
    }
    if (failure !== undefined) throw failure.error;
    if (this.log.results.length >= seeds) return { ending: 'complete' };
    if (this.request.stop.aborted) return { ending: 'stopped' };
    return { ending: this.hasFirstFailure() ? 'failure' : 'time' };
  }

  /** The first failure counts; workers end. */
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

  /** Undefined if the soak was stopped before there was one. */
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

  /** Whether few runs with this failure are kept so far: a case that always fails fills no disk. */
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
