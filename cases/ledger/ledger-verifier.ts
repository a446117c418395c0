import { SECOND_US } from '../../base/time-units.ts';
import { LEDGER_F, VERIFIER, type VerifyValue } from '../../checker/ledger/ledger-ops.ts';
import type { Session } from '../../cluster/shared/session.ts';
import { CaseClient } from '../case-client.ts';
import type { Client } from '../client.ts';
import type { Deadline } from '../deadline.ts';
import { integerOrNull } from '../responses.ts';
import type { LedgerOptions } from './ledger-options.ts';
import { READ_FROM_TIKV, readFrom, STALENESS_SECONDS, VERIFY, verifyPart } from './ledger-sql.ts';
import { beginSnapshot, scanTotal, type TableSlices } from './ledger-table-scan.ts';
import { isCancellation } from './session-quota.ts';

/** Wait after loading before the first stale read; one extra second, because PD's clock lags. */
const LOOK_BACK_US = (STALENESS_SECONDS + 1) * SECOND_US;
/** The table grows with time, and so does the number of ranges that a query may be split into. */
const MAX_PARTS = { each: 16, everyUs: 6 * 3600 * SECOND_US };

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
  /** Duration per statement of the latest successful verification; it grows with the table. */
  private latestUs = 0;
  private scanned = false;
  private succeededAtUs = 0;
  /** Whether the latest verification was cancelled for exceeding a memory limit. */
  private wasCancelled = false;
  /** Number of ranges to split the query into; doubled whenever it is still cancelled. */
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
    const succeeded = await this.verify(untilUs, this.wasCancelled ? this.parts : 1);
    const tookUs = this.ctx.nowUs() - fromUs;
    // A verification that fails after the faults may have waited for a timeout, so it is ignored.
    if (succeeded || this.faultFreeUs === 0) this.faultFreeUs = Math.max(this.faultFreeUs, tookUs);
    return succeeded;
  }

  /** Runs one verification, and returns whether the query succeeded. */
  private async verify(untilUs: number, parts: number): Promise<boolean> {
    const session = await this.client.open(untilUs);
    if (session === undefined) return false;
    const operation = { f: LEDGER_F.verify, valueOnFailure: null };
    const fromUs = this.ctx.nowUs();
    const failed = await this.readOnly(session, operation, () => this.queryTotal(session, parts));
    if (failed === undefined) {
      this.succeededAtUs = this.ctx.nowUs();
      this.latestUs = (this.succeededAtUs - fromUs) / parts;
    }
    // Stale reads do not share a snapshot, so they cannot be split.
    this.wasCancelled = this.options.verifyFrom !== 'stale' && isCancellation(failed?.thrown);
    const maxParts = MAX_PARTS.each * Math.ceil(this.ctx.nowUs() / MAX_PARTS.everyUs);
    if (this.wasCancelled && parts === this.parts) this.parts = Math.min(maxParts, 2 * parts);
    return failed === undefined;
  }

  protected async loop(deadline: Deadline): Promise<void> {
    const { intervalUs, verificationBoundUs } = this.options;
    while (await this.pause(intervalUs, deadline)) {
      const isOverdue = this.ctx.nowUs() - this.succeededAtUs > verificationBoundUs / 3;
      await this.verify(deadline.atUs, this.wasCancelled && isOverdue ? this.parts : 1);
    }
  }

  private async queryTotal(session: Session, parts: number): Promise<VerifyValue> {
    const { verifyFrom } = this.options;
    if (verifyFrom !== 'leader') await session.execute(readFrom(verifyFrom));
    if (verifyFrom !== 'stale') await beginSnapshot(this.ctx, session);
    if (this.ctx.source.dialect !== 'mysql') await session.execute(READ_FROM_TIKV);
    const queries = parts > 1 ? this.slices.parts(parts).map(verifyPart) : [VERIFY];
    const statement = { sql: VERIFY, connection: session.id, beganUs: this.ctx.nowUs() };
    const total = await totalOf(session, queries);
    const value = parts > 1 ? { total, parts: queries.length } : { total };
    if (total === '0' || this.scanned || verifyFrom === 'stale') return value;
    this.ctx.log(`verification: total ${total ?? 'NULL'}, scanning the same snapshot`);
    this.scanned = true;
    const scanned = { ...value, scanTotal: await scanTotal(session, this.slices) };
    return parts > 1 ? scanned : { ...scanned, statement };
  }
}

/** Adds up the results like SUM: NULL only if all of them are NULL. */
async function totalOf(session: Session, queries: readonly string[]): Promise<string | null> {
  let total: bigint | undefined;
  for (const query of queries) {
    const sum = integerOrNull((await session.execute(query)).rows[0]?.[0]);
    if (sum !== null) total = (total ?? 0n) + BigInt(sum);
  }
  return total?.toString() ?? null;
}
