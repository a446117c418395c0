import { SqlError } from '../../cluster/shared/errors.ts';
import type { Session } from '../../cluster/shared/session.ts';

/** Value of `tidb_mem_quota_query` that disables the quota. */
export const NO_QUOTA = -1;

const QUERY_QUOTA_EXCEEDED = 8175;
/** No session quota is large enough to avoid this error. */
export const SERVER_LIMIT_EXCEEDED = 8176;
/** Before v7.6 all memory errors have code 1105, so only their text identifies them. */
const UNTYPED_ERROR = /^(Out Of |Your query has been cancelled due to exceeding)/;

/** Sets the session's quota to a number of bytes, or to the value of a variable. */
export async function setQuota(session: Session, quota: number | string): Promise<void> {
  await session.execute(`SET tidb_mem_quota_query = ${quota}`);
}

/** Whether a statement was cancelled because it, or its server, exceeded a memory limit. */
export function isCancellation(error: unknown): error is SqlError {
  if (!(error instanceof SqlError)) return false;
  const { code, message } = error;
  if (code === QUERY_QUOTA_EXCEEDED || code === SERVER_LIMIT_EXCEEDED) return true;
  return UNTYPED_ERROR.test(message);
}
