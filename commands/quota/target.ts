import { UsageError } from '../../base/usage-error.ts';
import type { Session } from '../../cluster/shared/session.ts';
import { type Address, parseAddress } from '../../runner/settings/address.ts';
import { splitList } from '../../runner/settings/settings.ts';
import { MysqlSession, type SessionOptions } from '../../runner/target/mysql-session.ts';
import { MysqlSource } from '../../runner/target/mysql-source.ts';
import { nameOf } from '../../runner/target/open-servers.ts';
import { readServerVersion } from '../../runner/target/server-info.ts';
import { DEFAULT_DATABASE } from '../../runner/target/test-database.ts';
import { isServerFailure, variableOf } from './connection.ts';
import { nondeterminismOf } from './guard/nondeterminism.ts';
import type { QueryFile } from './guard/query-file.ts';
import { guardedViews } from './guard/views.ts';
import { LogWatch } from './observe/log-watch.ts';
import { SpillWatch } from './observe/spill-watch.ts';
import type { QuotaFlags } from './quota-options.ts';

/** The database of setup statements, unless the address names another of Wavetank's. */
const SETUP_DATABASE = `${DEFAULT_DATABASE}_quota`;

/** A comma also separates the hosts of one address. */
const NEXT_ADDRESS = /,(?=[\w+]+:\D|[^,/]*tcp\()/;

/** A server to sweep, as the command line describes it. */
export interface TargetRequest {
  readonly name: string;
  /** With exactly one server. */
  readonly address: Address;
  readonly password: string;
  readonly isSimulated?: true;
  readonly log?: LogWatch | undefined;
  readonly spills?: SpillWatch | undefined;
}

/** A server that has passed the guards. Nothing has been changed on it yet. */
export type Target = Awaited<ReturnType<typeof inspectTarget>>;

/** The servers of `--target`, each with its log and folder. Throws a `UsageError`. */
export function targetRequests(flags: QuotaFlags, password: string): TargetRequest[] {
  const addresses = (flags.target ?? '')
    .split(NEXT_ADDRESS)
    .map(parseAddress)
    .flatMap((address) => address.servers.map((server) => ({ ...address, servers: [server] })));
  const oneEach = (flag: string, text: string | undefined): string[] => {
    const paths = text === undefined ? [] : splitList(text);
    if (text === undefined || paths.length === addresses.length) return paths;
    throw new UsageError(`--${flag}: give one for each of the targets, in their order`);
  };
  const logs = oneEach('log', flags.log).map((path) => new LogWatch(path));
  const folders = oneEach('tmp-storage-path', flags.tmpStoragePath);
  const spills = folders.map((path) => new SpillWatch(path));
  return addresses.map((address, i) => {
    const name = address.servers.map(nameOf).join();
    return { name, address, password, log: logs[i], spills: spills[i] };
  });
}

/** Connects once, only to read. Throws a `UsageError` if the sweep cannot run there. */
export async function inspectTarget(request: TargetRequest, file: QueryFile) {
  const { address, password, name } = request;
  const source = new MysqlSource(address, password);
  const [server] = address.servers.map(source.optionsFor) as [SessionOptions];
  const hasSetup = file.setup.length > 0;
  const isOwn = address.database?.startsWith(DEFAULT_DATABASE) === true;
  const database = hasSetup && !isOwn ? SETUP_DATABASE : (file.database ?? address.database);
  const options = database === undefined ? server : { ...server, database };
  let session: Session | undefined;
  try {
    session = await MysqlSession.open(hasSetup ? server : options);
    const { product, name: version } = await readServerVersion(session);
    if (product !== 'TiDB') {
      throw new UsageError(
        `--target: ${name} is ${version}, which has no memory quota for a query ` +
          '(tidb_mem_quota_query): name a TiDB server',
      );
    }
    const nondeterminism = await applyGuards(session, file, database);
    const settings = await readSettings(session);
    return { ...request, source, options, database, version, nondeterminism, ...settings };
  } catch (error) {
    throw isServerFailure(error) ? new UsageError(`--target: ${name}: ${error.message}`) : error;
  } finally {
    session?.close();
  }
}

/** The guards that depend on the server. */
async function applyGuards(session: Session, file: QueryFile, database: string | undefined) {
  const { tokens } = file.query;
  const serverMode = String((await session.execute('SELECT @@sql_mode')).rows[0]?.[0]);
  file.assertReadableIn(serverMode);
  const sqlMode = file.sqlModeOn(serverMode);
  if (file.setup.length === 0) {
    const sent = [...file.assignments.flatMap((statement) => statement.tokens), ...tokens];
    return nondeterminismOf(tokens, await guardedViews(session, sent, database), sqlMode);
  }
  const { rows } = await session.execute('SELECT schema_name FROM information_schema.schemata');
  const others = rows.map(([name]) => String(name)).filter((name) => name !== database);
  file.assertAvoids(others);
  return nondeterminismOf(tokens, [], sqlMode);
}

async function readSettings(session: Session) {
  const variable = (name: string): Promise<string> => variableOf(session, name);
  const config = await variable('tidb_config');
  const configured = (key: string) => new RegExp(`"${key}": ?"([^"]+)"`).exec(config)?.[1];
  const action = (await variable('tidb_mem_oom_action')) || configured('oom-action');
  return {
    /** 0 if it has none. */
    quotaBytes: Math.max(0, Number(await variable('tidb_mem_quota_query'))),
    /** Whether a breach is only logged, so that no statement is ever cancelled. */
    onlyLogs: action?.toLowerCase() === 'log',
    throttles: /^(?:1|on)$/i.test(await variable('tidb_enable_rate_limit_action')),
    tmpStoragePath: configured('tmp-storage-path'),
    /** Whether it is Wavetank's simulation, also if it was reached through `--target`. */
    isServed: (await variable('version_comment')).includes('simulated by Wavetank'),
  };
}
