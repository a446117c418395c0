import { connect, isIP, type Socket } from 'node:net';
import { STATEMENT_LIMIT_US } from '../../../cases/shared/pressure/case-query.ts';
import type { Parameter } from '../../../cluster/shared/datum.ts';
import { ConnectionLost, SqlError } from '../../../cluster/shared/errors.ts';
import type { QueryResult, Session, SessionSource } from '../../../cluster/shared/session.ts';
import { MysqlSession, type SessionOptions } from '../../../runner/mysql-client/mysql-session.ts';
import type { Address, ServerAddress } from '../../../runner/settings/address.ts';
import { readText } from '../../../runner/settings/read-text.ts';
import { slowOrDown, sqlCheck } from './health-checks.ts';
import { HealthProbe } from './health-probe.ts';
import { SCANS_TABLE, type ScanProgress, whileProgressing } from './patient-scan.ts';
import { READ_ONLY } from './privileges.ts';
import { withMarks } from './table-marks.ts';
import { OWNER_TABLE } from './test-database.ts';

const CONNECT_LIMIT_MS = 5_000;
/** Time for a server that refuses connections to restart. */
const REFUSED_LIMIT_MS = 30_000;
/** Time for a failover from a server that does not respond. */
const SILENT_LIMIT_MS = 180_000;

const PROBE_LIMITS = { connectTimeout: 2_000, statementTimeout: 1_000 };

export interface RealSession extends Session, Pick<MysqlSession, 'digest' | 'ping'> {
  /** For a statement that has a supervisor. */
  executeUntimed(sql: string): Promise<QueryResult>;
  isInTransaction(): boolean | undefined;
}

/** Sessions on real servers, through mysql2. */
export class MysqlSource implements SessionSource {
  readonly nodeCount: number;
  /** Set once the server's version is known. */
  dialect: 'tidb' | 'mysql' = 'mysql';
  /** How many clients may connect at once; set with the dialect. */
  room = 0;
  /** The default database of new sessions. */
  database: string | undefined = undefined;
  /** Set after the heal, if PD can show the progress of a scan. */
  scanProgress: ScanProgress | undefined = undefined;
  private initialSql: string | undefined = undefined;
  readonly optionsFor: (server: ServerAddress) => SessionOptions;
  private readonly servers: readonly SessionOptions[];
  private readonly sessions = new Set<Session>();
  /** When connections began to fail; undefined while they succeed. */
  private failingSinceMs: number | undefined = undefined;
  private wasRefused = false;
  private isClosed = false;

  constructor(address: Address, password: string) {
    const { user, servers, tls } = address;
    const verifies = tls === 'verify';
    const ca =
      tls === 'off' || address.ca === undefined ? {} : { ca: readText('--target', address.ca) };
    const ssl = { rejectUnauthorized: verifies, verifyIdentity: verifies, ...ca };
    this.optionsFor = (server) => ({
      ...(verifies && isIP(server.host) > 0 ? { stream: () => socketWithHost(server) } : {}),
      ...server,
      user,
      password,
      ...(tls === 'off' ? {} : { ssl }),
      connectTimeout: CONNECT_LIMIT_MS,
      statementTimeout: STATEMENT_LIMIT_US / 1000,
    });
    this.servers = servers.map(this.optionsFor);
    this.nodeCount = servers.length;
  }

  async connect(node = 0): Promise<RealSession> {
    const options = this.servers[node % this.nodeCount];
    if (options === undefined) throw new Error('no server to connect to');
    const { database } = this;
    const opened = await this.open(database === undefined ? options : { ...options, database });
    this.sessions.add(opened);
    const close = (): void => {
      this.sessions.delete(opened);
      opened.close();
    };
    // A connection that was being opened when the run ended would keep the process alive.
    if (this.isClosed) close();
    const execute = async (sql: string, params?: readonly Parameter[]): Promise<QueryResult> => {
      if (database === undefined) return opened.execute(sql, params);
      if (this.scanProgress && SCANS_TABLE.test(sql))
        return whileProgressing(sql, opened.executeWithin(sql, undefined), this.scanProgress);
      return opened.execute(withMarks(sql, database), params).catch((error: unknown) => {
        // After a failover, the host name resolves to another server.
        if (error instanceof SqlError && READ_ONLY.has(error.code)) close();
        throw error;
      });
    };
    if (this.initialSql !== undefined) await execute(this.initialSql);
    return {
      id: opened.id,
      execute,
      executeUntimed: (sql) => opened.executeWithin(sql, undefined),
      close,
      digest: (...statement) => opened.digest(...statement),
      ping: () => opened.ping(),
      isInTransaction: () => opened.isInTransaction,
    };
  }

  /** Reads a table if there is one: a server without a quorum still responds to `SELECT 1`. */
  probeOf(server: ServerAddress, name: string): HealthProbe {
    const { database } = this;
    const from = database === undefined ? '' : ` FROM \`${database}\`.${OWNER_TABLE} LIMIT 1`;
    const options = (): SessionOptions => ({ ...this.optionsFor(server), ...PROBE_LIMITS });
    const check = sqlCheck(options, `SELECT 1${from}`);
    if (this.dialect !== 'tidb') return new HealthProbe(name, check);
    return new HealthProbe(name, slowOrDown(check, sqlCheck(options, 'SELECT 1')));
  }

  beginWith(sql: string): void {
    this.initialSql = sql;
  }

  /** Whether all connections have failed for so long that no server will come back. */
  isDead(): boolean {
    const failingMs = Date.now() - (this.failingSinceMs ?? Date.now());
    return failingMs > (this.wasRefused ? REFUSED_LIMIT_MS : SILENT_LIMIT_MS);
  }

  closeSessions(): void {
    for (const session of this.sessions) session.close();
    this.sessions.clear();
  }

  /** Closes all sessions, including those that are opened later. */
  close(): void {
    this.isClosed = true;
    this.closeSessions();
  }

  private async open(options: SessionOptions): Promise<MysqlSession> {
    try {
      const session = await MysqlSession.open(options);
      this.failingSinceMs = undefined;
      return session;
    } catch (error) {
      if (error instanceof ConnectionLost) this.failingSinceMs ??= Date.now();
      else this.failingSinceMs = undefined;
      this.wasRefused = String(error).includes('ECONNREFUSED');
      throw error;
    }
  }
}

/** Node checks the certificate against `_host`; for an IP address it would assume localhost. */
function socketWithHost({ host, port }: ServerAddress): Socket {
  return Object.assign(connect({ host, port, noDelay: true }), { _host: host });
}
