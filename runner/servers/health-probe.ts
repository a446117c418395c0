import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { ER } from '../../base/error-codes.ts';
import { SqlError } from '../../cluster/shared/errors.ts';
import type { HostAndPort } from '../settings/address.ts';
import { MysqlSession, type SessionOptions } from './mysql-session.ts';

const INTERVAL_MS = 200;
const TIMEOUT_MS = 1000;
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

/** A period in which a server did not respond; times are those of `performance.now()`. */
interface Downtime {
  readonly fromMs: number;
  /** Absent while it lasts. */
  untilMs?: number;
  /** The error from the network or the server. */
  readonly why: string;
}

/** Runs a health check of one server at regular intervals, and records its downtimes. */
export class HealthProbe {
  isHealthy = false;
  latencyMs = 0;
  lastError = 'no response yet';
  /** Since its first response. */
  readonly downtimes: Downtime[] = [];
  private pendingSinceMs: number | undefined = undefined;
  /** When the latest successful check started. */
  private healthyAtMs = Number.NEGATIVE_INFINITY;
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
    if (this.isHealthy) this.downtimes.push({ fromMs, why });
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
      this.markDown((error as Error).message, startedMs);
    }
    this.pendingSinceMs = undefined;
    if (this.isStopped) this.check.close?.();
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

/** "Too many connections", in total or for this account: a server that says so is up. */
const BUSY: ReadonlySet<number> = new Set([
  ER.CON_COUNT_ERROR,
  ER.TOO_MANY_USER_CONNECTIONS,
  ER.USER_LIMIT_REACHED,
]);

/** Runs a query on a persistent connection. */
export function sqlCheck(options: SessionOptions, sql: string): HealthCheck {
  let session: MysqlSession | undefined;
  const close = (): void => {
    session?.close();
    session = undefined;
  };
  const reconnectAndRun = async (): Promise<void> => {
    try {
      session = await MysqlSession.open(options);
    } catch (error) {
      if (error instanceof SqlError && BUSY.has(error.code)) return;
      throw error;
    }
    await session.execute(sql).catch((error: unknown) => {
      close();
      throw error;
    });
  };
  return {
    close,
    async run() {
      if (session === undefined) return reconnectAndRun();
      const startedMs = performance.now();
      try {
        await session.execute(sql);
      } catch (error) {
        close();
        if (performance.now() - startedMs >= TIMEOUT_MS) throw error;
        // Perhaps only this connection was closed.
        await reconnectAndRun();
      }
    },
  };
}

/** Checks that a TCP port accepts connections. */
export function portCheck({ host, port }: HostAndPort): HealthCheck {
  return {
    async run() {
      const socket = connect({ host, port });
      try {
        await once(socket, 'connect', { signal: AbortSignal.timeout(TIMEOUT_MS) });
      } finally {
        socket.destroy();
      }
    },
  };
}

/** Options for a server on this machine, with the short timeouts of a probe. */
export function localOptions(port: number, user: string): SessionOptions {
  const timeouts = { connectTimeout: TIMEOUT_MS, statementTimeout: TIMEOUT_MS };
  return { host: '127.0.0.1', port, user, ...timeouts };
}

export function openSession(port: number, user: string, overrides: Partial<SessionOptions> = {}) {
  return MysqlSession.open({ ...localOptions(port, user), ...overrides });
}
