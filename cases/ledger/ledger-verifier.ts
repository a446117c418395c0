import { LEDGER_F, VERIFIER, type VerifyValue } from '../../checker/ledger/ledger-ops.ts';
import type { Session } from '../../cluster/shared/session.ts';
import { integerOrNull } from '../answers.ts';
import { CaseClient } from '../case-client.ts';
import type { Client } from '../client.ts';
import { SECOND_US } from '../pacing.ts';
import type { LedgerOptions } from './ledger-options.ts';
import { READ_FROM_TIKV, readFrom, STALENESS_SECONDS, VERIFY, verifyPart } from './ledger-sql.ts';
import { beginSnapshot, scanTotal, type TableSlices } from './ledger-table-scan.ts';
import { isCancellation } from './session-quota.ts';

/** After the load, before it is looked back on: PD's time is a little behind. */
const LOOK_BACK_US = (STALENESS_SECONDS + 1) * SECOND_US;
const MOST_PARTS = 16;

/**
 * Asks for the sum over all last balances, again and again, each time in a transaction of its
 * own, of the present or of the past: it is 0 in every snapshot. The first time that it is not, the
 * table is also scanned at the same snapshot and added up here: then it is known whether the data
 * is wrong or the answer. One of the past is a statement without a transaction, and not scanned.
 *
 * A table can outgrow the memory quota. The verifier goes on asking the whole question, since the
 * breach is under test. But before the money goes unchecked for too long, it does as the error
 * advises and narrows the scope: it asks for the sum in parts, all of one snapshot.
 */
export class LedgerVerifier extends CaseClient {
  /** The longest time that a verification took before the faults began, or after their end. */
  calmUs = 0;
  /** The time that a statement of the latest answer took: it grows with the table. */
  private latestUs = 0;
  private scanned = false;
  private answeredAtUs = 0;
  /** Whether the latest verification was cancelled for its memory. */
  private denied = false;
  /** Doubled whenever so many were too few. */
  private parts = 1;

  constructor(
    client: Client,
    private readonly slices: TableSlices,
    private readonly options: LedgerOptions,
  ) {
    super(VERIFIER, client);
  }

  /** The time that the next answer may take. */
  get expectedUs(): number {
    return Math.max(this.calmUs, this.latestUs) * this.parts;
  }

  /** Verifies the ledger as it was loaded, once that can be looked back on. */
  async verifyLoaded(): Promise<boolean> {
    if (this.options.verifyFrom === 'stale') await this.ctx.sleepUs(LOOK_BACK_US);
    return this.attempt(Number.POSITIVE_INFINITY);
  }

  async attempt(untilUs: number): Promise<boolean> {
    const fromUs = this.ctx.nowUs();
    const isAnswered = await this.verify(untilUs, this.denied ? this.parts : 1);
    const tookUs = this.ctx.nowUs() - fromUs;
    // After faults, one that fails may have waited for a time-out.
    if (isAnswered || this.calmUs === 0) this.calmUs = Math.max(this.calmUs, tookUs);
    return isAnswered;
  }

  /** One verification; whether the database answered it. */
  private async verify(untilUs: number, parts: number): Promise<boolean> {
    const session = await this.client.open(untilUs);
    if (session === undefined) return false;
    const operation = { f: LEDGER_F.verify, unanswered: null };
    const fromUs = this.ctx.nowUs();
    const failed = await this.readOnly(session, operation, () => this.ask(session, parts));
    if (failed === undefined) {
      this.answeredAtUs = this.ctx.nowUs();
      this.latestUs = (this.answeredAtUs - fromUs) / parts;
    }
    // Statements that read the past share no snapshot.
    this.denied = this.options.verifyFrom !== 'stale' && isCancellation(failed?.thrown);
    if (this.denied && parts === this.parts) this.parts = Math.min(MOST_PARTS, 2 * parts);
    return failed === undefined;
  }

  protected async loop(untilUs: number): Promise<void> {
    const { intervalUs, verificationBoundUs } = this.options;
    while (await this.pause(intervalUs, untilUs)) {
      const isOverdue = this.ctx.nowUs() - this.answeredAtUs > verificationBoundUs / 3;
      await this.verify(untilUs, this.denied && isOverdue ? this.parts : 1);
    }
  }

  private async ask(session: Session, parts: number): Promise<VerifyValue> {
    const { verifyFrom } = this.options;
    if (verifyFrom !== 'leader') await session.execute(readFrom(verifyFrom));
    if (verifyFrom !== 'stale') await beginSnapshot(this.ctx, session);
    if (this.ctx.source.dialect !== 'mysql') await session.execute(READ_FROM_TIKV);
    const queries = parts > 1 ? this.slices.parts(parts).map(verifyPart) : [VERIFY];
    const total = await totalOf(session, queries);
    const value = parts > 1 ? { total, parts: queries.length } : { total };
    if (total === '0' || this.scanned || verifyFrom === 'stale') return value;
    this.ctx.log(`verification: total ${total ?? 'NULL'}, scanning the same snapshot`);
    this.scanned = true;
    return { ...value, scanTotal: await scanTotal(session, this.slices) };
  }
}

/** The sum of the answers, as SUM has it: NULL if all are. */
async function totalOf(session: Session, queries: readonly string[]): Promise<string | null> {
  let total: bigint | undefined;
  for (const query of queries) {
    const sum = integerOrNull((await session.execute(query)).rows[0]?.[0]);
    if (sum !== null) total = (total ?? 0n) + BigInt(sum);
  }
  return total?.toString() ?? null;
}
