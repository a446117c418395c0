import { setLongTimeout } from '../../runner/worker/long-timer.ts';

/** Signals that are aborted after a wall time, or as soon as `stop` is. */
export class BudgetLimits {
  private readonly startedMs = performance.now();
  private readonly cancels: (() => void)[] = [];

  /** @param stretch the factor by which all limits are longer; it may grow as time passes */
  constructor(
    private readonly stop: AbortSignal,
    private readonly stretch: () => number = () => 1,
  ) {}

  after(ms: number): AbortSignal {
    const limit = new AbortController();
    const abort = (): void => limit.abort();
    const abortIfDue = (): void => {
      const leftMs = this.startedMs + ms * this.stretch() - performance.now();
      if (leftMs > 0) this.cancels.push(setLongTimeout(abortIfDue, leftMs));
      else abort();
    };
    abortIfDue();
    this.stop.addEventListener('abort', abort, { once: true });
    if (this.stop.aborted) abort();
    return limit.signal;
  }

  cancel(): void {
    for (const cancel of this.cancels) cancel();
  }
}
