import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { span } from '../../base/virtual-time.ts';
import { BLOCKED_AFTER_KILL } from '../../cases/memory/execute/supervisor.ts';
import type { ConnectionLost, SqlError } from '../../cluster/shared/errors.ts';
import type { Session } from '../../cluster/shared/session.ts';
import type { ServerMonitor } from '../../runner/servers/evidence/server-monitor.ts';
import {
  MysqlSession,
  type RowSink,
  type SessionOptions,
} from '../../runner/servers/mysql-session.ts';
import { isServerFailure, rowsOrNone } from '../../runner/servers/server-queries.ts';

/** A load balancer may send a new connection to another TiDB instance. */
const CONNECT_ATTEMPTS = 32;
/** An interrupted user is waiting. */
const INTERRUPT_WAIT_MS = 5_000;
/** Time limit of the statements that find and kill another one. */
const KILL_STATEMENT_MS = 5_000;

const DUMP_INTERVAL_MS = 1_000;

export interface Limits {
  readonly timeoutMs: number;
  readonly killTimeoutMs: number;
  readonly stop: AbortSignal;
  /** With goroutine dumps, a blocked statement need not wait for its time limits. */
  readonly monitor?: Pick<ServerMonitor<never>, 'blockedStacks'>;
}

/** How a statement ended: by itself, with or without an error, or by Wavetank's KILL. */
export type QueryOutcome =
  | { readonly kind: 'response'; readonly error?: SqlError | ConnectionLost }
  | {
      readonly kind: 'timed out' | 'hung' | 'interrupted';
      readonly detail: string;
      readonly blocked?: readonly string[];
    };

/** The connection on which the user's statements run, one at a time and under a time limit. */
export class Connection {
  /** A comment before each statement. It proves that an entry of the process list is ours. */
  private readonly tag = `wavetank quota ${randomUUID().slice(0, 8)}`;

  private constructor(
    private readonly options: SessionOptions,
    readonly session: MysqlSession,
    /** As text: it may have 64 bits, of which the handshake carries 32. */
    readonly id: string,
    /** Its `max_execution_time` as the server set it, in ms; 0 if there is none. */
    private readonly serverLimitMs: number,
  ) {}

  static async open(server: SessionOptions): Promise<Connection> {
    // The server then refuses a second statement, and reads the text as the guards did.
    const options = { ...server, multipleStatements: false };
    const session = await MysqlSession.open(options);
    try {
      await session.execute('SET NAMES utf8mb4');
      await rowsOrNone(session, "SET SESSION tidb_multi_statement_mode = 'OFF'");
      const { rows } = await session.execute('SELECT CONNECTION_ID(), @@max_execution_time');
      const [id, limitMs] = rows[0] ?? [];
      return new Connection(options, session, String(id), Number(limitMs));
    } catch (error) {
      session.close();
      throw error;
    }
  }

  /** Lets the server end a query if this process dies before its KILL; returns when, in ms. */
  async limitOnServer({ timeoutMs, killTimeoutMs }: Limits): Promise<number> {
    const ms = Math.min(Math.ceil(timeoutMs + killTimeoutMs), this.serverLimitMs || Infinity);
    await this.session.execute(`SET SESSION max_execution_time = ${ms}`);
    return ms;
  }

  /** Runs a statement. If it has to be killed, the connection is closed afterwards. */
  async run(sql: string, limits: Limits, sink?: RowSink): Promise<QueryOutcome> {
    const { timeoutMs, stop } = limits;
    if (stop.aborted) return { kind: 'interrupted', detail: 'no statement was running' };
    const response = this.session.stream(`/* ${this.tag} */ ${sql}`, sink).then(
      (): QueryOutcome => ({ kind: 'response' }),
      (error: SqlError | ConnectionLost): QueryOutcome => ({ kind: 'response', error }),
    );
    const outcome = await untilBlocked(response, timeoutMs, limits);
    if (outcome !== undefined && !Array.isArray(outcome)) return outcome;
    return this.kill(response, limits).finally(() => this.session.close());
  }

