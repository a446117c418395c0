import type { Op } from '../../../checker/history.ts';
import { excerptOf } from '../../../checker/statements/violation.ts';
import type { TxnInfo } from '../../../cluster/shared/session.ts';
import type { CaseContext } from '../case.ts';
import type { CaseRandom } from '../case-definition.ts';
import { Choices } from '../choices.ts';
import type { ReadTable } from '../reads/index.ts';
import { failureText } from '../responses.ts';
import { type RecordedSession, SUCCEEDS } from '../statements/recorded-session.ts';
import { drawStyles, type TxnStyle, type TxnTraits } from '../styles/index.ts';
import { StyledTransaction } from '../styles/styled-transaction.ts';
import type { TxnMode } from '../txn-mode.ts';
import type { Deadline } from './deadline.ts';

const FIRST_BACK_OFF_US = 100_000;
const LONGEST_BACK_OFF_US = 2_000_000;
const THINKS_ONE_IN = 16;

export interface ClientOptions {
  /** Process number in the history, below `processes`. */
  readonly process: number;
  /** Total number of clients. A retired process number is increased by this, as in Jepsen. */
  readonly processes: number;
  /** Index of the TiDB node that it connects to first. */
  readonly node: number;
  /** Whether it fails over to the next node when a connection is lost or refused. */
  readonly spread: boolean;
  /** Maximum think time before a statement, µs; one statement in sixteen is delayed. */
  readonly thinkUs?: number;
  readonly txnStyles?: readonly TxnStyle[];
  readonly txnMode?: TxnMode;
  readonly readTable?: ReadTable | undefined;
  /** Whether its SQL is built in, and so has declared responses. */
  readonly declaresResponses?: boolean;
}

export type Ended = Pick<Op, 'f' | 'outcome' | 'value' | 'invokedAtUs' | 'error' | 'accesses'>;

/**
 * One database client. It has at most one session, which is opened on demand and dropped when it
 * breaks. Reconnects use exponential backoff.
 */
export class Client {
  /** Process number for the next operation. */
  process: number;
  private node: number;
  private session: RecordedSession | undefined = undefined;
  /** Think time and styles apply only until this deadline. */
  thinksUntil: Deadline | undefined = undefined;
  private thinkRandom: CaseRandom | undefined = undefined;
  /** Why the latest connection was refused, if it was. */
  refusal: string | undefined = undefined;
  /** Called when connections begin (1) or cease (-1) to be refused. */
  onRefusal: ((change: 1 | -1) => void) | undefined = undefined;
  private styleChoices: Choices | undefined = undefined;
  private styled: StyledTransaction | undefined = undefined;
  /** See `StyledClient`. */
  private changed = new Map<string, string>();
  private backOffUs = 0;
  private failedOverUs = 0;
  private reportedTransaction: number | undefined = undefined;
  private recordedTxn: TxnInfo | undefined = undefined;

  constructor(
    readonly ctx: CaseContext,
    private readonly options: ClientOptions,
  ) {
    this.process = options.process;
    this.node = options.node % ctx.source.nodeCount;
  }

  get declaresResponses(): boolean {
    return this.options.declaresResponses === true;
  }

  /** The open session, or a new one. Retries until `untilUs`, then returns undefined. */
  async open(untilUs: number): Promise<RecordedSession | undefined> {
    while (this.session === undefined) {
      if (this.backOffUs > 0) await this.ctx.sleepUs(this.backOffUs);
      if (this.ctx.nowUs() >= untilUs || this.ctx.stopping()) return undefined;
      try {
        // The cluster may have been scaled in since the node was chosen.
        const session = await this.ctx.source.connect(this.server);
        const hurries = this.ctx.avoidedDefects?.includes('incomplete index');
        session.think = () => (hurries && session.mayLackTable ? undefined : this.think());
        if (this.declaresResponses) session.byDefault = SUCCEEDS;
        this.session = session;
        this.changed = new Map();
        if (this.refusal !== undefined) this.onRefusal?.(-1);
        this.refusal = undefined;
      } catch (error) {
        if (this.refusal === undefined) this.onRefusal?.(1);
        this.refusal = failureText(error);
        this.backOff();
      }
    }
    return this.session;
  }

