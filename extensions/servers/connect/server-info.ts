import { UsageError } from '../../../base/usage-error.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import type { ServerProduct } from '../../../runner/settings/target.ts';
import { textOf } from './server-queries.ts';

/** Connections besides those of the concurrent clients: verifier, readers, probe and heartbeat. */
export const RESERVED_CONNECTIONS = 6;
/** MySQL's default, which TiDB reports before v6.2 but does not enforce. */
const MYSQL_MAX_CONNECTIONS = 151;

export interface ServerVersion {
  readonly product: ServerProduct;
  /** `TiDB v8.5.0`, `MariaDB 10.11.6`. */
  readonly name: string;
  /** Whether it is a TiDB that runs on unistore instead of TiKV. */
  readonly hasEmbeddedStore: boolean;
  /** The output of `tidb_version()`; absent if there is none. */
  readonly build?: string;
}

/** How many clients this account can still connect at the same time. */
export async function freeConnections(session: Session, { product }: ServerVersion) {
  const { rows } = await session.execute('SELECT @@max_connections, @@max_user_connections');
  const [total = 0, perUser = 0] = (rows[0] ?? []).map(Number);
  const isUnlimited = total === 0 || (product === 'TiDB' && total === MYSQL_MAX_CONNECTIONS);
  const status = await session.execute("SHOW GLOBAL STATUS LIKE 'Threads_connected'");
  // This session is closed before the run.
  const used = Math.max(0, Number(status.rows[0]?.[1] ?? 1) - 1);
  const free = Math.min(isUnlimited ? Infinity : total - used, perUser === 0 ? Infinity : perUser);
  return free - RESERVED_CONNECTIONS;
}

/**
 * Only `tidb_version()` identifies TiDB, because its setting `server-version` replaces VERSION().
 * That looks like `8.0.11-TiDB-v8.5.0`, `10.11.6-MariaDB-0+deb12u1` or `8.0.36`.
 */
export async function readServerVersion(session: Session): Promise<ServerVersion> {
  const text = await textOf(session, 'SELECT VERSION()');
  const build = await textOf(session, 'SELECT tidb_version()');
  const release =
    /^Release Version: (v?\d[\w.-]*)/m.exec(build)?.[1] ?? /-TiDB-([\w.-]+)/.exec(text)?.[1];
  if (build !== '' || release !== undefined) {
    const hasEmbeddedStore = (await storeOf(session, build)) === 'unistore';
    return {
      product: 'TiDB',
      name: `TiDB ${release ?? 'of unknown version'}`,
      hasEmbeddedStore,
      ...(build && { build }),
    };
  }
  const number = /^(?:5\.5\.5-)?([\d.]+)/.exec(text)?.[1] ?? text;
  const product = /mariadb/i.test(text) ? 'MariaDB' : 'MySQL';
  return { product, name: `${product} ${number}`, hasEmbeddedStore: false };
}

/** `tidb_version()` names the store since v6.2; before that only the configuration does. */
async function storeOf(session: Session, build: string): Promise<string | undefined> {
  const named = /^Store: (\w+)/m.exec(build)?.[1];
  return named ?? /"store": ?"(\w+)/.exec(await textOf(session, 'SELECT @@tidb_config'))?.[1];
}

/** Such as `v8.5.0`; undefined for a build without a version, and for another database. */
export function releaseOf({ name }: ServerVersion): string | undefined {
  return /^TiDB (v?\d.*)/.exec(name)?.[1];
}

/** Throws a `UsageError` for MySQL and MariaDB. */
export function assertHasQuota({ product, name }: ServerVersion, server = 'the server'): void {
  if (product === 'TiDB') return;
  throw new UsageError(
    `--target: ${server} is ${name}, which has no memory quota for a query ` +
      '(tidb_mem_quota_query): name a TiDB server',
  );
}
