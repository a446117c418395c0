import { ER } from '../../../base/error-codes.ts';
import type { SqlError } from '../../../cluster/shared/errors.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import { isErrorOf } from '../responses.ts';

/** Value of `tidb_mem_quota_query` that disables the quota. */
export const NO_QUOTA = -1;

/** Assumed peak memory on a server whose statement summary is disabled. */
export const ASSUMED_NEED_BYTES = 4 * 2 ** 20;

/** No session quota is large enough to avoid this error. */
export const SERVER_LIMIT_EXCEEDED = ER.MEMORY_EXCEED_FOR_INSTANCE;

/** Sets the session's quota to a number of bytes, or to the value of a variable. */
export async function setQuota(
  session: Pick<Session, 'execute'>,
  quota: number | string,
): Promise<void> {
  await session.execute(`SET tidb_mem_quota_query = ${quota}`);
}

/** Whether a statement was cancelled because it, or its server, exceeded a memory limit. */
export function isCancellation(error: unknown): error is SqlError {
  return isErrorOf(error, 'memory limit');
}

/** The session's quota, as `setQuota` takes it. */
export async function quotaOf(session: Session): Promise<number> {
  return Number((await session.execute('SELECT @@tidb_mem_quota_query')).rows[0]?.[0]);
}

export async function currentTs(session: Pick<Session, 'execute'>): Promise<string> {
  return String((await session.execute('SELECT @@tidb_current_ts')).rows[0]?.[0]);
}