  /** The next transaction of its open session. */
  inStyle(session: RecordedSession, traits: TxnTraits): StyledTransaction {
    const { ctx, server } = this;
    const { process, txnStyles = [], txnMode } = this.options;
    this.styleChoices ??= new Choices(ctx.rng(`styles-${process}`));
    const choices = this.styleChoices;
    const drawn = drawStyles(choices, this.thinksUntil?.hasPassed === false ? txnStyles : []);
    const isOptimistic = txnMode === 'optimistic';
    // Only real servers have aimed reads.
    const isRead = !ctx.isVirtual || txnStyles.includes('further-reads');
    const readTable = isRead ? this.options.readTable : undefined;
    const client = {
      ctx,
      choices,
      process,
      server,
      changed: this.changed,
      isOptimistic,
      readTable,
    };
    this.styled = new StyledTransaction(session, client, traits, drawn);
    return this.styled;
  }

  /** The error message for a statement that has not returned. */
  get timeoutMessage(): string {
    const statement = this.session?.latestStatement;
    if (statement === undefined) return 'no connection';
    const seconds = Math.round((this.ctx.nowUs() - statement.fromUs) / 100_000) / 10;
    return `no response within ${seconds} s to: ${excerptOf(statement.sql)}`;
  }

  /** Index of the TiDB node that the session is connected to. */
  get server(): number {
    return this.node % this.ctx.source.nodeCount;
  }

  /**
   * The start_ts of the transaction that this client has just ended, if it had anything to commit.
   * Each is returned only once, so that it belongs to one operation.
   */
  takeTransaction(): number | undefined {
    const transaction = this.session?.transaction;
    if (transaction === this.reportedTransaction) return undefined;
    this.reportedTransaction = transaction;
    return transaction;
  }

  /** Records an operation that completes now. */
  record({ f, outcome, value, invokedAtUs, error = '', accesses }: Ended, startTs?: number): void {
    const { process, ctx } = this;
    const txn = this.session?.txnInfo;
    // If BEGIN has failed, the session still describes the previous transaction.
    const isNew = txn !== undefined && txn !== this.recordedTxn;
    this.recordedTxn = txn;
    const sent = this.session?.latestTransaction;
    if (sent) {
      sent.operation ??= { f, process, outcome, invokedAtUs };
      sent.endedAtUs ??= ctx.nowUs();
    }
    const reads = this.styled?.further?.done.length ? [...this.styled.further.done] : undefined;
    if (reads) this.styled?.used.add('further-reads');
    const styles = this.styled?.used.size ? [...this.styled.used] : undefined;
    this.styled = undefined;
    const op = {
      process,
      f,
      outcome,
      value,
      invokedAtUs,
      completedAtUs: ctx.nowUs(),
      ...(error === '' ? {} : { error }),
      ...(startTs === undefined ? {} : { startTs }),
      ...(isNew && { txn }),
      ...(styles && { styles }),
      ...(accesses && { accesses }),
      ...(reads && { reads }),
    };
    ctx.history.record(op, { client: this.options.process, connection: this.session?.id });
  }

  /**
   * Returns to its first node some time after a failover. Otherwise one kill would gather all
   * clients on one node, and the next fault there would stop them all.
   */
  rebalance(): void {
    const { ctx } = this;
    if (ctx.nowUs() < this.failedOverUs + (ctx.failbackUs ?? Infinity)) return;
    const first = this.options.node % ctx.source.nodeCount;
    if (this.server === first || this.session === undefined) return;
    this.close();
    this.node = first;
  }

  /** Resets the backoff after a successful operation. */
  succeeded(): void {
    this.backOffUs = 0;
  }

  /** Closes the session. The next one is opened after a backoff, on the next node if `spread`. */
  drop(): void {
    this.close();
    this.backOff();
  }

  /** Ends the process and its session after an operation with an unknown outcome. */
  retire(): void {
    this.drop();
    this.process += this.options.processes;
  }

  close(): void {
    this.session?.close();
    this.session = undefined;
  }

  /** Think time keeps locks held while leaders, regions and clocks change. */
  private think(): Promise<void> | undefined {
    const { ctx, options } = this;
    const { thinkUs = 0 } = options;
    if (thinkUs === 0 || (this.thinksUntil?.hasPassed ?? true)) return undefined;
    this.thinkRandom ??= ctx.rng(`think-${options.process}`);
    if (this.thinkRandom.nextInt(THINKS_ONE_IN) > 0) return undefined;
    const pauseUs = 1 + this.thinkRandom.nextInt(thinkUs);
    ctx.liveness.restartAt(ctx.nowUs() + pauseUs);
    return ctx.sleepUs(pauseUs);
  }

  private backOff(): void {
    if (this.options.spread) this.node = (this.node + 1) % this.ctx.source.nodeCount;
    this.failedOverUs = this.ctx.nowUs();
    const doubled = Math.min(this.backOffUs * 2, LONGEST_BACK_OFF_US);
    this.backOffUs = doubled === 0 ? FIRST_BACK_OFF_US : doubled;
  }
}
