/** Longest delay that a timer of Node takes, ms. */
const TIMER_MAX_MS = 2 ** 31 - 1;

/** Time as it passes on the wall, in µs since the clock was made. */
export class WallClock {
  private readonly startMs = performance.now();
  private readonly timers = new Set<NodeJS.Timeout>();
  private failure: { readonly error: unknown } | undefined = undefined;

  nowUs(): number {
    return this.usAt(performance.now());
  }

  /** A moment of `performance.now()` on this clock. */
  protected usAt(ms: number): number {
    return Math.max(0, Math.round((ms - this.startMs) * 1000));
  }

  /** Never resolves once the clock has stopped. */
  sleep(us: number): Promise<void> {
    return new Promise((resolve) => this.at(this.nowUs() + us, resolve));
  }

  /** Runs an action at a time; `advanceTo` throws its errors. */
  at(timeUs: number, action: () => void): void {
    const leftMs = Math.max(0, (timeUs - this.nowUs()) / 1000);
    const ring = (): void => {
      this.timers.delete(timer);
      try {
        if (leftMs > TIMER_MAX_MS) this.at(timeUs, action);
        else action();
      } catch (error) {
        this.failure ??= { error };
      }
    };
    const timer = setTimeout(ring, Math.min(leftMs, TIMER_MAX_MS));
    this.timers.add(timer);
  }

  async advanceTo(untilUs: number): Promise<void> {
    await this.sleep(untilUs - this.nowUs());
    if (this.failure !== undefined) throw this.failure.error;
  }

  /** Drops all pending actions. */
  stop(): void {
    for (const timer of this.timers) clearTimeout(timer);
    this.timers.clear();
  }
}
