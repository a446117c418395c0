import { SECOND_US } from '../../base/time-units.ts';
import { LEDGER_F } from '../../checker/ledger/ledger-ops.ts';
import { SqlError } from '../../cluster/shared/errors.ts';
import type { Session } from '../../cluster/shared/session.ts';
import type { Client } from '../shared/client/client.ts';
import {
  currentTs,
  isCancellation,
  SERVER_LIMIT_EXCEEDED,
} from '../shared/pressure/session-quota.ts';
import { failureText } from '../shared/responses.ts';
import { type SliceRecovery, sumOfLatest, type TableSlices } from './ledger-table-scan.ts';

/** Errors in a row after which a scan gives up; a new snapshot may be what it needs. */
const MAX_RETRIES = 30;
/** Other sessions may have filled the server, so its limit halves a slice only after retries. */
const SERVER_LIMIT_RETRIES = 3;
const RETRY_PAUSE_US = 4 * SECOND_US;

interface ScannedTotal {
  /** Like SUM, it is null without rows. */
  readonly total: string | null;
  readonly parts: number;
  readonly rows: number;
}

/**
 * Sums the latest balances in the client, in one pass over the snapshot of the open transaction. A
 * slice that exceeds a memory limit is halved, and one that meets a fault is retried. Those errors
 * are recorded as failed verifications, so that every check sees them. Throws the error that loses
 * the snapshot or exhausts the retries.
 *
 * @param onSlice receives the number of rows so far
 */
export async function totalByScan(
  client: Client,
  session: Session,
  slices: TableSlices,
  onSlice?: (rows: number) => void,
): Promise<ScannedTotal> {
  const { ctx } = client;
  const startTs = await currentTs(session);
  let total = 0n;
  let parts = 0;
  let rows = 0;
  let failures = 0;
  let invokedAtUs = ctx.nowUs();

  const recover: SliceRecovery = async (thrown) => {
    if (!(thrown instanceof SqlError) || ++failures > MAX_RETRIES || ctx.stopping()) throw thrown;
    if ((await currentTs(session).catch(() => undefined)) !== startTs) throw thrown;
    const error = failureText(thrown);
    client.record({ f: LEDGER_F.verify, outcome: 'fail', value: null, invokedAtUs, error });
    const isTooLarge =
      isCancellation(thrown) &&
      (thrown.code !== SERVER_LIMIT_EXCEEDED || failures > SERVER_LIMIT_RETRIES);
    if (!isTooLarge) await ctx.sleepUs(RETRY_PAUSE_US);
    invokedAtUs = ctx.nowUs();
    return isTooLarge ? 'halve' : 'retry';
  };

  const add = (slice: Parameters<typeof sumOfLatest>[0]): void => {
    total += sumOfLatest(slice);
    parts++;
    rows += slice.length;
    failures = 0;
    invokedAtUs = ctx.nowUs();
    onSlice?.(rows);
  };

  await slices.scan(session, add, recover);
  return { total: rows === 0 ? null : String(total), parts, rows };
}
