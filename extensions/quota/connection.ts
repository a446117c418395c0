import { randomUUID } from 'node:crypto';
import type { SupervisedSession } from '../../cases/shared/pressure/connection.ts';
import type { Overdue, TimeLimits } from '../../cases/shared/pressure/supervisor.ts';
import { KILLED_AT_LIMIT } from '../../cases/shared/pressure/supervisor.ts';
import type { Session } from '../../cluster/shared/session.ts';
import {
  MysqlSession,
  type RowSink,
  type SessionOptions,
} from '../../runner/mysql-client/mysql-session.ts';
import { rowsOrNone } from '../servers/connect/server-queries.ts';
import type { NodeObserver } from '../servers/observe/contract/node-observer.ts';
import { RealConnection } from '../servers/observe/contract/real-connection.ts';
import { SessionSteps } from '../servers/observe/contract/session-steps.ts';

export interface Limits {
  readonly timeoutMs: number;
  readonly killTimeoutMs: number;
  readonly stop: AbortSignal;
}

export function timeLimitsOf({ timeoutMs, killTimeoutMs, stop }: Limits): TimeLimits {
  return {
    limitUs: timeoutMs * 1000,
    killLimitUs: killTimeoutMs * 1000,
    stopping: () => stop.aborted,
  };
}

export function withAdvice(error: Overdue['error']): string {
  return error.startsWith(KILLED_AT_LIMIT) ? `${error}: raise --timeout` : error;
}

/** The connection on which the user's statements run, one at a time. */
export class Connection extends RealConnection {
  readonly session: SupervisedSession;
  protected override readonly isAudited = false;

  /**
   * @param tag a comment before each statement. It proves that an entry of the process list is
   *   ours.
   * @param serverLimitMs its `max_execution_time` as the server set it; 0 if there is none
   */
  private constructor(
    observer: NodeObserver,
    private readonly mysql: MysqlSession,
    id: string,
    private readonly tag: string,
    private readonly serverLimitMs: number,
  ) {
    const session = { ping: () => mysql.ping(), isInTransaction: () => mysql.isInTransaction };
    super(observer, { id, session, steps: new SessionSteps(0), isOurs: `info LIKE '/* ${tag} %'` });
    this.session = {
      id: mysql.id,
      observed: this,
      execute: (sql) => mysql.execute(sql),
      close: () => mysql.close(),
    };
  }

  static async open({
    options,
    observer,
  }: {
    options: SessionOptions;
    observer: NodeObserver;
  }): Promise<Connection> {
    // The server then refuses a second statement, and reads the text as the guards did.
    const session = await MysqlSession.open({ ...options, multipleStatements: false });
    try {
      await session.execute('SET NAMES utf8mb4');
      await rowsOrNone(session, "SET SESSION tidb_multi_statement_mode = 'OFF'");
      const { rows } = await session.execute('SELECT CONNECTION_ID(), @@max_execution_time');
      const [id, limitMs] = rows[0] ?? [];
      const tag = `wavetank quota ${randomUUID().slice(0, 8)}`;
      return new Connection(observer, session, String(id), tag, Number(limitMs));
    } catch (error) {
      session.close();
      throw error;
    }
  }

  /** Lets the server end a query if this process dies before its KILL; returns when, in ms. */
  async limitOnServer({ timeoutMs, killTimeoutMs }: Limits): Promise<number> {
    const ms = Math.min(Math.ceil(timeoutMs + killTimeoutMs), this.serverLimitMs || Infinity);
    await this.mysql.execute(`SET SESSION max_execution_time = ${ms}`);
    return ms;
  }

  send(sql: string, sink?: RowSink): Promise<void> {
    return this.mysql.stream(`/* ${this.tag} */ ${sql}`, sink);
  }

  /** A setup statement, such as DDL, may wait for work of the server that no dump attributes. */
  override async blockedStacks(wasKilled: boolean): Promise<readonly string[] | undefined> {
    return this.isMeasuring ? super.blockedStacks(wasKilled) : undefined;
  }

  /** Its own session: between two statements, no tag could prove another to be on the same node. */
  protected override async openUsageReader(): Promise<Session> {
    return { ...this.session, close() {} };
  }
}
