import { setTimeout as sleep } from 'node:timers/promises';

/** As in netem: latency plus or minus jitter, with a correlation (0 to 1) between packets. */
export interface Delay {
  readonly latencyMs: number;
  readonly jitterMs: number;
  readonly correlation: number;
}

export const NO_DELAY: Delay = { latencyMs: 0, jitterMs: 0, correlation: 0 };

/** One direction of a TCP connection: data may be late, but arrives in order. */
export class OrderedDelivery {
  private last = Promise.resolve();
  private inFlight = 0;
  private lastRandom = 0.5;

  /** @param hold resolves when the current hold ends; undefined if data may pass */
  constructor(private readonly hold: () => Promise<void> | undefined) {}

  send(deliver: () => void, delay = NO_DELAY): void {
    if (this.inFlight === 0 && delay === NO_DELAY && this.hold() === undefined) {
      deliver();
      return;
    }
    this.inFlight++;
    const dueMs = performance.now() + this.drawMs(delay);
    this.last = this.last.then(async () => {
      const remainingMs = dueMs - performance.now();
      // A long delay must not keep the process alive after the run.
      if (remainingMs > 0) await sleep(Math.ceil(remainingMs), undefined, { ref: false });
      for (let held = this.hold(); held !== undefined; held = this.hold()) await held;
      this.inFlight--;
      deliver();
    });
  }

  private drawMs({ latencyMs, jitterMs, correlation }: Delay): number {
    this.lastRandom = correlation * this.lastRandom + (1 - correlation) * Math.random();
    return latencyMs + (2 * this.lastRandom - 1) * jitterMs;
  }
}
