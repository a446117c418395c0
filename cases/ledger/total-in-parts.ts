import { SECOND_US } from '../../base/time-units.ts';
import { LEDGER_F, type VerifyValue } from '../../checker/ledger/ledger-ops.ts';
import { SqlError } from '../../cluster/shared/errors.ts';
import type { Session } from '../../cluster/shared/session.ts';
import type { Client } from '../client.ts';
import { queryUnderPressure } from '../pressure/case-query.ts';
import { currentTs, isCancellation, SERVER_LIMIT_EXCEEDED } from '../pressure/session-quota.ts';
import { failureText, integerOrNull } from '../responses.ts';
import { type AccountRange, verifyPart } from './ledger-sql.ts';
import type { TableSlices } from './ledger-table-scan.ts';

/** Ranges are split down to 1/64 of the table; more of them would take too many scans. */
const MAX_SPLITS = 6;
/** Retries of one verification after other errors; a new snapshot may be what it needs. */
const MAX_RETRIES = 30;
/** Other sessions may have filled the server, so its limit splits a range only after retries. */
const SERVER_LIMIT_RETRIES = 3;
const RETRY_PAUSE_US = 4 * SECOND_US;

/**
 * Sums ranges of accounts in the open transaction, beginning with the two halves of the table. A
 * range that exceeds a memory limit is halved again, and one that meets a fault is retried, because
 * each range costs a full scan. Those errors are recorded as failed verifications, so that every
 * check sees them. Throws the error that loses the snapshot or exhausts a limit.
 *
 * @param onPart receives the number of ranges summed so far
 */
export async function totalInParts(
  client: Client,
  session: Session,
  slices: TableSlices,
  onPart?: (parts: number) => void,
): Promise<VerifyValue> {
  const { ctx } = client;
  const startTs = await currentTs(session);
  const sums: (number | bigint | null)[] = [];
  let retries = 0;

  async function addHalves(range: AccountRange, splits: number): Promise<void> {
    for (const half of slices.halves(range)) await add(half, splits + 1);
  }

  async function add(range: AccountRange, splits: number, failures = 0): Promise<void> {
    const invokedAtUs = ctx.nowUs();
    try {
      sums.push(integerOrNull((await queryUnderPressure(session, verifyPart(range))).rows[0]?.[0]));
      onPart?.(sums.length);
    } catch (thrown) {
      const isTooLarge =
        isCancellation(thrown) &&
        (thrown.code !== SERVER_LIMIT_EXCEEDED || failures >= SERVER_LIMIT_RETRIES);
      const isExhausted = isTooLarge ? splits >= MAX_SPLITS : retries++ >= MAX_RETRIES;
      if (!(thrown instanceof SqlError) || isExhausted || ctx.stopping()) throw thrown;
      if ((await currentTs(session).catch(() => undefined)) !== startTs) throw thrown;
      const error = failureText(thrown);
      client.record({ f: LEDGER_F.verify, outcome: 'fail', value: null, invokedAtUs, error });
      if (isTooLarge) return addHalves(range, splits);
      await ctx.sleepUs(RETRY_PAUSE_US);
      return add(range, splits, failures + 1);
    }
  }

  await addHalves([undefined, undefined], 0);
  // Like SUM, the total is NULL only if every part is.
  const known = sums.filter((sum) => sum !== null).map(BigInt);
  const total = known.length === 0 ? null : String(known.reduce((a, b) => a + b));
  return { total, parts: sums.length };
}
