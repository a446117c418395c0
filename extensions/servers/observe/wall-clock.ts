/** The longest delay that `setTimeout` accepts. */
const TIMER_MAX_MS = 2 ** 31 - 1;

/** Wall-clock time, in µs since the clock was created. */
export class WallClock {
  private readonly startMs = performance.now();
  private readonly timers = new Set<NodeJS.Timeout>();
  private isStopped = false;
  private failure: { readonly error: unknown } | undefined = undefined;

  nowUs(): number {
    return this.usAt(performance.now());
  }

  /** Converts a value of `performance.now()` to this clock. */
  protected usAt(ms: number): number {
    return Math.max(0, Math.round((ms - this.startMs) * 1000));
  }

  /** Never resolves once the clock has stopped. */
  sleep(us: number): Promise<void> {
    return new Promise((resolve) => this.at(this.nowUs() + us, resolve));
  }

  /** Schedules an action; `advanceTo` rethrows its errors. */
  at(timeUs: number, action: () => void): void {
    // A client that retries after the run would keep the process alive with its timer.
    if (this.isStopped) return;
    const remainingMs = Math.max(0, (timeUs - this.nowUs()) / 1000);
    const fire = (): void => {
      this.timers.delete(timer);
      try {
        if (remainingMs > TIMER_MAX_MS) this.at(timeUs, action);
        else action();
      } catch (error) {
        this.failure ??= { error };
      }
    };
    const timer = setTimeout(fire, Math.min(remainingMs, TIMER_MAX_MS));
    this.timers.add(timer);
  }

  /** Repeats an action until the clock stops, with a pause before each turn. */
  every(pauseUs: number, action: () => Promise<unknown>): void {
    this.sleep(pauseUs)
      .then(action)
      .then(
        () => this.every(pauseUs, action),
        (error: unknown) => {
          this.failure ??= { error };
        },
      );
  }

  async advanceTo(untilUs: number): Promise<void> {
    await this.sleep(untilUs - this.nowUs());
    if (this.failure !== undefined) throw this.failure.error;
  }

  /** Cancels all pending actions, and those that are scheduled later. */
  stop(): void {
    this.isStopped = true;
    for (const timer of this.timers) clearTimeout(timer);
    this.timers.clear();
  }
}
