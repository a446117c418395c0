import { setTimeout as sleep } from 'node:timers/promises';
import type { QueryResult, Session } from '../../cluster/shared/session.ts';
import { MysqlSession } from '../../runner/mysql-client/mysql-session.ts';
import type { ScriptServer } from './session-world.ts';

const DATABASE = 'wavetank_script';
const POLL_MS = 30;
/** A wait is counted until its thread runs again, which takes a while on a busy machine. */
const POLLS_UNTIL_BLOCKED = 10;

/** A real MySQL or MariaDB for concurrent scripts. Each script gets an empty database. */
export class InnodbServer implements ScriptServer {
  readonly showsCodesOnly = true;
  private sessions: Session[] = [];
  private readonly running = new Set<Promise<QueryResult>>();

  constructor(private readonly socketPath: string) {}

  async connect(index: number): Promise<Session> {
    if (index === 0) {
      this.close();
      const monitor = await this.open();
      await monitor.execute(`DROP DATABASE IF EXISTS ${DATABASE}; CREATE DATABASE ${DATABASE}`);
    }
    return this.open(DATABASE);
  }

  /** A statement is blocked if the server counts a lock wait for each one that is running. */
  async settle(statement: Promise<QueryResult>): Promise<QueryResult | undefined> {
    const forget = (): boolean => this.running.delete(statement);
    this.running.add(statement);
    const ended = statement.then(forget, forget);
    for (let polls = 0; polls < POLLS_UNTIL_BLOCKED; ) {
      if (await Promise.race([ended, sleep(POLL_MS)])) return statement;
      polls = (await this.lockWaits()) >= this.running.size ? polls + 1 : 0;
    }
    return this.running.has(statement) ? undefined : statement;
  }

  close(): void {
    for (const session of this.sessions) session.close();
    this.sessions = [];
  }

  private async lockWaits(): Promise<number> {
    const sql = "SHOW GLOBAL STATUS LIKE 'Innodb_row_lock_current_waits'";
    const { rows } = await (this.sessions[0] as Session).execute(sql);
    return Number(rows[0]?.[1]);
  }

  private async open(database?: string): Promise<Session> {
    const login = { socketPath: this.socketPath, user: 'root', connectTimeout: 0 };
    const session = await MysqlSession.open({ ...login, ...(database && { database }) });
    this.sessions.push(session);
    return session;
  }
}
