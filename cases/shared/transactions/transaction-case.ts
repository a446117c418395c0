/**
 * This folder is the common base of the small transactional workloads. A workload supplies its
 * tables and operations (`workload.ts`), and this file runs it as a case.
 */
import type { HistoryChecker } from '../../../checker/checker.ts';
import { FINAL_READER } from '../../../checker/progress.ts';
import { REJECTIONS } from '../../../checker/statements/error-kinds.ts';
import type { KeyAccess } from '../../../checker/timestamps/transaction.ts';
import {
  SETUP,
  type SetupValue,
  WorkloadChecker,
} from '../../../checker/workload/workload-checker.ts';
import { classifyFailure } from '../../../cluster/shared/errors.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import type { Case, CaseContext } from '../case.ts';
import { proveProgress, proveRecovery } from '../client/case-client.ts';

import { Client, type Ended } from '../client/client.ts';
import type { Deadline } from '../client/deadline.ts';
import { ArrivalSchedule, PacedClient, periodOf } from '../client/pacing.ts';
import { UserSession } from '../client/user-session.ts';
import {
  COMMITTED,
  giveUp,
  isErrorOf,
  throwIfInvalidStatement,
  UnexpectedAnswer,
} from '../responses.ts';
import { executeWithRetry } from '../statements/setup.ts';
import { modeOf } from '../txn-mode.ts';
import { keysOf, readTableOf } from './case-keys.ts';
import { createKeyed } from './keyed-table.ts';
import { LoadExtension } from './load-extension.ts';
import { ScanLimit } from './scan-limit.ts';
import { SmallQuotas } from './small-quotas.ts';
import type {
  Load,
  NextOperation,
  TransactionOptions,
  UserOperation,
  Workload,
} from './workload.ts';

/** After this many rejections in a row, a client has shown that the database serves it. */
const REJECTIONS_IN_A_ROW = 10;
const WARNINGS_KEPT = 5;

type ClientOptions = TransactionOptions &
  Pick<Workload, 'isUserDefined'> &
  Pick<Case, 'keys'> & { readonly warn: (text: string) => void };

/** A client that runs one transaction at a time and records each outcome. */
class Transactor extends PacedClient {
  /** The session passed to a user's latest operation, once its transaction has begun. */
  private userSession: UserSession | undefined = undefined;
  /** The session whose isolation level has been set. */
  private prepared: Session | undefined = undefined;
  /** Of the latest operation: its accesses, and its value once only COMMIT is left. */
  private accesses: readonly KeyAccess[] = [];
  private returned: unknown = undefined;
  private rejections = 0;
  private transactions = 0;

  constructor(
    name: string,
    client: Client,
    private readonly options: ClientOptions,
    private readonly next: NextOperation,
    private readonly extension: LoadExtension,
    private readonly quotas?: SmallQuotas,
  ) {
    const { concurrency, transfersPerSecond: rate } = options;
    // Clients start together, so that their transactions overlap even at a low rate.
    const nowUs = client.ctx.nowUs();
    const schedule =
      rate === undefined ? undefined : new ArrivalSchedule(nowUs, periodOf(concurrency, rate));
    super(name, client, schedule);
  }

  get isRejected(): boolean {
    return this.options.isUserDefined === true && this.rejections >= REJECTIONS_IN_A_ROW;
  }

  async attempt(untilUs: number): Promise<boolean> {
    const { rejections } = this;
    this.rejections = 0;
    const session = await this.client.open(untilUs);
    if (session === undefined) return false;
    const operation = this.next();
    let { value } = operation;
    const begun = this.begun(operation.f, () => value);
    const { f, invokedAtUs } = begun;
    this.ctx.history.invoke?.({ process: this.client.process, f, value, invokedAtUs });
    this.userSession = undefined;
    const txn = this.client.inStyle(session, operation);
    this.accesses = txn.accesses;
    this.returned = undefined;
    try {
      await this.prepare(session);
      await txn.begin(this.nextBegin());
      const result = await operation.perform(txn, (own) => this.guarded(own, session));
      this.returned = result;
      await txn.commit();
      value = result;
      return this.complete(begun, COMMITTED);
    } catch (error) {
      if (this.options.isUserDefined) throwIfInvalidStatement(error);
      if (isErrorOf(error, ...REJECTIONS) || error instanceof UnexpectedAnswer)
        this.rejections = rejections + 1;
      const outcome = this.mayHaveCommitted ? 'info' : classifyFailure(error, txn.hasSentCommit);
      return this.complete(begun, await giveUp(session, error, outcome));
    }
  }

  protected override record(ended: Ended): void {
    this.extension.add(ended.f, ended.outcome === 'ok');
    const accesses = this.accessesBeyond(ended);
    super.record(accesses?.length ? { ...ended, accesses } : ended);
  }

  /** The value of a success has its reads, but no counts. That of any other outcome has neither. */
  private accessesBeyond({ f, outcome }: Ended): readonly KeyAccess[] | undefined {
    const { accesses, returned: value, options } = this;
    if (options.keys === undefined) return undefined;
    if (outcome === 'ok')
      return accesses.some(({ kind }) => kind === 'count') ? accesses : undefined;
    if (accesses.length > 0 || value === undefined) return [...accesses];
    return options.keys.accessesOf({ f, outcome: 'ok', value });
  }

  /** Throws if the operation's own code is stuck. */
  override abandon(): void {
    this.userSession?.abandon();
    super.abandon();
  }

  private get mayHaveCommitted(): boolean {
    return this.userSession?.mayHaveCommitted === true;
  }

