import { createHash, randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { ER } from '../../../base/error-codes.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { SqlError } from '../../../cluster/shared/errors.ts';
import type { Session, SessionSource } from '../../../cluster/shared/session.ts';
import { withTimeout } from '../../../runner/mysql-client/timeout.ts';
import { lives, thisPlace } from '../../../runner/store/live-process.ts';
import { assertPrivileges, isDenied, PRIVILEGES, privilegeError, READ_ONLY } from './privileges.ts';
import { rowsOrNone } from './server-queries.ts';
import { markOf } from './table-marks.ts';

/** Used, and created, if the address names no database. */
export const DEFAULT_DATABASE = 'wavetank';
/** The table that records which run owns the database. */
export const OWNER_TABLE = 'wavetank_owner';
/** The keys of its rows: the current owner, and a mark that Wavetank created the database. */
const OWNER_ROW = 1;
const CREATED_ROW = 2;

const HEARTBEAT_MS = 5_000;
/** An owner without a heartbeat for so long is gone. */
const EXPIRY_SECONDS = 60;
const RETRY_MS = 1_000;
/** Time in which a table that was created on one server must appear on the others. */
const REPLICATION_MS = 5_000;

/** The table or its database does not exist. */
const NO_TABLE: ReadonlySet<number> = new Set([ER.BAD_DB_ERROR, ER.NO_SUCH_TABLE]);

/** Identifies this machine and PID namespace. */
const THIS_HOST = createHash('sha256').update(thisPlace()).digest('hex').slice(0, 12);

/**
 * The things to remove when the database is released: only the owner's row, so that the tables can
 * be inspected; what `acquire` created; or everything that any run of Wavetank created.
 */
export type Cleanup = 'owner' | 'acquired' | 'everything';

/** Dropping large tables takes a while, and a server may be restarting. */
const CLEANUP_LIMIT_MS: Readonly<Record<Cleanup, number>> = {
  owner: 5_000,
  acquired: 10_000,
  everything: 60_000,
};

/**
 * A database that this run has to itself. Cases drop and create tables in it, so it must hold no
 * other tables; Wavetank recognises its own by their comment.
 */
export class TestDatabase {
  /** Qualified with the database. */
  readonly ownerTable: string;
  private readonly id = `${process.pid}@${THIS_HOST}-${randomUUID().slice(0, 8)}`;
  private timer: NodeJS.Timeout | undefined = undefined;
  private isBeating = false;
  private isReleased = false;
  private session: Session | undefined = undefined;
  /** The server for the next connection; at first the one on which the owner was recorded. */
  private server = 0;
  private created: 'database' | 'table' | undefined = undefined;

  private constructor(
    private readonly source: SessionSource,
    readonly name: string,
  ) {
    this.ownerTable = `\`${name}\`.${OWNER_TABLE}`;
  }

  /**
   * Throws a `UsageError` if the database holds other tables or is in use, or if the account lacks
   * a privilege.
   *
   * @param waits whether to wait until the heartbeat of a killed owner has expired
   */
  static async acquire(source: SessionSource, session: Session, name: string, waits = false) {
    const database = new TestDatabase(source, name);
    try {
      await assertPrivileges(session, name);
      await database.create(session);
      await database.becomeOwner(session, Date.now() + (waits ? (EXPIRY_SECONDS + 5) * 1000 : 0));
    } catch (error) {
      if (database.created !== undefined) await database.release('acquired');
      throw await explained(error, session, name);
    }
    database.timer = setInterval(() => void database.beat(), HEARTBEAT_MS).unref();
    return database;
  }

  /** Throws a `UsageError` if another server does not share the database, or accepts no writes. */
  async assertShared(session: Session, server: string): Promise<void> {
    const deadlineMs = Date.now() + REPLICATION_MS;
    for (;;) {
      const isShared = await this.refresh(session).catch(async (error: unknown) => {
        if (error instanceof SqlError && NO_TABLE.has(error.code)) return false;
        const { message } = (await explained(error, session, this.name)) as Error;
        throw new UsageError(`${message} (${server})`);
      });
      if (isShared) return;
      if (Date.now() > deadlineMs) break;
      await sleep(RETRY_MS);
    }
    throw new UsageError(
      `--target: ${server} does not share its data with the first server: remove it from the address`,
    );
  }

  /** Drops the tables that earlier runs have left. */
  async dropTables(session: Session): Promise<void> {
    const { name } = this;
    const tables = (await tablesIn(session, name)).ours.filter((table) => table !== OWNER_TABLE);
    if (tables.length === 0) return;
    // Foreign keys among them may form a cycle, so no order would do.
    await session.execute('SET SESSION foreign_key_checks = 0');
    for (const table of tables) {
      await session.execute(`DROP TABLE \`${name}\`.\`${table.replaceAll('`', '``')}\``);
    }
    await session.execute('SET SESSION foreign_key_checks = DEFAULT');
  }

  /** Resolves to whether the cleanup succeeded within its time limit. */
  async release(cleanup: Cleanup): Promise<boolean> {
    clearInterval(this.timer);
    this.isReleased = true;
    this.disconnect();
    const deadlineMs = Date.now() + CLEANUP_LIMIT_MS[cleanup];
    for (;;) {
      const connection = this.source.connect(this.server++ % this.source.nodeCount);
      const work = connection.then((session) => this.cleanUp(session, cleanup));
      try {
        await withTimeout(work, deadlineMs - Date.now(), 'the server');
        return true;
      } catch {
        // The owner's row expires without our help.
        if (cleanup === 'owner' || Date.now() + RETRY_MS >= deadlineMs) return false;
      } finally {
        connection.then(
          (session) => session.close(),
          () => undefined,
        );
      }
      await sleep(RETRY_MS);
    }
  }

  private async create(session: Session): Promise<void> {
    const { name, ownerTable } = this;
    const { rows } = await session.execute(
      `SELECT 1 FROM information_schema.schemata WHERE schema_name = '${name}'`,
    );
    if (rows.length === 0) {
      await session.execute(`CREATE DATABASE \`${name}\``);
      this.created = 'database';
    }
    const { ours, foreign } = await tablesIn(session, name);
    await assertNothingForeign(session, name, foreign);
    await session.execute(
      `CREATE TABLE IF NOT EXISTS ${ownerTable} (place INT PRIMARY KEY, id VARCHAR(36), seen BIGINT)`,
    );
    if (!ours.includes(OWNER_TABLE)) this.created ??= 'table';
    if (this.created !== 'database') return;
    await session.execute(`INSERT IGNORE INTO ${ownerTable} VALUES (${CREATED_ROW}, '', 0)`);
  }

  /** Also uses every privilege of a case: an error during the run would pass for a failure. */
  private async becomeOwner(session: Session, deadlineMs: number): Promise<void> {
    const { name, ownerTable: table, id } = this;
    const { rows } = await session.execute(`SELECT id FROM ${table} WHERE place = ${OWNER_ROW}`);
    const [, pid, host] = /^(\d+)@(.+)-/.exec(String(rows[0]?.[0])) ?? [];
    const expiry = host === THIS_HOST && !lives(Number(pid)) ? 0 : EXPIRY_SECONDS;
    await session.execute(
      `DELETE FROM ${table} WHERE place = ${OWNER_ROW} AND seen <= UNIX_TIMESTAMP() - ${expiry}`,
    );
    try {
      await session.execute(
        `INSERT INTO ${table} VALUES (${OWNER_ROW}, '${id}', UNIX_TIMESTAMP())`,
      );
    } catch (error) {
      if (!(error instanceof SqlError) || error.code !== ER.DUP_ENTRY) throw error;
      // Anything that we created a moment ago is now in use by the other run.
      this.created = undefined;
      if (Date.now() < deadlineMs) {
        await sleep(RETRY_MS);
        return this.becomeOwner(session, deadlineMs);
      }
      throw new UsageError(
        `another wavetank is using database ${name}: name another database at the end of ` +
          `--target, or wait ${EXPIRY_SECONDS} s if it was killed`,
      );
    }
    await this.refresh(session);
    await session.execute(`SELECT seen FROM ${table} FOR UPDATE`);
  }

  private async cleanUp(session: Session, cleanup: Cleanup): Promise<void> {
    const { name, ownerTable, id, created } = this;
    const isKept = cleanup === 'owner' || (cleanup === 'acquired' && created === undefined);
    if (isKept || (await hungConnectionIn(session, name)) !== undefined) {
      await session.execute(`DELETE FROM ${ownerTable} WHERE id = '${id}'`);
      return;
    }
    const { foreign } = await tablesIn(session, name);
    let wasCreated = created === 'database';
    if (cleanup === 'everything') {
      const mark = `SELECT 1 FROM ${ownerTable} WHERE place = ${CREATED_ROW}`;
      wasCreated ||= (await session.execute(mark)).rows.length > 0;
      await this.dropTables(session);
    }
    const dropsDatabase = wasCreated && foreign.length === 0;
    await session.execute(dropsDatabase ? `DROP DATABASE \`${name}\`` : `DROP TABLE ${ownerTable}`);
  }

  /** Updates the heartbeat; resolves to whether that server has our row. */
  private async refresh(session: Session): Promise<boolean> {
    const sql = `UPDATE ${this.ownerTable} SET seen = UNIX_TIMESTAMP() WHERE id = '${this.id}'`;
    return (await session.execute(sql)).affectedRows > 0;
  }

  /** Servers are down at times: after a failure, the next heartbeat goes to another one. */
  private async beat(): Promise<void> {
    if (this.isBeating) return;
    this.isBeating = true;
    try {
      this.session ??= await this.source.connect(this.server % this.source.nodeCount);
      if (this.isReleased) this.disconnect();
      else await withTimeout(this.refresh(this.session), HEARTBEAT_MS, 'the server');
    } catch {
      this.server++;
      this.disconnect();
    }
    this.isBeating = false;
  }

  private disconnect(): void {
    this.session?.close();
    this.session = undefined;
  }
}

/** A statement that is still running after this time will not end because its client has left. */
const HUNG_MS = 3_000;

/** A connection that hangs in a database. DROP TABLE would wait for its metadata lock forever. */
export async function hungConnectionIn(
  session: Session,
  database: string,
): Promise<string | undefined> {
  const untilMs = Date.now() + HUNG_MS;
  for (;;) {
    // Only TiDB has the column `mem`.
    const [[id] = []] = await rowsOrNone(
      session,
      `SELECT id, mem FROM information_schema.processlist
       WHERE db = '${database}' AND info IS NOT NULL AND id <> CONNECTION_ID()`,
    );
    if (id === undefined || Date.now() > untilMs) return id?.toString();
    await sleep(HUNG_MS / 10);
  }
}

async function tablesIn(session: Session, database: string) {
  const { rows } = await session.execute(
    `SELECT table_name, table_comment FROM information_schema.tables
     WHERE table_schema = '${database}'`,
  );
  const tables: Record<'ours' | 'foreign', string[]> = { ours: [], foreign: [] };
  for (const [table, comment] of rows) {
    const isOurs = table === OWNER_TABLE || comment === markOf(database, String(table));
    tables[isOurs ? 'ours' : 'foreign'].push(String(table));
  }
  return tables;
}

/** Dropping a table also drops its triggers, and fails if a foreign key refers to it. */
async function assertNothingForeign(session: Session, name: string, foreign: readonly string[]) {
  const example = name === DEFAULT_DATABASE ? `${DEFAULT_DATABASE}2` : DEFAULT_DATABASE;
  const remedy = `name another database at the end of --target, such as /${example}`;
  if (foreign.length > 0) {
    const some = foreign.slice(0, 3).join(', ') + (foreign.length > 3 ? ', …' : '');
    throw new UsageError(
      `database ${name} holds tables that Wavetank did not create (${some}): ${remedy}`,
    );
  }
  const keys = await session.execute(
    `SELECT table_schema, table_name FROM information_schema.key_column_usage
     WHERE referenced_table_schema = '${name}' AND table_schema <> '${name}'`,
  );
  const [referrer] = keys.rows;
  if (referrer === undefined) return;
  throw new UsageError(
    `a foreign key of ${referrer.join('.')} refers to a table in database ${name}: ${remedy}`,
  );
}

/** Turns an error of the server into a `UsageError` with a remedy; others stay as they are. */
async function explained(error: unknown, session: Session, database: string): Promise<unknown> {
  if (!(error instanceof SqlError)) return error;
  const { code, message } = error;
  if (isDenied(error))
    return privilegeError(session, message, `${PRIVILEGES} ON \`${database}\`.*`);
  const remedy = READ_ONLY.has(code)
    ? 'name the server that accepts writes'
    : 'name another database at the end of --target';
  return new UsageError(`--target: ${message}: ${remedy}`);
}
