import type { Session } from '../../cluster/shared/session.ts';

/** Connections beside those of the concurrent clients: verifier, readers, probe and owner. */
export const OTHERS = 6;
/** MySQL's default, which TiDB names before v6.2 and does not enforce. */
const USUAL_LIMIT = 151;

/** Settings of the ledger that only TiDB has a word for. */
export const TIDB_ONLY = [
  'txnMode',
  'primaryKey',
  'verifyFrom',
  'memoryMix',
  'quotaProbe',
  'memQuotaBytes',
] as const;

/** How many clients the server still takes from this account at the same time. */
export async function roomFor(session: Session, { product }: ServerVersion): Promise<number> {
  const { rows } = await session.execute('SELECT @@max_connections, @@max_user_connections');
  const [most = 0, mine = 0] = (rows[0] ?? []).map(Number);
  const unlimited = most === 0 || (product === 'TiDB' && most === USUAL_LIMIT);
  const status = await session.execute("SHOW GLOBAL STATUS LIKE 'Threads_connected'");
  // Ours among them is closed before the run.
  const taken = Math.max(0, Number(status.rows[0]?.[1] ?? 1) - 1);
  const free = Math.min(unlimited ? Infinity : most - taken, mine === 0 ? Infinity : mine);
  return free - OTHERS;
}

export interface ServerVersion {
  readonly product: 'TiDB' | 'MariaDB' | 'MySQL';
  /** `TiDB v8.5.0`, `MariaDB 10.11.6`. */
  readonly name: string;
}

/** Reads the answer of VERSION(): `8.0.11-TiDB-v8.5.0`, `10.11.6-MariaDB-0+deb12u1`, `8.0.36`. */
export function readVersion(text: string): ServerVersion {
  const tidb = /-TiDB-(v?[\w.-]+)/.exec(text);
  if (tidb !== null) return { product: 'TiDB', name: `TiDB ${tidb[1]}` };
  const number = /^(?:5\.5\.5-)?([\d.]+)/.exec(text)?.[1] ?? text;
  const product = /mariadb/i.test(text) ? 'MariaDB' : 'MySQL';
  return { product, name: `${product} ${number}` };
}