  /** Kills this connection if its statement is still running; returns whether it was. */
  killConnection(): Promise<boolean> {
    return this.onOwnInstance(`KILL TIDB ${this.id}`);
  }

  private async kill(response: Promise<QueryOutcome>, limits: Limits): Promise<QueryOutcome> {
    const { timeoutMs, killTimeoutMs, stop } = limits;
    const wasInterrupted = stop.aborted;
    const wasSent = await this.onOwnInstance(`KILL TIDB QUERY ${this.id}`);
    const waited = wasInterrupted
      ? within(response, INTERRUPT_WAIT_MS)
      : untilBlocked(response, killTimeoutMs, limits);
    const end = await waited;
    if (Array.isArray(end) && wasSent)
      return {
        kind: 'hung',
        detail: `${BLOCKED_AFTER_KILL} (connection ${this.id})`,
        blocked: end,
      };
    const hasEnded = end !== undefined && !Array.isArray(end);
    const isInterrupted = stop.aborted;
    const limit = `its limit of ${span(timeoutMs * 1000)}`;
    if (hasEnded && isInterrupted)
      return { kind: 'interrupted', detail: 'the statement was killed' };
    if (hasEnded) {
      return { kind: 'timed out', detail: `it was killed at ${limit}: raise --timeout` };
    }
    const isListed = await this.killConnection();
    const running = `connection ${this.id} may still be running: see SHOW PROCESSLIST`;
    if (isInterrupted) return { kind: 'interrupted', detail: running };
    if (!wasSent || !isListed) {
      return { kind: 'timed out', detail: `no response within ${limit}, and ${running}` };
    }
    const after = span(killTimeoutMs * 1000);
    const detail = `it reached ${limit}, and connection ${this.id} still ran it ${after} after KILL`;
    return { kind: 'hung', detail };
  }

  /**
   * Runs a command on the instance that lists our statement as running; false if none is found. On
   * another instance the same id may belong to somebody else. Connections that miss stay open until
   * then: a balancer that prefers the fewest connections would otherwise never choose our instance.
   */
  private async onOwnInstance(command: string): Promise<boolean> {
    const { database: _, ...server } = this.options;
    const listed = `SELECT 1 FROM information_schema.processlist
      WHERE id = ${this.id} AND info LIKE '/* ${this.tag} %'`;
    const opened: Session[] = [];
    try {
      while (opened.length < CONNECT_ATTEMPTS) {
        const other = await MysqlSession.open({ ...server, statementTimeout: KILL_STATEMENT_MS });
        opened.push(other);
        if ((await other.execute(listed)).rows.length === 0) continue;
        await other.execute(command);
        return true;
      }
      return false;
    } catch (error) {
      if (isServerFailure(error)) return false;
      throw error;
    } finally {
      for (const other of opened) other.close();
    }
  }
}

/** Like `within`, but it ends early with the stacks of a statement that cannot go on. */
async function untilBlocked(
  response: Promise<QueryOutcome>,
  ms: number,
  { stop, monitor }: Limits,
): Promise<QueryOutcome | string[] | undefined> {
  const untilMs = performance.now() + ms;
  while (!stop.aborted && performance.now() < untilMs) {
    const outcome = await within(
      response,
      Math.min(DUMP_INTERVAL_MS, Math.max(1, untilMs - performance.now())),
      stop,
    );
    if (outcome !== undefined) return outcome;
    const blocked = await monitor?.blockedStacks(true);
    if (blocked !== undefined) return (await within(response, 1)) ?? blocked;
  }
  return undefined;
}

/** The value of a promise; undefined if the time passes or the signal fires first. */
async function within<T>(work: Promise<T>, ms: number, stop?: AbortSignal): Promise<T | undefined> {
  if (stop?.aborted === true) return undefined;
  const settled = new AbortController();
  const { signal } = settled;
  const deadlines = [sleep(ms, undefined, { signal }), stop && once(stop, 'abort', { signal })];
  try {
    const first = Promise.race(deadlines.filter((deadline) => deadline !== undefined));
    return await Promise.race([work, first.then(() => undefined)]);
  } finally {
    settled.abort();
  }
}
