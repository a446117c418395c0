import { setImmediate } from 'node:timers/promises';
import { SECOND_US } from '../../base/time-units.ts';
import { violationIn } from '../../cluster/checks/index.ts';
import type { SimulatedCluster } from '../../cluster/surface.ts';
import type { ObservedViolation } from '../../rules/violation.ts';

/** Minimum and maximum virtual time between two polls of the sockets. */
const MIN_STEP_US = 1_000;
const MAX_STEP_US = SECOND_US;
/** Wall time that a step should take, so that no client waits for the statement of another. */
const TURN_MS = 5;
/** A response is late by at most this fraction of the virtual time that its request took. */
const LATE_FRACTION = 1 / 32;
/** Wall time between two steps while no request waits. */
const TICK_MS = 10;
/** Maximum backlog: a process that was suspended for longer does not catch up. */
const CATCH_UP_US = SECOND_US;
const US_PER_MS = 1_000;

export interface ClockOptions {
  /** Virtual time that a request may fast-forward, µs. */
  readonly hurryUs: number;
  /** Between requests, virtual time follows the wall clock or is paused. */
  readonly idle: 'passes' | 'paused';
  readonly onStep: () => void;
  /**
   * Called for each invariant violation; the simulation then skips the rest of that event. If
   * absent, `run` rejects.
   */
  readonly onViolation?: (violation: ObservedViolation) => void;
}

/**
 * Drives virtual time for interactive use. While a request is pending, time is fast-forwarded so
 * that no client waits for simulated latencies. That is limited to `hurryUs` per request, because a
 * longer one is waiting for something, such as another session's lock. After that, and between
 * requests, virtual time follows the wall clock, so that timeouts, leases and timers last as long
 * as they say. In a cluster that is paused for inspection, no time passes between requests.
 */
export class LiveClock {
  private pending = 0;
  private fastForwardFromUs = 0;
  private stepUs = MIN_STEP_US;
  private wake: () => void = () => {};
  private stopped = false;

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly options: ClockOptions,
  ) {}

  /** Lets time pass until `stop`. Rejects on an invariant violation. */
  async run(): Promise<void> {
    let wallMs = performance.now();
    /** Virtual time that is behind the wall clock. */
    let behindUs = 0;
    while (!this.stopped) {
      if (this.isFastForwarding) {
        await setImmediate();
        const passedUs = this.cluster.nowUs() - this.fastForwardFromUs;
        await this.advance(Math.max(MIN_STEP_US, Math.floor(passedUs * LATE_FRACTION)));
        behindUs = 0;
        wallMs = performance.now();
      } else {
        await (behindUs === 0 ? this.tick() : setImmediate());
        const passedUs = Math.floor((performance.now() - wallMs) * US_PER_MS);
        wallMs = performance.now();
        behindUs = this.isPaused ? 0 : Math.min(behindUs + passedUs, CATCH_UP_US);
        if (behindUs > 0) behindUs -= await this.advance(behindUs);
      }
      this.options.onStep();
    }
  }

  /** Fast-forwards until the promise settles, for at most `hurryUs`. */
  async during<T>(request: Promise<T>): Promise<T> {
    this.pending++;
    this.fastForwardFromUs = this.cluster.nowUs();
    this.wake();
    try {
      return await request;
    } finally {
      this.pending--;
    }
  }

  stop(): void {
    this.stopped = true;
    this.wake();
  }

  /** Advances by `wantedUs`, or by as much as fits into one turn; returns the time that passed. */
  private async advance(wantedUs: number): Promise<number> {
    const us = Math.min(wantedUs, this.stepUs);
    const startedMs = performance.now();
    const { cluster, options } = this;
    try {
      await cluster.advanceTo(cluster.nowUs() + us);
    } catch (error) {
      const violation = violationIn(error, cluster.nowUs());
      if (violation === undefined || options.onViolation === undefined) throw error;
      options.onViolation(violation);
    }
    const tookMs = performance.now() - startedMs;
    if (tookMs > TURN_MS) this.stepUs = Math.max(MIN_STEP_US, Math.floor(this.stepUs / 2));
    else if (us === this.stepUs) this.stepUs = Math.min(MAX_STEP_US, this.stepUs * 2);
    return us;
  }

  private get isPaused(): boolean {
    return this.pending === 0 && this.options.idle === 'paused';
  }

  private get isFastForwarding(): boolean {
    return this.pending > 0 && this.cluster.nowUs() < this.fastForwardFromUs + this.options.hurryUs;
  }

  /** Waits for one tick, or until a request arrives. */
  private tick(): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, TICK_MS);
      this.wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}
