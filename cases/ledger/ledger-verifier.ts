import { ER } from '../../base/error-codes.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { NO_RESPONSE } from '../../checker/errors/symptoms.ts';
import { LEDGER_F, VERIFIER, type VerifyValue } from '../../checker/ledger/ledger-ops.ts';
import { ConnectionLost } from '../../cluster/shared/errors.ts';
import type { QueryResult, Session } from '../../cluster/shared/session.ts';
import { CaseClient } from '../shared/client/case-client.ts';
import type { Client } from '../shared/client/client.ts';
import type { Deadline } from '../shared/client/deadline.ts';
import { queryUnderPressure } from '../shared/pressure/case-query.ts';
import { isCancellation, quotaOf } from '../shared/pressure/session-quota.ts';
import { integerOrNull } from '../shared/responses.ts';
import type { LedgerOptions } from './ledger-options.ts';
import { READ_FROM_TIKV, readFrom, STALENESS_SECONDS, TOTAL_ROW, VERIFY } from './ledger-sql.ts';
import { beginSnapshot, scanTotal, type TableSlices } from './ledger-table-scan.ts';
import { totalByScan } from './total-by-scan.ts';

/** Wait after loading before the first stale read; one extra second, because PD's clock lags. */
const LOOK_BACK_US = (STALENESS_SECONDS + 1) * SECOND_US;
/** The rest of the bound is for scans, which take longer and meet more faults. */
const OVERDUE_SHARE = 1 / 10;
/** Scans of a table up to this size are cheap, however much it has grown. */
const SMALL_TABLE_ROWS = 10_000;

type IdleTime = { readonly idleUs: number } | null;

/**
 * Repeatedly queries the sum of all latest balances, which must be 0 in every snapshot. The first
 * time it is not, the verifier also scans the same snapshot and computes the sum itself, to
 * distinguish wrong data from a wrong query result. A stale read has no transaction, so it is not
 * followed by a scan.
 *
 * The table can outgrow the memory quota. The verifier keeps running the whole query, because
 * exceeding the quota is what is being tested. But before the total goes unchecked for too long, it
 * scans one snapshot and sums it itself. The pause between two scans grows with the table, so that
 * they cost the same in every hour.
 */
export class LedgerVerifier extends CaseClient {
  /** The longest duration of a verification before or after the faults. */
  faultFreeUs = 0;
  /** Duration of the latest verification with a result; it grows with the table. */
  private latestUs = 0;
  private scanned = false;
  private succeededAtUs = 0;
  /** Whether a verification has exceeded a limit since the latest success. */
  private wasCancelled = false;
  /** Whether the table is loaded so large that the query times out before any fault. */
  private isTooSlow: boolean | undefined = undefined;
  /** The size of the table at the latest scan. */
  private tableRows = 0;
  /** How far any scan has come since then. */
  private scannedRows = 0;
  /** From the end of the safety phase's loop until the next attempt. */
  private idleSinceUs: number | undefined = undefined;

  constructor(
    client: Client,
    private readonly slices: TableSlices,
    private readonly options: LedgerOptions,
  ) {
    super(VERIFIER, client);
  }

  /** The expected duration of the next verification. */
  get expectedUs(): number {
    return Math.max(this.faultFreeUs, this.latestUs);
  }

  private get isLoadedLarge(): boolean {
    return this.options.ledgerAgeUs > 0 || this.options.rows !== undefined;
  }

  private get scanPauseUs(): number {
    const { verificationBoundUs, accounts } = this.options;
    const growth = Math.max(1, this.tableRows / Math.max(accounts, SMALL_TABLE_ROWS));
    return Math.round(verificationBoundUs * OVERDUE_SHARE * growth);
  }

