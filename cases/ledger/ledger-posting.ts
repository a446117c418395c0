import { AMOUNTS, LEDGER_F, type TransferValue } from '../../checker/ledger/ledger-ops.ts';
import { classifyFailure } from '../../cluster/shared/errors.ts';
import type { CaseRandom } from '../shared/case-definition.ts';
import type { Client } from '../shared/client/client.ts';
import { ArrivalSchedule, PacedClient, periodOf } from '../shared/client/pacing.ts';
import {
  COMMITTED,
  giveUp,
  integerOf,
  type TransactionEnd,
  UnexpectedAnswer,
} from '../shared/responses.ts';
import type { PlainTransaction } from '../shared/statements/plain-transaction.ts';
import type { LedgerOptions } from './ledger-options.ts';
import {
  LAST_ROW,
  type PostingSide,
  postingWrite,
  selectLast,
  updateLocked,
} from './ledger-sql.ts';
import type { RecentReader } from './recent-reader.ts';

/**
 * At full size, transfers overlap and can wait for each other's locks; paced ones rarely do.
 * So of every so many workers, the first few start together and transfer to the same account. Their
 * starts are spread over the duration of a transfer, so that one meets any step of another.
 */
const CONFLICTING = { workers: 3, ofEvery: 32, spreadUs: 6000 };

/** A requested transfer. The causality ids are filled in as its transaction proceeds. */
export type Posting = { -readonly [Field in keyof TransferValue]: TransferValue[Field] };

/** A ledger worker: runs one transfer at a time and records each outcome. */
export class LedgerWorker extends PacedClient {
  private readonly random: CaseRandom;
  private readonly accounts: number;
  private readonly mixesModes: boolean;
  /** The account that it shares with others at this time; absent if it shares none. */
  private readonly sharedAccount: (() => number) | undefined;

  constructor(
    client: Client,
    options: LedgerOptions,
    private readonly reader?: RecentReader,
  ) {
    const { accounts, concurrency, transfersPerSecond, together = 1 } = options;
    const { ctx, process } = client;
    const random = ctx.rng(`ledger-worker-${process}`);
    let schedule: ArrivalSchedule | undefined;
    let sharedAccount: (() => number) | undefined;
    if (transfersPerSecond !== undefined) {
      const periodUs = periodOf(concurrency, transfersPerSecond);
      const isInGroup = together > 1 && ctx.isVirtual;
      const phaseUs = isInGroup
        ? ((process - (process % together)) * periodUs) / concurrency
        : random.nextInt(periodUs);
      schedule = new ArrivalSchedule(ctx.nowUs() + phaseUs, periodUs);
      if (isInGroup && process % CONFLICTING.ofEvery < CONFLICTING.workers) {
        const turn = (): string => `${phaseUs}/${Math.floor(ctx.nowUs() / periodUs)}`;
        sharedAccount = () => ctx.rng(`ledger-shared/${turn()}`).nextInt(accounts) + 1;
      }
    }
    super(`worker-${process}`, client, ctx.schedule ?? schedule);
    this.random = random;
    this.sharedAccount = sharedAccount;
    this.mixesModes = options.txnMode === 'mixed' && client.ctx.source.dialect !== 'mysql';
    this.accounts = accounts;
  }

  /** Skips the transfer if both accounts are the same, as in tipocket, or without a connection. */
  async attempt(untilUs: number): Promise<boolean> {
    const { random, accounts, client } = this;
    const group = String(random.nextInt63());
    const a = this.sharedAccount?.() ?? random.nextInt(accounts) + 1;
    const b = random.nextInt(accounts) + 1;
    const amount = random.nextInt(AMOUNTS);
    if (a === b) return false;
    if (this.sharedAccount) await this.ctx.sleepUs(1 + random.nextInt(CONFLICTING.spreadUs));
    const session = await client.open(untilUs);
    if (session === undefined) return false;
    const posting: Posting = { group, a, b, amount, cidA: null, cidB: null };
    const value = (): TransferValue => ({ ...posting, server: client.server });
    const begun = this.begun(LEDGER_F.transfer, value);
    const { hasEmbeddedStore } = this.ctx.source;
    const isOptimistic = this.mixesModes && random.nextInt(2) === 1;
    const begin = isOptimistic ? 'BEGIN OPTIMISTIC' : 'BEGIN';
    const transfer = { group, a, b };
    this.reader?.note(transfer);
    const styled = client.inStyle(session, {
      locksItsReads: true,
      updatesLocked: hasEmbeddedStore,
      rows: () => [a, b].map((id) => ({ account_id: `"acc${id}"`, posting_group_id: group })),
    });
    const end = await performPosting(styled, posting, hasEmbeddedStore, begin);
    this.reader?.note(transfer, end.outcome === 'info');
    return this.complete(begun, end);
  }
}

/** Runs one transfer in one transaction. Rejects only for errors that are not database errors. */
export async function performPosting(
  txn: PlainTransaction,
  posting: Posting,
  updatesLocked = false,
  begin = 'BEGIN',
): Promise<TransactionEnd> {
  try {
    await txn.begin(begin);
    const a = await readLast(txn, posting.a);
    posting.cidA = a.cid;
    posting.balances = [Number(a.balance)];
    const b = await readLast(txn, posting.b);
    posting.cidB = b.cid;
    posting.balances = [Number(a.balance), Number(b.balance)];
    if (updatesLocked) await txn.send(updateLocked(posting.group, a, b), { affectedRows: [2] });
    await txn.write(postingWrite(posting.group, posting.amount, a, b));
    await txn.commit();
    return COMMITTED;
  } catch (error) {
    return await giveUp(txn.session, error, classifyFailure(error, txn.hasSentCommit));
  }
}

/** Locks an account's latest row, and returns the next causality id and the current balance. */
async function readLast(txn: PlainTransaction, account: number): Promise<PostingSide> {
  const [row] = await txn.query(selectLast(account), LAST_ROW);
  if (row === undefined) throw new UnexpectedAnswer(`acc${account} has no row`);
  return { account, cid: Number(integerOf(row[0])) + 1, balance: integerOf(row[1]) };
}
