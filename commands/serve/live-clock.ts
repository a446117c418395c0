import { setImmediate } from 'node:timers/promises';
import type { SimulatedCluster } from '../../cluster/surface.ts';
import { type Violation, violationIn } from '../../runner/run/run-checks.ts';
import { SECOND_US } from '../../runner/settings/duration.ts';

/** Least and most virtual time between two looks at the sockets. */
const LEAST_STEP_US = 1_000;
const MOST_STEP_US = SECOND_US;
/** Wall time that a step should take, so that no client waits for the statement of another. */
const TURN_MS = 5;
/** A request is answered late by at most this part of the virtual time that it took. */
const LATE_PART = 1 / 32;
/** Wall time between two steps while no request waits. */
const TICK_MS = 10;
/** A process that was stopped for longer has lost that time. */
const CATCH_UP_US = SECOND_US;
const US_PER_MS = 1_000;

export interface ClockOptions {
  /** Virtual time that a request may use up at once, µs. */
  readonly hurryUs: number;
  /** While nothing is asked, time goes at the pace of the wall clock, or stands still. */
  readonly idle: 'passes' | 'stands';
  readonly onStep: () => void;
  /**
   * Told of each assertion that is violated; the world then goes on without the rest of the event.
   * Absent: `run` rejects.
   */
  readonly onViolation?: (violation: Violation) => void;
}

/**
 * Drives a cluster for people. While a request is under way, virtual time runs as fast as it can,
 * so that no client waits for simulated latencies; but only for `hurryUs` a request, since a longer
 * one waits for something, such as a lock that another session holds. From then on, and while
 * nothing is asked, virtual time goes at the pace of the wall clock, so that time-outs, leases and
 * timers last as long as they say. In a cluster kept for inspection, time stands still while
 * nothing is asked.
 */
export class LiveClock {
  private underWay = 0;
  private hurryFromUs = 0;
  private stepUs = LEAST_STEP_US;
  private wake: () => void = () => {};
  private stopped = false;

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly options: ClockOptions,
  ) {}

  /** Lets time pass until `stop`. Rejects when the world breaks: an assertion was violated. */
  async run(): Promise<void> {
    let wallMs = performance.now();
    /** Virtual time that is behind the wall clock. */
    let behindUs = 0;
    while (!this.stopped) {
      if (this.hurries) {
        await setImmediate();
        const passedUs = this.cluster.nowUs() - this.hurryFromUs;
        await this.advance(Math.max(LEAST_STEP_US, Math.floor(passedUs * LATE_PART)));
        behindUs = 0;
        wallMs = performance.now();
      } else {
        await (behindUs === 0 ? this.tick() : setImmediate());
        const passedUs = Math.floor((performance.now() - wallMs) * US_PER_MS);
        wallMs = performance.now();
        behindUs = this.stands ? 0 : Math.min(behindUs + passedUs, CATCH_UP_US);
        if (behindUs > 0) behindUs -= await this.advance(behindUs);
      }
      this.options.onStep();
    }
  }

  /** Hurries until the promise is settled or has had its share. */
  async during<T>(request: Promise<T>): Promise<T> {
    this.underWay++;
    this.hurryFromUs = this.cluster.nowUs();
    this.wake();
    try {
      return await request;
    } finally {
      this.underWay--;
    }
  }

  stop(): void {
    this.stopped = true;
    this.wake();
  }

  /** Lets so much virtual time pass, or as much as a turn allows; gives how much that was. */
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
    if (tookMs > TURN_MS) this.stepUs = Math.max(LEAST_STEP_US, Math.floor(this.stepUs / 2));
    else if (us === this.stepUs) this.stepUs = Math.min(MOST_STEP_US, this.stepUs * 2);
    return us;
  }

  private get stands(): boolean {
    return this.underWay === 0 && this.options.idle === 'stands';
  }

  private get hurries(): boolean {
    return this.underWay > 0 && this.cluster.nowUs() < this.hurryFromUs + this.options.hurryUs;
  }

  /** Waits for a moment, or less if a request arrives. */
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
