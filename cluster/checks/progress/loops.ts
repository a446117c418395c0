import { cached } from '../../../base/cached.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import type { LoopStep } from './steps.ts';

/**
 * This many consecutive failures within the window are a retry without backoff. One with backoff
 * fails a few dozen times in it, and a statement is retried at most 256 times.
 */
export const RETRY_LIMIT = 1000;
const RETRY_WINDOW_US = 10 * SECOND_US;

/** A step that is repeated. */
export interface BusyLoop {
  /** The latest repetition. */
  step: LoopStep;
  times: number;
  readonly sinceUs: number;
}

/** Counts the repetitions among steps. */
export class Loops {
  private readonly all = new Map<string, BusyLoop>();
  /** The failures of each sender since it last succeeded, by request and key. */
  private readonly failures = new Map<unknown, Map<string, BusyLoop>>();
  private sweptUs = 0;

  /** Counts any step, whoever takes it. */
  tally(step: LoopStep, nowUs: number): void {
    const id = [step.node, step.request, step.key, step.error].join();
    repeat(
      cached(this.all, id, () => ({ step, times: 0, sinceUs: nowUs })),
      step,
    );
  }

  busiest(): BusyLoop | undefined {
    return [...this.all.values()].sort((a, b) => b.times - a.times)[0];
  }

  /** Whether a success of this sender could end a series of failures. */
  hasFailuresOf(sender: unknown): boolean {
    return (this.failures.get(sender)?.size ?? 0) > 0;
  }

  /** Counts a step that failed, and returns its sender's consecutive failures. */
  retried(step: LoopStep, nowUs: number): BusyLoop | undefined {
    const { sender, request, key, error, obstacle } = step;
    if (sender === undefined) return undefined;
    if (nowUs - this.sweptUs > RETRY_WINDOW_US) {
      this.failures.clear();
      this.sweptUs = nowUs;
    }
    const id = `${request} ${key}`;
    if (error === undefined) {
      this.failures.get(sender)?.delete(id);
      return undefined;
    }
    const own = cached(this.failures, sender, () => new Map<string, BusyLoop>());
    if (own.get(id)?.step.obstacle !== obstacle) own.delete(id);
    return repeat(
      cached(own, id, () => ({ step, times: 0, sinceUs: nowUs })),
      step,
    );
  }
}

function repeat(loop: BusyLoop, step: LoopStep): BusyLoop {
  loop.step = step;
  loop.times++;
  return loop;
}
