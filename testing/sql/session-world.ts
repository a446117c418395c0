import { ConnectionLost, SqlError } from '../../cluster/shared/errors.ts';
import type { ProfileName } from '../../cluster/shared/profiles.ts';
import type { QueryResult, Session } from '../../cluster/shared/session.ts';
import { type Command, type CommandRunner, ExpectedError } from '../golden/golden-command.ts';
import { datumText, SimulatedSql } from './simulated-sql.ts';

/** A statement that has not returned after this long is considered blocked; virtual µs. */
const BLOCKED_AFTER_US = 2_000_000;

/** The database on which a script runs. */
export interface ScriptServer {
  /** @param index counts the sessions of the script */
  connect(index: number): Promise<Session>;
  /** The result of a statement; undefined if it is blocked. */
  settle(statement: Promise<QueryResult>): Promise<QueryResult | undefined>;
  /** Errors are shown without their messages, which differ between servers. */
  readonly showsCodesOnly?: boolean;
}

/** Sessions go to the TiDB nodes in turn. */
export function simulatedServer(sql: SimulatedSql): ScriptServer {
  return {
    connect: (index) => sql.connect(index % sql.cluster.source.nodeCount),
    settle: (statement) => sql.settle(statement, BLOCKED_AFTER_US),
  };
}

/** Runs script lines such as `c1: > SELECT …`, with a session per prefix. */
export class SessionWorld implements CommandRunner {
  private readonly server: ScriptServer;
  private readonly sessions = new Map<string, Session>();
  private readonly waiting = new Map<string, Promise<QueryResult>>();

  /** @param server or the version of a new simulated cluster */
  constructor(server?: ProfileName | ScriptServer) {
    this.server = typeof server === 'object' ? server : simulatedServer(new SimulatedSql(server));
  }

  async run({ prefix = '', name, raw }: Command): Promise<readonly string[]> {
    if (name === 'resume') return this.output(prefix, this.waiting.get(prefix));
    const session = this.sessions.get(prefix) ?? (await this.server.connect(this.sessions.size));
    this.sessions.set(prefix, session);
    return this.output(prefix, session.execute(raw));
  }

  private async output(
    prefix: string,
    statement: Promise<QueryResult> | undefined,
  ): Promise<readonly string[]> {
    if (statement === undefined) throw new Error(`session ${prefix} is not waiting`);
    this.waiting.delete(prefix);
    try {
      const result = await this.server.settle(statement);
      if (result !== undefined) return shown(result);
      this.waiting.set(prefix, statement);
      return ['waiting'];
    } catch (error) {
      if (error instanceof SqlError) {
        const { code, message } = error;
        throw new ExpectedError(this.server.showsCodesOnly ? `${code}` : `${code} ${message}`);
      }
      if (error instanceof ConnectionLost) throw new ExpectedError(error.message);
      throw error;
    }
  }
}

function shown({ columns, rows, affectedRows }: QueryResult): string[] {
  if (columns.length === 0) return affectedRows > 0 ? [`${affectedRows} rows`] : [];
  return [columns.join(' | '), ...rows.map((row) => row.map(datumText).join(' | '))];
}