  private async guarded(operation: UserOperation, session: Session): Promise<unknown> {
    const watch = { source: String(operation.perform), warn: this.options.warn };
    const guard = new UserSession(session, this.ctx, operation.f, watch);
    this.userSession = guard;
    const result = await guard.during(Promise.resolve(operation.perform(guard)));
    // A transaction that ended inside the operation is not the one that COMMIT confirms.
    if (!guard.isCommittable) this.client.takeTransaction();
    return result;
  }

  private async prepare(session: Session): Promise<void> {
    const { isolation, followerRead } = this.options;
    if (this.prepared !== session) {
      await session.execute(setIsolation(isolation));
      if (followerRead === 'on') await session.execute("SET tidb_replica_read = 'follower'");
      this.prepared = session;
    }
    const { dialect = 'tidb' } = this.ctx.source;
    if (dialect === 'tidb' && this.quotas) await this.quotas.beforeTransaction(session);
  }

  private nextBegin(): string {
    const mode = modeOf(this.options.txnMode, this.client.process + this.transactions++);
    return this.ctx.source.dialect === 'mysql' ? 'BEGIN' : `BEGIN ${mode.toUpperCase()}`;
  }
}

function setIsolation(level: string): string {
  return `SET SESSION TRANSACTION ISOLATION LEVEL ${level.replace('-', ' ').toUpperCase()}`;
}

/** After the heal every client must succeed within this. */
const LIVENESS_BOUND_US = 120_000_000;

/** Runs a workload: creates its tables, runs its clients, and checks that each recovers. */
export class TransactionCase<Options extends TransactionOptions> implements Case {
  readonly name: string;
  readonly settings: readonly (readonly [string, string])[];
  readonly keys: Case['keys'];
  readonly table: Case['table'];
  readonly readTable: Case['readTable'];
  /** The operations of a user's case may become slower by design. */
  readonly steadyLoad: Case['steadyLoad'];
  readonly warnings = new Set<string>();
  private readonly load: Load;
  private readonly extension = new LoadExtension();
  private clients: readonly Transactor[] = [];

  constructor(
    private readonly workload: Workload<Options>,
    private readonly options: Options,
  ) {
    this.load = workload.start(options);
    this.name = workload.name;
    this.table = workload.table;
    if (!workload.isUserDefined) this.steadyLoad = { loadedRows: 0, thinkUs: options.thinkUs };
    this.keys = keysOf(workload, options);
    this.readTable = this.keys && readTableOf(workload, this.keys, options);
    this.settings = Object.entries(options).map(([name, value = 'unpaced']) => [
      name,
      String(value) || 'none',
    ]);
  }

  async setup(ctx: CaseContext): Promise<void> {
    const { isolation, concurrency } = this.options;
    const { dialect = 'tidb' } = ctx.source;
    const client = this.client(ctx, concurrency);
    const invokedAtUs = ctx.nowUs();
    const { table } = this.workload;
    const created = table
      ? createKeyed(table, this.options, { dialect, missingSql: ctx.missingSql })
      : [];
    const others = this.workload.tables?.(this.options) ?? [];
    for (const sql of [setIsolation(isolation), ...created, ...others]) {
      await executeWithRetry(client, sql);
    }
    const value: SetupValue = { dialect };
    client.record({ f: SETUP, outcome: 'ok', value, invokedAtUs });
    client.close();
  }

  async run(ctx: CaseContext, deadline: Deadline): Promise<void> {
    const scans = new ScanLimit(ctx.maxScans(this.options.concurrency));
    this.clients = Array.from({ length: this.options.concurrency }, (_, i) => {
      const next = scans.limited(this.load.client(ctx.rng(`${this.name}-client-${i}`), i));
      const isProbing = this.options.quotaProbe === 'on';
      const quotas = isProbing ? new SmallQuotas(ctx.rng(`small-quotas-${i}`)) : undefined;
      const { clientOptions: options, extension } = this;
      return new Transactor(`client-${i}`, this.client(ctx, i), options, next, extension, quotas);
    });
    const loops = this.clients.map((client) => client.start(deadline));
    await Promise.race([Promise.all(loops), deadline.reached()]);
  }

  async finish(ctx: CaseContext): Promise<void> {
    const hasRecovered = await proveRecovery(ctx, this.clients, LIVENESS_BOUND_US);
    if (hasRecovered) await this.extension.run(this.clients, LIVENESS_BOUND_US);
    for (const { client } of this.clients) client.close();
    for (const next of this.load.finalReads ?? []) {
      const client = this.client(ctx, this.options.concurrency);
      const reader = new Transactor(FINAL_READER, client, this.clientOptions, next, this.extension);
      await proveProgress(reader, LIVENESS_BOUND_US);
      client.close();
    }
  }

  checker(): HistoryChecker {
    const { name, options, workload } = this;
    const { checkedAs } = workload;
    if (typeof checkedAs === 'function') return checkedAs();
    return new WorkloadChecker(name, checkedAs, options.isolation, workload.hints?.(options));
  }

  private get clientOptions(): ClientOptions {
    const { isUserDefined } = this.workload;
    const warn = (text: string): void => {
      if (this.warnings.size < WARNINGS_KEPT) this.warnings.add(text);
    };
    return { ...this.options, keys: this.keys, warn, ...(isUserDefined && { isUserDefined }) };
  }

  private client(ctx: CaseContext, process: number): Client {
    const { concurrency, thinkUs, txnStyles } = this.options;
    const processes = concurrency + 1;
    return new Client(ctx, {
      process,
      processes,
      node: process,
      spread: true,
      thinkUs,
      txnStyles,
      readTable: this.readTable,
      declaresResponses: !this.workload.isUserDefined,
    });
  }
}
