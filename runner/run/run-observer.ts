import type { Invocation, Op } from '../../checker/history.ts';
import type { LogLine } from '../../reports/model/run-report.ts';
import type { EarlyEnd, EarlyEndReason } from '../../reports/model/run-summary.ts';
import { describeEnding } from '../phases/early-end.ts';
import type { Observer, RunState } from '../phases/input-and-result.ts';
import { HistoryFiles } from '../store/history-files.ts';
import { LogFiles } from '../store/log-files.ts';
import { FILES, type RunFolder } from '../store/run-folder.ts';
import { StoreError } from '../store/store-error.ts';
import { garbageLimits, limitGarbage } from './garbage.ts';
import type { LiveReport } from './live-report.ts';
import type { Progress } from './progress.ts';
import {
  measureResources,
  type Shortage,
  shareOfJob,
  shortageOf,
  systemMemory,
} from './resources.ts';
import { isCutOff, isOverdue, type TimeLimit } from './time-limit.ts';

/** Time between two flushes of buffered output to the operating system; wall ms. */
const FLUSH_MS = 100;
/** Time between two measurements of memory and disk; wall ms. */
const MEASURE_MS = 500;

/** How a caller watches and ends a run. */
export interface RunControl extends Pick<Observer, 'stopping' | 'finishing'> {
  readonly progress: Progress;
  /** The workload ends once it has run for this wall time, in ms. */
  readonly wallLimitMs?: number | undefined;
  /** `stopping` must be true once that cuts the run off. */
  readonly timeLimit?: TimeLimit | undefined;
  /** How many runs share the memory of this machine; absent: one. */
  readonly jobs?: () => number;
}

/** Connects a simulation to its files, to the wall clock and to the resources of the machine. */
export class RunObserver implements Observer {
  readonly history: HistoryFiles;
  readonly logs: LogFiles;
  liveReport: LiveReport | undefined = undefined;
  onEarlyEnd: (end: EarlyEnd) => void = () => {};
  private peakBytes = 0;
  private flushedMs = performance.now();
  private measuredMs = performance.now();
  private limitedMs = Number.NEGATIVE_INFINITY;
  /** When the safety phase began. */
  private loadBeganMs: number | undefined = undefined;
  private isOutOfTime = false;
  private shortage: Shortage | undefined = undefined;
  private failure: StoreError | undefined = undefined;

  constructor(
    private readonly folder: RunFolder,
    private readonly control: RunControl,
  ) {
    this.history = new HistoryFiles(folder.path);
    this.logs = new LogFiles(folder.file(FILES.logs));
  }

  operation(op: Op): void {
    this.write(() => this.history.append(op));
  }

  invocation(invocation: Invocation): void {
    this.write(() => this.history.invoke(invocation));
  }

  log(line: LogLine): void {
    this.write(() => this.logs.add(line));
  }

  say(text: string): void {
    this.control.progress.say(text);
  }

  stopping(): boolean {
    return this.control.stopping();
  }

  stoppedBy(): string | undefined {
    return isCutOff(this.control.timeLimit) ? 'cut off for exceeding --for' : undefined;
  }

  finishing(): EarlyEndReason | undefined {
    if (this.hasFailed) return 'disk';
    const timeUp = this.isOutOfTime ? 'wall-time' : undefined;
    return this.control.finishing?.() ?? timeUp ?? this.shortage?.reason;
  }

  endedEarly(end: EarlyEnd): void {
    this.onEarlyEnd(end);
    if (end.reason === this.shortage?.reason) this.say(`warning: ${this.shortage.text}`);
    this.say(describeEnding(end));
  }

  /** A violation is saved before it is printed, so that no kill loses one that was seen. */
  step(state: RunState): Promise<void> | undefined {
    const { progress } = this.control;
    const saving = this.saveIfDue(state);
    if (saving !== undefined) return saving.then(() => progress.update(state));
    progress.update(state);
    return undefined;
  }

  /** Whether the history or a log could not be written. */
  get hasFailed(): boolean {
    return this.failure !== undefined;
  }

  /** Closes the files, and throws the first `StoreError` of the run. */
  async close(): Promise<void> {
    for (const files of [this.history, this.logs]) {
      try {
        await files.close();
      } catch (error) {
        this.fail(error);
      }
    }
    if (this.failure !== undefined) throw this.failure;
  }

  /** After a write error the run ends its workload, and is checked in memory. */
  private write(action: () => void): void {
    try {
      if (!this.hasFailed) action();
    } catch (error) {
      this.fail(error);
    }
  }

  private fail(error: unknown): void {
    if (!(error instanceof StoreError)) throw error;
    this.failure ??= error;
  }

  private saveIfDue(state: RunState): Promise<void> | undefined {
    const { wallLimitMs = Number.POSITIVE_INFINITY } = this.control;
    const ms = performance.now();
    if (state.safety !== undefined) this.loadBeganMs ??= ms;
    const loadMs = ms - (this.loadBeganMs ?? ms);
    // A workload that has had less than half of its time must not pass, so it is left to be cut off.
    this.isOutOfTime =
      loadMs >= wallLimitMs || (isOverdue(this.control.timeLimit) && isHalfDone(state));
    if (ms - this.flushedMs < FLUSH_MS && !this.liveReport?.lacksViolationOf(state))
      return undefined;
    this.flushedMs = ms;
    this.write(() => this.history.flush());
    this.write(() => this.logs.flush());
    if (ms - this.limitedMs >= MEASURE_MS) this.limitGarbage(ms);
    if (state.phase === 'safety' && ms - this.measuredMs >= MEASURE_MS) {
      this.measuredMs = ms;
      const resources = measureResources(this.folder.path, process.memoryUsage.rss(), this.jobs);
      this.shortage ??= shortageOf(resources, this.history.bytes);
    }
    return this.liveReport?.updateIfDue(state);
  }

  private get jobs(): number {
    return this.control.jobs?.() ?? 1;
  }

  private limitGarbage(ms: number): void {
    this.limitedMs = ms;
    const resident = process.memoryUsage.rss();
    this.peakBytes = Math.max(this.peakBytes, resident);
    const share = shareOfJob(systemMemory(resident), resident, this.jobs);
    limitGarbage(garbageLimits(this.peakBytes, share));
  }

  /** Resident memory. The operating system's figure would cover all runs of the process. */
  peakMemoryBytes(): number {
    this.peakBytes = Math.max(this.peakBytes, process.memoryUsage.rss());
    return this.peakBytes;
  }
}

function isHalfDone({ safety, nowUs }: RunState): boolean {
  return safety !== undefined && nowUs >= (safety.fromUs + safety.untilUs) / 2;
}
