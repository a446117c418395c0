import {
  MysqlSession,
  type SessionOptions,
} from '../../../../runner/mysql-client/mysql-session.ts';
import { inSession } from '../../connect/server-queries.ts';

const LIMIT_MS = 5000;

/** The uptime is in whole seconds, and so is the start from which TiDB computes it. */
const PRECISION_MS = 2000;

/** Notices a restart that was too quick for the health probe, or that a proxy has hidden. */
export class UptimeWatch {
  /** A time at which the server was up; NaN if it does not tell its uptime. */
  private readonly upAtMs: Promise<number>;
  /** The start of the server, by the uptime that `hasRestarted` has read. */
  private startedAtMs = Number.NaN;

  constructor(private readonly options: SessionOptions) {
    this.upAtMs = this.readMs().then((ms) => (Number.isNaN(ms) ? ms : performance.now()));
  }

  async hasRestarted(): Promise<boolean> {
    const upAtMs = await this.upAtMs;
    const elapsedMs = performance.now() - upAtMs;
    const uptimeMs = await this.readMs();
    this.startedAtMs = performance.now() - uptimeMs;
    return uptimeMs + PRECISION_MS < elapsedMs;
  }

  /** Whether it has restarted since `hasRestarted`. */
  async hasRestartedAgain(): Promise<boolean> {
    const nowMs = performance.now();
    return nowMs - (await this.readMs()) > this.startedAtMs + PRECISION_MS;
  }

  private readMs(): Promise<number> {
    const opening = MysqlSession.open({ ...this.options, statementTimeout: LIMIT_MS });
    return inSession(opening, (session) =>
      session.execute("SHOW GLOBAL STATUS LIKE 'Uptime'"),
    ).then(
      ({ rows }) => Number(rows[0]?.[1]) * 1000,
      () => Number.NaN,
    );
  }
}
