import { setMaxListeners } from 'node:events';
import { sum } from 'simple-statistics';
import { counted } from '../../../base/counted.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { span } from '../../../base/virtual-time.ts';
import { causeKeyOf } from '../../../reports/failures/cause-key.ts';
import type { RunningSeed } from '../../../reports/model/soak-page.ts';
import { oneLine } from '../../../reports/terminal/terminal.ts';
import { targetOf } from '../../settings/target.ts';
import { StoreError } from '../../store/store-error.ts';
import { setLongTimeout } from '../../worker/long-timer.ts';
import type { FinishReason } from '../../worker/task.ts';
import type { TaskLimits } from '../../worker/worker-process.ts';
import { lockFolder } from '../folder/folder-lock.ts';
import type { ResultsLog } from '../folder/results-log.ts';
import type { SeedResult } from '../folder/seed-result.ts';
import { SOAK_FILES } from '../folder/soak-folder.ts';
import type { SoakPlan } from '../folder/soak-record.ts';
import { LONG_RUN_US } from '../long-runs.ts';
import { RESULT_FORMAT } from '../read/log-lines.ts';
import { type Entry, labelOfEntry, plansOf } from '../scenarios/planned.ts';
import type { SeedEnd } from '../state/result-of-run.ts';
import { endOf, readSoakState } from '../state/soak-state.ts';
import { mayHaveUnloggedFailure } from '../state/unlogged-failures.ts';
import type { SoakEnd } from '../summary/soak-end.ts';
import { SoakSummary } from '../summary/soak-summary.ts';
import { hasOtherGenerator } from '../swarm.ts';
import { type Batch, type BatchRequest, batchesOf } from './batches.ts';
import { recoverFinding, type SeedRunner } from './run-seed.ts';
import { describeSeed } from './running-seeds.ts';
import { runSchedule } from './schedule.ts';
import type { SoakProgress } from './soak-progress.ts';

