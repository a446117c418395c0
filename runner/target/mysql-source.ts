import { connect, isIP, type Socket } from 'node:net';
import { ConnectionLost, SqlError } from '../../cluster/shared/errors.ts';
import type { QueryResult, Session, SessionSource } from '../../cluster/shared/session.ts';
import type { Address, ServerAddress } from '../settings/address.ts';
import { readText } from '../settings/read-text.ts';
import { MysqlSession, type Way } from './mysql-session.ts';
import { OWNER, READ_ONLY } from './own-database.ts';
import { bySql, Pulse } from './pulse.ts';
import { withMarks } from './table-marks.ts';

const CONNECT_LIMIT_MS = 5_000;
/** A verification over millions of rows takes a while; a statement that takes longer hangs. */
const STATEMENT_LIMIT_MS = 120_000;
/** A server that is started again takes connections by then, … */
const REFUSED_LIMIT_MS = 30_000;
/** … and one that another machine takes over from. */
const SILENT_LIMIT_MS = 180_000;

const PULSE_LIMITS = { connectTimeout: 2_000, statementTimeout: 1_000 };

/** Sessions on running servers, through mysql2. */
export class MysqlSource implements SessionSource {
  readonly nodeCount: number;
  /** Whose SQL the servers speak; known once one of them was asked. */
  dialect: 'tidb' | 'mysql' = 'mysql';
  /** Known once one of them was asked. */
  room = 0;
  /** The database that sessions begin in; absent: none. */
  database: string | undefined = undefined;
  private opening: string | undefined = undefined;
  private readonly wayTo: (server: ServerAddress) => Way;
  private readonly ways: readonly Way[];
  private readonly sessions = new Set<Session>();
  /** When connections began to fail; undefined while they do not. */
  private failingSinceMs: number | undefined = undefined;
  private refused = false;

  constructor(address: Address, password: string) {
    const { user, servers, tls } = address;
    const verified = tls === 'verify';
    const ca =
      tls === 'off' || address.ca === undefined ? {} : { ca: readText('--target', address.ca) };
    const ssl = { rejectUnauthorized: verified, verifyIdentity: verified, ...ca };
    this.wayTo = (server) => ({
      ...(verified && isIP(server.host) > 0 ? { stream: () => named(server) } : {}),
      ...server,
      user,
      password,
      ...(tls === 'off' ? {} : { ssl }),
      connectTimeout: CONNECT_LIMIT_MS,
      statementTimeout: STATEMENT_LIMIT_MS,
    });
    this.ways = servers.map(this.wayTo);
    this.nodeCount = servers.length;
  }

  async connect(node = 0): Promise<Session> {
    const way = this.ways[node % this.nodeCount];
    if (way === undefined) throw new Error('no server to connect to');
    const { database } = this;
    const opened = await this.open(database === undefined ? way : { ...way, database });
    this.sessions.add(opened);
    const close = (): void => {
      this.sessions.delete(opened);
      opened.close();
    };
    const execute = async (sql: string): Promise<QueryResult> => {
      if (database === undefined) return opened.execute(sql);
      return opened.execute(withMarks(sql, database)).catch((error: unknown) => {
        // After a failover its name leads to another server.
        if (error instanceof SqlError && READ_ONLY.has(error.code)) close();
        throw error;
      });
    };
    if (this.opening !== undefined) await execute(this.opening);
    return { id: opened.id, execute, close };
  }

  /** Asks a server again and again whether it answers; `database` is known by then. */
  pulseOf(server: ServerAddress, name: string): Pulse {
    const way = { ...this.wayTo(server), ...PULSE_LIMITS };
    return new Pulse(name, bySql(way, `SELECT 1 FROM \`${this.database}\`.${OWNER} LIMIT 1`));
  }

  beginWith(sql: string): void {
    this.opening = sql;
  }

  /** Whether no server has let anybody in for so long that none will. */
  isDead(): boolean {
    const failingMs = Date.now() - (this.failingSinceMs ?? Date.now());
    return failingMs > (this.refused ? REFUSED_LIMIT_MS : SILENT_LIMIT_MS);
  }

  private async open(way: Way): Promise<MysqlSession> {
    try {
      const session = await MysqlSession.open(way);
      this.failingSinceMs = undefined;
      return session;
    } catch (error) {
      if (error instanceof ConnectionLost) this.failingSinceMs ??= Date.now();
      else this.failingSinceMs = undefined;
      this.refused = String(error).includes('ECONNREFUSED');
      throw error;
    }
  }

  closeAll(): void {
    for (const session of this.sessions) session.close();
    this.sessions.clear();
  }
}

/** Node looks for `_host` in the certificate; unless told, it takes an address for localhost. */
function named({ host, port }: ServerAddress): Socket {
  return Object.assign(connect({ host, port, noDelay: true }), { _host: host });
}
