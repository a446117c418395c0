import { ER } from '../../base/error-codes.ts';
import { quotaEnding } from '../../checker/contract/errors.ts';
import { ConnectionLost, SqlError } from '../../cluster/shared/errors.ts';
import type { Session } from '../../cluster/shared/session.ts';
import { failureText } from '../responses.ts';

/** Value of `tidb_mem_quota_query` that disables the quota. */
export const NO_QUOTA = -1;

/** No session quota is large enough to avoid this error. */
export const SERVER_LIMIT_EXCEEDED = ER.MEMORY_EXCEED_FOR_INSTANCE;

/** Sets the session's quota to a number of bytes, or to the value of a variable. */
export async function setQuota(session: Session, quota: number | string): Promise<void> {
  await session.execute(`SET tidb_mem_quota_query = ${quota}`);
}

/** Whether a statement was cancelled because it, or its server, exceeded a memory limit. */
export function isCancellation(error: unknown): error is SqlError {
  return error instanceof SqlError && quotaEnding(failureText(error), false) !== undefined;
}

/** Whether the transaction of `startTs` is still open; undefined if the session is unusable. */
export function transactionState(
  session: Session,
  startTs: string,
): Promise<'open' | 'ended' | undefined> {
  return inspect(session, async () => ((await currentTs(session)) === startTs ? 'open' : 'ended'));
}

/** Runs a diagnostic query without a quota. Its failure must not lose the result of the step. */
export async function inspect<T>(
  session: Session,
  query: () => Promise<T>,
): Promise<T | undefined> {
  try {
    await setQuota(session, NO_QUOTA);
    return await query();
  } catch (error) {
    if (error instanceof SqlError || error instanceof ConnectionLost) return undefined;
    throw error;
  }
}

export async function currentTs(session: Session): Promise<string> {
  return String((await session.execute('SELECT @@tidb_current_ts')).rows[0]?.[0]);
}