/**
 * A soak runs many seeds in worker processes, each with its own generated settings and faults
 * (`generate-run.ts`). The ranges from which those are generated are the *swarm* (`swarm.ts`).
 *
 * ```
 *   batches.ts ──▶ schedule.ts ──▶ run-seed.ts, one per worker ──▶ one line in the results log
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

/** The seeds to run, the folder for them, and the limits. */
export interface SoakRequest extends BatchRequest {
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

/** Runs saved per failure; the others can be reproduced from their commands. */
const SAVED_PER_FAILURE = 20;

/** A soak that has ended, with the log of its results. */
export interface LoggedEnd extends SoakEnd {
  readonly log: ResultsLog;
}

/** The state of a soak that is running. */
export interface SoakSoFar extends Pick<SoakEnd, 'summary' | 'wallSeconds'> {
  readonly running: readonly RunningSeed[];
}

interface SeedInProgress {
  /** When it may be cut short, in wall ms. */
  readonly earliestEndMs: number;
  readonly finish: AbortController;
  state: RunningSeed;
  cancelTimer?: () => void;
}

/**
 * Runs every seed that has no result yet. A worker failure is recorded as a result, and a write
 * error ends the soak. Throws a `StoreError` if the folder is not writable at the start.
 */
export async function soak(request: SoakRequest): Promise<LoggedEnd> {
  const { folder } = request;
  const taken = new AbortController();
  const release = await lockFolder(folder.file(SOAK_FILES.lock), () => taken.abort());
  try {
    const log = readSoakState(folder, { needsLog: true }).log();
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
  /** The batches of which a seed has started in this session. */
  private readonly begun = new Set<Batch>();
  private summary: SoakSummary | undefined;
  private hasFirstFailure = false;
  private failure: { readonly error: unknown } | undefined = undefined;

  /** @param taken aborted if another soak took the folder while this process was suspended */
  constructor(
    private readonly request: SoakRequest,
    private readonly log: ResultsLog,
    taken: AbortSignal,
  ) {
    this.startedMs = request.now();
    this.earlierSeconds = log.elapsedSeconds;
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

  async run(): Promise<LoggedEnd> {
    const { seeds, progress, forMs, watch, now, stop } = this.request;
    await this.recoverResults().catch((error: unknown) => this.fail(error));
    const { log } = this;
    const { size: earlierSeeds, bytes: bytesBefore } = log;
    const before = this.summarySoFar();
    if (before.verdicts.invalid > 0) this.noteFailure({ verdict: 'invalid' });
    const batches = batchesOf(this.request, log, before);
    const sizes = batches.map(({ isTimed, size }) => (isTimed ? Number.POSITIVE_INFINITY : size));
    progress.begin(
      before,
      sizes.reduce((all, size) => all + size, 0),
      batches.length === 1,
    );
    // The timed batches come last, so the first of them starts the countdown.
    const timedMs = sum(batches.map(({ isTimed, forMs = 0 }) => (isTimed ? forMs : 0)));
    const running = (): RunningSeed[] => [...this.running.values()].map(({ state }) => state);
    const scheduled = runSchedule({
      batches,
      forMs: forMs && forMs - (now() - this.startedMs),
      now,
      isStopped: () => this.end.signal.aborted || stop.aborted || this.hasFirstFailure,
      run: (seed, batch, endsAtMs) => {
        if (batch.isTimed) progress.endsIn(timedMs);
        return this.oneSeed(seed, batch, endsAtMs);
      },
    });
    const unwatch = watch?.(() => ({
      summary: this.summarySoFar(),
      wallSeconds: this.soakSeconds(),
      running: running(),
    }));
    await scheduled;
    unwatch?.();
    await this.request.runner.close();
    await this.addLateFailures().catch((error: unknown) => this.fail(error));
    progress.done();
    this.close();
    const { plan } = this.request.folder.record;
    // Seeds finish in no fixed order, so the final totals are added up in the order of the seeds.
    const summary = log.bytes === bytesBefore ? this.summarySoFar() : new SoakSummary(log, plan);
    const end = endOf(log, seeds, this.ending(batches), summary);
    return { ...end, log, earlierSeeds, wallSeconds: this.soakSeconds() };
  }

  /** Logs the failures that earlier sessions did not, and deletes their unfinished runs. */
  private async recoverResults(): Promise<void> {
    const { folder } = this.request;
    const { log } = this;
    for (const seed of folder.savedSeeds()) {
      // Beyond the state of the soak, this checks the history that a killed run has left.
      const isOpen = mayHaveUnloggedFailure(folder, log, seed);
      const found = isOpen ? await recoverFinding(folder.runsOf(seed)) : undefined;
      if (found !== undefined) log.include(this.kept(seed, found));
      else if (!log.get(seed)?.runDir) folder.removeRuns(seed);
    }
    log.flush();
    folder.removeSummaries();
  }

  /** Logs the failures of real servers after the end of a valid seed. */
  private async addLateFailures(): Promise<void> {
    const { folder, progress } = this.request;
    if (plansOf(folder.record.plan).every(({ swarm }) => targetOf(swarm.pins).isSimulated)) return;
    for (const seed of folder.savedSeeds()) {
      const isOver = !this.running.has(seed) && this.log.get(seed)?.outcome === 'valid';
      const found = isOver ? await recoverFinding(folder.runsOf(seed)) : undefined;
      if (found === undefined) continue;
      const result = this.kept(seed, found);
      this.add(result);
      this.noteFailure(result);
      progress.say(`seed ${seed} failed after its end: ${oneLine(result.cause)}`);
    }
  }

  private add(result: SeedResult): void {
    // A result cannot be taken out of the totals, so they are added up again after a second one.
    if (this.log.has(result.seed)) this.summary = undefined;
    this.summary?.add(result);
    this.log.append(result);
  }

  private summarySoFar(): SoakSummary {
    this.summary ??= new SoakSummary(this.log, this.request.folder.record.plan);
    return this.summary;
  }

  /** Closes the log, which retries any write that failed on a full disk. */
  private close(): void {
    try {
      this.log.flush();
    } catch (error) {
      this.fail(error);
    }
  }

  /** @param batches what this session had to run */
  private ending(batches: readonly Batch[]): Pick<SoakEnd, 'ending' | 'error'> {
    const { failure } = this;
    if (failure?.error instanceof StoreError) {
      return { ending: 'failed', error: failure.error.message };
    }
    if (failure !== undefined) throw failure.error;
    if (this.isComplete(batches)) return { ending: 'complete' };
    if (this.request.stop.aborted) return { ending: 'stopped' };
    return { ending: this.hasFirstFailure ? 'failure' : 'time' };
  }

  /** Every planned seed has its result, and each combination that runs for a time has had it. */
  private isComplete(batches: readonly Batch[]): boolean {
    const { seeds, stop } = this.request;
    const wasCutOff = stop.aborted || this.hasFirstFailure;
    const hasHadTime = ({ isTimed, entry }: Batch): boolean =>
      !isTimed || (!wasCutOff && this.summarySoFar().combinations.has(entry?.index ?? -1));
    return seeds.every((seed) => this.log.isFinal(seed)) && batches.every(hasHadTime);
  }

  /** Records the first error and stops the workers. */
  private fail(error: unknown): void {
    this.failure ??= { error };
    this.end.abort();
  }

  private async oneSeed(seed: string, batch: Batch, endsAtMs: number): Promise<void> {
    const { progress, now } = this.request;
    const isFirst = !this.begun.has(batch);
    this.begun.add(batch);
    if (isFirst && batch.entry)
      progress.say(describeStart(batch.entry, batch.size, endsAtMs - now()));
    const running: SeedInProgress = {
      earliestEndMs: now() + batch.leastSeedMs,
      finish: new AbortController(),
      state: describeSeed(seed),
    };
    this.running.set(seed, running);
    if (Number.isFinite(endsAtMs)) this.finishAt(running, endsAtMs);
    progress.started(seed);
    try {
      const limits = this.limitsOf(seed, batch, running);
      const result = await this.resultOf(seed, batch, limits, endsAtMs - now());
      if (result !== undefined) this.add(result);
      if (result?.runDir === '') this.request.folder.removeRuns(seed);
      if (result !== undefined) this.noteFailure(result);
      progress.ended(seed, result);
      await this.addLateFailures();
    } catch (error) {
      this.fail(error);
    } finally {
      running.cancelTimer?.();
      this.running.delete(seed);
    }
  }

  private limitsOf(seed: string, batch: Batch, running: SeedInProgress): TaskLimits {
    const { kill, progress } = this.request;
    const { timeoutMs, graceMs, checksMs, plan } = batch;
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
        const isFailure = plan.swarm.pins.base === undefined;
        if (isFailure && running.state.violations.length > 0)
          this.noteFailure({ verdict: 'invalid' });
      },
    };
  }

  private noteFailure({ verdict }: Pick<SeedResult, 'verdict'>): void {
    if (verdict !== 'invalid' || this.request.untilFailure !== true) return;
    this.hasFirstFailure = true;
    for (const running of this.running.values()) this.finishAt(running, 0);
  }

  private finishAt(running: SeedInProgress, atMs: number): void {
    running.cancelTimer?.();
    const waitMs = Math.max(atMs, running.earliestEndMs) - this.request.now();
    const finish = (): void => running.finish.abort('wall-time' satisfies FinishReason);
    running.cancelTimer = setLongTimeout(finish, Math.max(0, waitMs));
  }

  private soakSeconds(): number {
    return this.earlierSeconds + (this.request.now() - this.startedMs) / 1000;
  }

  /** Undefined if the seed was interrupted. */
  private async resultOf(
    seed: string,
    { plan }: Batch,
    limits: TaskLimits,
    timeLeftMs: number,
  ): Promise<SeedResult | undefined> {
    const { folder, keepPassing, runner, progress } = this.request;
    // Nothing has tried to start a local cluster before its first seed.
    const isFirst = isLocal(plan) && this.log.size === 0;
    const out = folder.runsOf(seed);
    const end = await runner.run(seed, { plan, limits, keepPassing, out, isFirst, timeLeftMs });
    if (end === undefined || wasCutTooShort(end)) {
      if (end !== undefined)
        progress.say(`seed ${seed} was cut too short to count: ${oneLine(end.cause)}`);
      folder.removeRuns(seed);
      return undefined;
    }
    // The workers of a queue may have another release.
    const ended = RESULT_FORMAT.upgrade(end, `the result of seed ${seed}`);
    const result = this.kept(
      seed,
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

  /** @param seed its number in the soak, which differs from the run's if two scenarios fix one seed */
  private kept(seed: string, end: SeedEnd): SeedResult {
    const runDir = this.request.folder.relative(end.runDir);
    return { ...end, seed, runDir, soakSeconds: this.soakSeconds() };
  }
}

function isLocal({ swarm }: SoakPlan): boolean {
  return targetOf(swarm.pins).place.kind === 'local';
}

function describeStart(entry: Entry, seeds: number, timeMs: number): string {
  const time = `for ${span(Math.max(0, timeMs) * 1000)}`;
  return `scenario ${labelOfEntry(entry)}, ${entry.scenario.isTimed ? time : counted(seeds, 'seed')}`;
}

/** An inconclusive run that was given only minutes says nothing about its seed. */
function wasCutTooShort({ endedEarly, outcome, simulatedSeconds }: SeedEnd): boolean {
  return endedEarly === true && outcome === 'unknown' && simulatedSeconds * SECOND_US < LONG_RUN_US;
}
