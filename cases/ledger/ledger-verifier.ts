import { SECOND_US } from '../../base/time-units.ts';
import { LEDGER_F, VERIFIER, type VerifyValue } from '../../checker/ledger/ledger-ops.ts';
import type { QueryResult, Session } from '../../cluster/shared/session.ts';
import { CaseClient } from '../case-client.ts';
import type { Client } from '../client.ts';
import type { Deadline } from '../deadline.ts';
import { queryUnderPressure } from '../pressure/case-query.ts';
import { isCancellation, quotaOf } from '../pressure/session-quota.ts';
import { integerOrNull } from '../responses.ts';
import type { LedgerOptions } from './ledger-options.ts';
import { READ_FROM_TIKV, readFrom, STALENESS_SECONDS, VERIFY } from './ledger-sql.ts';
import { beginSnapshot, scanTotal, type TableSlices } from './ledger-table-scan.ts';
import { totalInParts } from './total-in-parts.ts';

/** Wait after loading before the first stale read; one extra second, because PD's clock lags. */
const LOOK_BACK_US = (STALENESS_SECONDS + 1) * SECOND_US;
/** The rest of the bound is for verifications in parts, which take longer and meet more faults. */
const OVERDUE_SHARE = 1 / 10;

/**
 * Repeatedly queries the sum of all latest balances, which must be 0 in every snapshot. The first
 * time it is not, the verifier also scans the same snapshot and computes the sum itself, to
 * distinguish wrong data from a wrong query result. A stale read has no transaction, so it is not
 * followed by a scan.
 *
 * The table can outgrow the memory quota. The verifier keeps running the whole query, because
 * exceeding the quota is what is being tested. But before the total goes unchecked for too long, it
 * narrows the scope as the error message advises, and sums ranges of accounts in one snapshot.
 */
export class LedgerVerifier extends CaseClient {
  /** The longest duration of a verification before or after the faults. */
  faultFreeUs = 0;
  /** Duration per part of the latest verification with a result; it grows with the table. */
  private latestUs = 0;
  private scanned = false;
  private succeededAtUs = 0;
  /** Whether a verification has exceeded a memory limit since the latest success. */
  private wasCancelled = false;
  /** The most parts that a verification has needed, or will need after a cancellation. */
  private parts = 1;

  constructor(
    client: Client,
    private readonly slices: TableSlices,
    private readonly options: LedgerOptions,
  ) {
    super(VERIFIER, client);
  }

  /** The expected duration of the next verification. */
  get expectedUs(): number {
    return Math.max(this.faultFreeUs, this.latestUs) * this.parts;
  }

  /**
   * Verifies the freshly loaded ledger. A stale read first waits until the load is visible to it.
   */
  async verifyLoaded(): Promise<boolean> {
    if (this.options.verifyFrom === 'stale') await this.ctx.sleepUs(LOOK_BACK_US);
    return this.attempt(Number.POSITIVE_INFINITY);
  }

  async attempt(untilUs: number): Promise<boolean> {
    const fromUs = this.ctx.nowUs();
    const succeeded = await this.verify(untilUs, this.wasCancelled);
    const tookUs = this.ctx.nowUs() - fromUs;
    // A verification that fails after the faults may have waited for a timeout, so it is ignored.
    if (succeeded || this.faultFreeUs === 0) this.faultFreeUs = Math.max(this.faultFreeUs, tookUs);
    return succeeded;
  }

  /** Runs one verification, and returns whether the query succeeded. */
  private async verify(untilUs: number, isInParts: boolean): Promise<boolean> {
    const session = await this.client.open(untilUs);
    if (session === undefined) return false;
    const operation = { f: LEDGER_F.verify, valueOnFailure: null };
    const failed = await this.readOnly(session, operation, () =>
      this.queryTotal(session, isInParts),
    );
    if (failed === undefined) {
      this.succeededAtUs = this.ctx.nowUs();
      this.wasCancelled = false;
    }
    // Stale reads do not share a snapshot, so they cannot be split.
    if (this.options.verifyFrom !== 'stale' && isCancellation(failed?.thrown)) {
      this.wasCancelled = true;
      this.parts = Math.max(this.parts, 2);
    }
    return failed === undefined;
  }

  protected async loop(deadline: Deadline): Promise<void> {
    const { intervalUs, verificationBoundUs } = this.options;
    while (await this.pause(intervalUs, deadline)) {
      const isOverdue = this.ctx.nowUs() - this.succeededAtUs > verificationBoundUs * OVERDUE_SHARE;
      await this.verify(deadline.atUs, this.wasCancelled && isOverdue);
    }
  }

  /** More parts than expected are slow, not stuck, so each of them restarts the liveness bound. */
  private summed(parts: number, fromUs: number): void {
    const nowUs = this.ctx.nowUs();
    this.latestUs = (nowUs - fromUs) / parts;
    if (parts <= this.parts) return;
    this.parts = parts;
    this.ctx.liveness.restartAt(nowUs);
  }

  /** Only this statement gets a scaled quota, so the total can still be checked in parts. */
  private async queryWhole(session: Session): Promise<QueryResult> {
    const quotaBytes = this.ctx.verificationQuotaBytes?.();
    if (quotaBytes === undefined) return queryUnderPressure(session, VERIFY);
    return queryUnderPressure(session, VERIFY, {
      quotaBytes,
      nextQuotaBytes: await quotaOf(session),
    });
  }

  private async queryTotal(session: Session, isInParts: boolean): Promise<VerifyValue> {
    const { verifyFrom } = this.options;
    const fromUs = this.ctx.nowUs();
    if (verifyFrom !== 'leader') await session.execute(readFrom(verifyFrom));
    if (verifyFrom !== 'stale') await beginSnapshot(this.ctx, session);
    if (this.ctx.source.dialect !== 'mysql') await session.execute(READ_FROM_TIKV);
    const statement = { sql: VERIFY, connection: session.id, beganUs: this.ctx.nowUs() };
    const value = isInParts
      ? await totalInParts(this.client, session, this.slices, (parts) => this.summed(parts, fromUs))
      : { total: integerOrNull((await this.queryWhole(session)).rows[0]?.[0])?.toString() ?? null };
    if (!isInParts) this.summed(1, fromUs);
    const { total } = value;
    if (total === '0' || this.scanned || verifyFrom === 'stale') return value;
    this.ctx.log(`verification: total ${total ?? 'NULL'}, scanning the same snapshot`);
    this.scanned = true;
    const scanned = { ...value, scanTotal: await scanTotal(session, this.slices) };
    return isInParts ? scanned : { ...scanned, statement };
  }
}
