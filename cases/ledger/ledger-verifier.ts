import { LEDGER_F, VERIFIER, type VerifyValue } from '../../checker/ledger/ledger-ops.ts';
import type { Session } from '../../cluster/shared/session.ts';
import { integerOrNull } from '../answers.ts';
import { CaseClient } from '../case-client.ts';
import type { Client } from '../client.ts';
import { SECOND_US } from '../pacing.ts';
import type { LedgerOptions } from './ledger-options.ts';
import { READ_FROM_TIKV, readFrom, STALENESS_SECONDS, VERIFY } from './ledger-sql.ts';
import { scanTotal, type TableSlices } from './ledger-table-scan.ts';

/** After the load, before it is looked back on: PD's time is a little behind. */
const LOOK_BACK_US = (STALENESS_SECONDS + 1) * SECOND_US;

/**
 * Asks for the sum over all last balances, again and again, each time in a transaction of its
 * own, of the present or of the past: it is 0 in every snapshot. The first time that it is not, the
 * table is also scanned at the same snapshot and added up here: then it is known whether the data
 * is wrong or the answer. One of the past is a statement without a transaction, and not scanned.
 */
export class LedgerVerifier extends CaseClient {
  /** The longest time that a verification took before the faults began, or after their end. */
  calmUs = 0;
  private scanned = false;

  constructor(
    client: Client,
    private readonly slices: TableSlices,
    private readonly options: LedgerOptions,
  ) {
    super(VERIFIER, client);
  }

  /** Verifies the ledger as it was loaded, once that can be looked back on. */
  async verifyLoaded(): Promise<boolean> {
    if (this.options.verifyFrom === 'stale') await this.ctx.sleepUs(LOOK_BACK_US);
    return this.attempt(Number.POSITIVE_INFINITY);
  }

  async attempt(untilUs: number): Promise<boolean> {
    const fromUs = this.ctx.nowUs();
    const isAnswered = await this.verify(untilUs);
    const tookUs = this.ctx.nowUs() - fromUs;
    // After faults, one that fails may have waited for a time-out.
    if (isAnswered || this.calmUs === 0) this.calmUs = Math.max(this.calmUs, tookUs);
    return isAnswered;
  }

  /** One verification; whether the database answered it. */
  private async verify(untilUs: number): Promise<boolean> {
    const session = await this.client.open(untilUs);
    if (session === undefined) return false;
    const operation = { f: LEDGER_F.verify, unanswered: null };
    const failed = await this.readOnly<VerifyValue>(session, operation, () => this.ask(session));
    return failed === undefined;
  }

  protected async loop(untilUs: number): Promise<void> {
    while (await this.pause(this.options.intervalUs, untilUs)) await this.verify(untilUs);
  }

  private async ask(session: Session): Promise<VerifyValue> {
    const { verifyFrom } = this.options;
    if (verifyFrom !== 'leader') await session.execute(readFrom(verifyFrom));
    if (verifyFrom !== 'stale') await session.execute('BEGIN');
    if (this.ctx.source.dialect !== 'mysql') await session.execute(READ_FROM_TIKV);
    const { rows } = await session.execute(VERIFY);
    const sum = integerOrNull(rows[0]?.[0]);
    const total = sum === null ? null : String(sum);
    if (total === '0' || this.scanned || verifyFrom === 'stale') return { total };
    this.ctx.log(`verification: total ${total ?? 'NULL'}, scanning the same snapshot`);
    this.scanned = true;
    return { total, scanTotal: await scanTotal(session, this.slices) };
  }
}
