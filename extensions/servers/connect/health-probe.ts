import { setTimeout as sleep } from 'node:timers/promises';

const INTERVAL_MS = 200;
const POLL_MS = 20;
/** A response is overdue after this time, and after so many times the previous latency. */
const OVERDUE_MS = 400;
const OVERDUE_FACTOR = 4;

/** One way to find out whether a server is healthy. */
export interface HealthCheck {
  /** Rejects if it is not, or if it does not respond in time. */
  run(): Promise<unknown>;
  close?(): void;
}

/** The server responds, but waits for others. It is not healthy, and has no downtime. */
export class SlowServer extends Error {}

/** A period in which a server did not respond; times are those of `performance.now()`. */
interface Downtime {
  readonly fromMs: number;
  /** Absent while it lasts. */
  untilMs?: number;
  /** The error from the network or the server. */
  why: string;
}

/** A process that exits drops its connections first, and refuses the next within this time. */
const EXIT_MS = 3000;

/** Runs a health check of one server at regular intervals, and records its downtimes. */
export class HealthProbe {
  isHealthy = false;
  private isSlow = false;
  latencyMs = 0;
  lastError = 'no response yet';
  /** Since its first response. */
  readonly downtimes: Downtime[] = [];
  private pendingSinceMs: number | undefined = undefined;
  /** When the latest successful check started. */
  healthyAtMs = Number.NEGATIVE_INFINITY;
  isStopped = false;
  private readonly timer: NodeJS.Timeout;

  /** @param name of the server, as the report shows it */
  constructor(
    readonly name: string,
    private readonly check: HealthCheck,
    intervalMs = INTERVAL_MS,
  ) {
    this.timer = setInterval(() => void this.probe(), intervalMs);
  }

  /** Whether a response is overdue. A short pause ends before the check times out. */
  get isOverdue(): boolean {
    const limitMs = Math.max(OVERDUE_MS, OVERDUE_FACTOR * this.latencyMs);
    return this.pendingSinceMs !== undefined && performance.now() > this.pendingSinceMs + limitMs;
  }

  /** Whether the server is healthy according to a check that started at `ms` or later. */
  isHealthySince(ms: number): boolean {
    return this.isHealthy && this.healthyAtMs >= ms;
  }

  /** Waits for a successful check that starts at `sinceMs` or later; false after `timeoutMs`. */
  async becomesHealthy(timeoutMs: number, sinceMs = 0): Promise<boolean> {
    const deadlineMs = performance.now() + timeoutMs;
    while (!this.isHealthySince(sinceMs)) {
      if (this.isStopped || performance.now() > deadlineMs) return false;
      await sleep(POLL_MS);
    }
    return true;
  }

  stop(): void {
    this.isStopped = true;
    clearInterval(this.timer);
    this.check.close?.();
  }

  markDown(why: string, fromMs = performance.now()): void {
    if (this.isHealthy || this.isSlow) this.downtimes.push({ fromMs, why });
    const last = this.downtimes.at(-1);
    const wasDropped = last !== undefined && /ECONNRESET|hang up|closed/.test(last.why);
    if (wasDropped && why.includes('ECONNREFUSED') && fromMs - last.fromMs < EXIT_MS)
      last.why = why;
    this.isSlow = false;
    this.isHealthy = false;
    this.lastError = why;
  }

  private async probe(): Promise<void> {
    if (this.pendingSinceMs !== undefined) return;
    const startedMs = performance.now();
    this.pendingSinceMs = startedMs;
    try {
      await this.check.run();
      this.markUp(startedMs);
    } catch (error) {
      if (error instanceof SlowServer) this.markSlow(error.message);
      else this.markDown((error as Error).message, startedMs);
    }
    this.pendingSinceMs = undefined;
    if (this.isStopped) this.check.close?.();
  }

  private markSlow(why: string): void {
    const last = this.downtimes.at(-1);
    if (last !== undefined) last.untilMs ??= performance.now();
    this.isHealthy = false;
    this.isSlow = true;
    this.lastError = why;
  }

  private markUp(startedMs: number): void {
    const last = this.downtimes.at(-1);
    // A check that started before the server went down proves nothing.
    if (last !== undefined && last.fromMs > startedMs) return;
    const nowMs = performance.now();
    if (last !== undefined) last.untilMs ??= nowMs;
    this.latencyMs = nowMs - startedMs;
    this.healthyAtMs = startedMs;
    this.isHealthy = true;
  }
}
