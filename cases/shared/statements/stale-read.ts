import type { Session } from '../../../cluster/shared/session.ts';
import { currentTs } from '../pressure/session-quota.ts';

/** A timestamp has this many logical bits below its milliseconds. */
export const LOGICAL_BITS = 18n;

/**
 * Begins a stale read at a time after this call, so that rules about real time hold for it too.
 * Resolves to false, with no transaction open, if PD's clock has not passed that time.
 *
 * @param wait lets the safe timestamps of followers advance
 */
export async function beginStaleRead(
  session: Session,
  wait: () => Promise<void>,
): Promise<boolean> {
  const readMs = (await oracleMs(session)) + 1n;
  await wait();
  if ((await oracleMs(session)) <= readMs) return false;
  await session.execute(`START TRANSACTION READ ONLY ${asOf(readMs << LOGICAL_BITS)}`);
  return true;
}

export function asOf(ts: bigint): string {
  return `AS OF TIMESTAMP TIDB_PARSE_TSO(${ts})`;
}

export async function oracleMs(session: Session): Promise<bigint> {
  await session.execute('BEGIN');
  const ts = BigInt(await currentTs(session));
  await session.execute('ROLLBACK');
  return ts >> LOGICAL_BITS;
}