  /**
   * Verifies the freshly loaded ledger. A stale read first waits until the load is visible to it.
   */
  async verifyLoaded(): Promise<boolean> {
    if (this.options.verifyFrom === 'stale') await this.ctx.sleepUs(LOOK_BACK_US);
    if (await this.attempt(Number.POSITIVE_INFINITY)) return true;
    // A grown table would have had scans, from which the pause and the bounds follow.
    const needsScan = this.wasCancelled && this.isLoadedLarge;
    return needsScan && this.attempt(Number.POSITIVE_INFINITY);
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
  private async verify(untilUs: number, isScan: boolean): Promise<boolean> {
    const idle = this.takeIdleTime();
    const session = await this.client.open(untilUs);
    if (session === undefined) return false;
    const operation = { f: LEDGER_F.verify, valueOnFailure: idle && { total: null, ...idle } };
    const failed = await this.readOnly<VerifyValue>(session, operation, () =>
      this.queryTotal(session, isScan, idle),
    );
    if (failed === undefined) {
      this.succeededAtUs = this.ctx.nowUs();
      this.wasCancelled = false;
    }
    const thrown = failed?.thrown;
    const hasTimedOut = thrown instanceof ConnectionLost && thrown.message === NO_RESPONSE;
    this.isTooSlow ??= hasTimedOut && this.isLoadedLarge;
    const isAtLimit = isCancellation(thrown) || (hasTimedOut && this.isTooSlow);
    // Stale reads do not share a snapshot, so they cannot be split.
    if (this.options.verifyFrom !== 'stale' && isAtLimit) this.wasCancelled = true;
    return failed === undefined;
  }

  protected async loop(deadline: Deadline): Promise<void> {
    const { intervalUs } = this.options;
    while (await this.pause(intervalUs, deadline)) {
      const isOverdue = this.ctx.nowUs() - this.succeededAtUs > this.scanPauseUs;
      await this.verify(deadline.atUs, this.wasCancelled && isOverdue);
    }
    this.idleSinceUs = this.ctx.nowUs();
  }

  /**
   * After the safety phase the runner may wait for the TSO for longer than the bound, which is no
   * starvation. The bound covers a short wait.
   */
  private takeIdleTime(): IdleTime {
    if (this.idleSinceUs === undefined) return null;
    const idleUs = this.ctx.nowUs() - this.idleSinceUs;
    this.idleSinceUs = undefined;
    return idleUs > this.options.verificationBoundUs * OVERDUE_SHARE ? { idleUs } : null;
  }

  /** After the heal, a scan that advances is not stuck, so it restarts the liveness bound. */
  private async scan(session: Session): Promise<VerifyValue> {
    const { client, ctx } = this;
    const { total, parts, rows } = await totalByScan(client, session, this.slices, (soFar) => {
      if (soFar <= this.scannedRows || !client.thinksUntil?.hasPassed) return;
      this.scannedRows = soFar;
      ctx.liveness.restartAt(ctx.nowUs());
    });
    this.tableRows = rows;
    this.scannedRows = 0;
    return { total, parts, scanPauseUs: this.scanPauseUs };
  }

  /** Only this statement gets a scaled quota, so the total can still be checked by a scan. */
  private async queryWhole(session: Session): Promise<QueryResult> {
    const quotaBytes = this.ctx.verificationQuotaBytes?.();
    // A skewed clock can put a stale read before the table was created.
    const errors = this.options.verifyFrom === 'stale' ? [ER.NO_SUCH_TABLE] : [];
    const possible = { rows: TOTAL_ROW, errors };
    if (quotaBytes === undefined) return queryUnderPressure(session, VERIFY, { possible });
    return queryUnderPressure(session, VERIFY, {
      possible,
      quotaBytes,
      nextQuotaBytes: await quotaOf(session),
    });
  }

  private async queryTotal(
    session: Session,
    isScan: boolean,
    idle: IdleTime,
  ): Promise<VerifyValue> {
    const { verifyFrom } = this.options;
    const fromUs = this.ctx.nowUs();
    if (verifyFrom !== 'leader') await session.execute(readFrom(verifyFrom));
    if (verifyFrom !== 'stale') await beginSnapshot(this.ctx, session);
    if (this.ctx.source.dialect !== 'mysql') await session.execute(READ_FROM_TIKV);
    const statement = { sql: VERIFY, connection: session.id, beganUs: this.ctx.nowUs() };
    const sum = isScan
      ? await this.scan(session)
      : { total: integerOrNull((await this.queryWhole(session)).rows[0]?.[0])?.toString() ?? null };
    this.latestUs = this.ctx.nowUs() - fromUs;
    const value = { ...sum, ...idle };
    const { total } = value;
    if (total === '0' || isScan || this.scanned || verifyFrom === 'stale') return value;
    this.ctx.log(`verification: total ${total ?? 'NULL'}, scanning the same snapshot`);
    this.scanned = true;
    return { ...value, scanTotal: await scanTotal(session, this.slices), statement };
  }
}
