import { nondeterminismOf } from '../../base/sql-text/nondeterminism.ts';
import { UsageError } from '../../base/usage-error.ts';
import type { ExecutionRecord } from '../../checker/contract/execution.ts';
import type { Session } from '../../cluster/shared/session.ts';
import { MysqlSession, type SessionOptions } from '../../runner/mysql-client/mysql-session.ts';
import { ClientReports } from '../../runner/phases/client-reports.ts';
import { warn } from '../../runner/run/warn.ts';
import type { ServerOptions } from '../../runner/settings/options.ts';
import { targetOf } from '../../runner/settings/target.ts';
import { MysqlSource } from '../servers/connect/mysql-source.ts';
import { assertHasQuota, readServerVersion } from '../servers/connect/server-info.ts';
import { isServerFailure, variableOf } from '../servers/connect/server-queries.ts';
import { DEFAULT_DATABASE, hungConnectionIn } from '../servers/connect/test-database.ts';
import { NodeObserver } from '../servers/observe/contract/node-observer.ts';
import { readEnforcement } from '../servers/observe/contract/server-enforcement.ts';
import { openEvidence } from '../servers/observe/evidence/open-evidence.ts';
import { ServerMonitor } from '../servers/observe/evidence/server-monitor.ts';
import { nameOf } from '../servers/start/addressed-servers.ts';
import type { Servers } from '../servers/start/servers.ts';
import { guardedViews } from './guard/views.ts';
import type { QueryFile } from './query-file.ts';

/** The database of setup statements, unless the address names another of Wavetank's. */
const SETUP_DATABASE = `${DEFAULT_DATABASE}_quota`;

/** Time limit of the statements that find and kill another one. */
const CONTROL_LIMIT_MS = 5_000;

/** A server that has passed the guards. Nothing has been changed on it yet. */
export type SweepTarget = Awaited<ReturnType<typeof inspectTarget>>;

/** Connects once, only to read. Throws a `UsageError` if the sweep cannot run there. */
export async function inspectTarget(
  opened: ServerOptions,
  servers: Servers,
  password: string,
  file: QueryFile,
) {
  const { isSimulated, isDisposable, place } = targetOf(opened);
  const address = { ...servers.address, servers: servers.address.servers.slice(0, 1) };
  const name = isDisposable ? place.kind : address.servers.map(nameOf).join();
  const source = new MysqlSource(address, password);
  const [server] = address.servers.map(source.optionsFor) as [SessionOptions];
  const hasSetup = file.setup.length > 0;
  const isOwn = address.database?.startsWith(DEFAULT_DATABASE) === true;
  const named = hasSetup && !isOwn ? SETUP_DATABASE : (file.database ?? address.database);
  const inDatabase = (database: string | undefined): SessionOptions =>
    database === undefined ? server : { ...server, database };
  let session: Session | undefined;
  try {
    session = await MysqlSession.open(inDatabase(hasSetup ? undefined : named));
    const found = await readServerVersion(session);
    assertHasQuota(found, name);
    const { name: version, build = '' } = found;
    const database = hasSetup && named ? await unblockedDatabase(session, named) : named;
    const options = inDatabase(database);
    const connect = (): Promise<Session> =>
      MysqlSession.open({ ...server, statementTimeout: CONTROL_LIMIT_MS });
    const monitor = new ServerMonitor<ExecutionRecord>(
      await openEvidence({ connect, own: servers.own?.(0), named: opened, index: 0 }),
    );
    const reports = new ClientReports({ nowUs: () => performance.now() * 1000, nodes: () => [] });
    const observer = new NodeObserver({ name: undefined, version, reports, connect }, monitor);
    observer.isSerial = true;
    const nondeterminism = await applyGuards(session, file, database);
    const settings = await readSettings(session);
    return {
      name,
      address,
      opened,
      isSimulated,
      isDisposable,
      source,
      options,
      database,
      version,
      build,
      observer,
      nondeterminism,
      ...settings,
    };
  } catch (error) {
    throw isServerFailure(error) ? new UsageError(`--target: ${name}: ${error.message}`) : error;
  } finally {
    session?.close();
  }
}

/** The first of `name`, `name_2`, … in which no statement of an earlier sweep hangs. */
async function unblockedDatabase(session: Session, name: string): Promise<string> {
  for (let number = 1; ; number++) {
    const database = number === 1 ? name : `${name}_${number}`;
    const connection = await hungConnectionIn(session, database);
    if (connection === undefined) return database;
    warn(
      `connection ${connection} still runs a statement in database ${database}, so another one is used`,
    );
  }
}

/** The guards that depend on the server. */
async function applyGuards(session: Session, file: QueryFile, database: string | undefined) {
  const { tokens } = file.query;
  const serverMode = String((await session.execute('SELECT @@sql_mode')).rows[0]?.[0]);
  file.assertReadableIn(serverMode);
  const settings = { allowsLooseGroups: !/ONLY_FULL_GROUP_BY/i.test(file.sqlModeOn(serverMode)) };
  if (file.setup.length === 0) {
    const sent = [...file.assignments.flatMap((statement) => statement.tokens), ...tokens];
    return nondeterminismOf(tokens, await guardedViews(session, sent, database), settings);
  }
  const { rows } = await session.execute('SELECT schema_name FROM information_schema.schemata');
  const others = rows.map(([name]) => String(name)).filter((name) => name !== database);
  file.assertAvoids(others);
  return nondeterminismOf(tokens, [], settings);
}

async function readSettings(session: Session) {
  const variable = (name: string): Promise<string> => variableOf(session, name);
  const { cancels, throttles } = await readEnforcement(session);
  return {
    /** 0 if it has none. */
    quotaBytes: Math.max(0, Number(await variable('tidb_mem_quota_query'))),
    /** Whether a breach is only logged, so that no statement is ever cancelled. */
    onlyLogs: !cancels,
    throttles,
    /** Whether it is Wavetank's simulation, also if it was reached through `--target`. */
    isServed: (await variable('version_comment')).includes('simulated by Wavetank'),
  };
}
