import { firstWordOf, headOf, kindOf } from '../../../base/sql-text/kind.ts';
import { sentStatementsOf } from '../../../base/sql-text/statements.ts';
import { codeTokensOf, mentions } from '../../../base/sql-text/tokens.ts';
import type {
  PossibleResponses,
  SentTransaction,
  StatementFailure,
  StatementRecord,
} from '../../../checker/statements/record.ts';
import type { Parameter } from '../../../cluster/shared/datum.ts';
import { ConnectionLost, SqlError } from '../../../cluster/shared/errors.ts';
import { mayCommit } from '../../../cluster/shared/failed-request.ts';
import type {
  QueryResult,
  Session,
  SessionSource,
  TxnInfo,
} from '../../../cluster/shared/session.ts';
import type { CaseSession, ObservedConnection } from '../pressure/connection.ts';
import { failureText } from '../responses.ts';
import { WrappedSession } from '../wrapped-session.ts';

/** The first words of the statements that may begin or end a transaction. */
const CONTROLS: ReadonlySet<string> = new Set(['begin', 'start', 'commit', 'rollback']);

/** The declaration of a statement that affects no row, and that is never rejected. */
export const SUCCEEDS: PossibleResponses = {};

export interface StatementListener {
  sent?(record: StatementRecord): void;
  /** The client gets the response once this has resolved. */
  ended(record: StatementRecord): Promise<void> | void;
  /** The client closes the session. A statement that still runs does not end for its listeners. */
  closed?(): void;
}

/** What a session needs of its target, besides the connection. */
export interface SessionSite {
  nowUs(): number;
  /** As faults name the SQL server; absent behind a load balancer. */
  readonly node?: string | undefined;
  /** Whether the driver sets CLIENT_FOUND_ROWS. */
  readonly countsFoundRows?: boolean;
  /** Absent if responses carry the session's state. */
  isInTransaction?(): boolean | undefined;
  /** A prepared statement as a text that can be repeated. */
  withValues?(sql: string, params: readonly Parameter[] | undefined): string;
}

export interface RecordedSource extends SessionSource {
  connect(node?: number): Promise<RecordedSession>;
}

/** Sessions that nobody listens to. */
export function unjudgedSource(source: SessionSource, site: SessionSite): RecordedSource {
  return {
    get nodeCount() {
      return source.nodeCount;
    },
    connect: async (node) => new RecordedSession(await source.connect(node), site),
  };
}

/**
 * The session of every case, on every target. It follows the transaction, and makes one record of
 * each statement for its listeners: the judge, and on a real TiDB those that collect evidence.
 */
export class RecordedSession extends WrappedSession implements CaseSession {
  readonly listeners: StatementListener[] = [];
  observed: ObservedConnection | undefined = undefined;
  /** Names the server in evidence, if faults have no name for it. */
  address: string | undefined = undefined;
  /** The declaration of statements that have none. Only built-in SQL has one. */
  byDefault: PossibleResponses | undefined = undefined;
  /** A pause before the next statement, if there is one. */
  think: (() => Promise<void> | undefined) | undefined = undefined;
  latestStatement: StatementRecord | undefined = undefined;
  /** It may have ended. */
  latestTransaction: SentTransaction | undefined = undefined;
  /** See `StatementRecord`. */
  exposedSinceUs: number;
  /** Errors after the first on a closed connection are no news. */
  isClosed = false;
  wasClosedByClient = false;
  private open: SentTransaction | undefined = undefined;

  constructor(
    private readonly connection: Session,
    private readonly site: SessionSite,
  ) {
    super(connection);
    this.exposedSinceUs = site.nowUs();
  }

  get countsFoundRows(): boolean {
    return this.site.countsFoundRows === true;
  }

  /** Whether a transaction is open, and its latest statement has used no table. */
  get mayLackTable(): boolean {
    if (this.open?.isAutocommit !== false) return false;
    return !mentions(codeTokensOf(this.latestStatement?.sql ?? ''), 'from', 'into', 'update');
  }

  override get txnInfo(): TxnInfo | undefined {
    return this.latestTransaction?.info;
  }

  override execute(
    sql: string,
    params?: readonly Parameter[],
    possible = this.byDefault,
  ): Promise<QueryResult> {
    const text = this.site.withValues?.(sql, params) ?? sql;
    const send = (): Promise<QueryResult> =>
      this.record(text, possible, () => this.connection.execute(sql, params), this.follow(text));
    return this.think?.()?.then(send) ?? send();
  }

  /** A listener's own query, which is no part of the transaction's record and has no think time. */
  ask(sql: string, possible: PossibleResponses): Promise<QueryResult> {
    return this.record(sql, this.byDefault && possible, () => this.connection.execute(sql));
  }

  /** The statements that follow are transactions of their own, until `endAutocommit`. */
  beginAutocommit(): void {
    this.begin(true);
  }

  endAutocommit(): void {
    this.open = undefined;
  }

  async withoutPauses<T>(work: () => Promise<T>): Promise<T> {
    const { think } = this;
    const pause = think?.();
    if (pause !== undefined) await pause;
    this.think = undefined;
    try {
      return await work();
    } finally {
      this.think = think;
    }
  }

  override close(): void {
    for (const listener of this.listeners) listener.closed?.();
    this.wasClosedByClient ||= !this.isClosed;
    this.isClosed = true;
    super.close();
  }

  /** Makes the record of a request. It resolves and rejects as `send` does. */
  async record(
    sql: string,
    possible: PossibleResponses | undefined,
    send: () => Promise<QueryResult>,
    transaction?: SentTransaction,
  ): Promise<QueryResult> {
    if (this.isClosed) return send();
    const { site, connection } = this;
    const [fromUs, wasInTransaction] = [site.nowUs(), this.isInTransaction()];
    const record: StatementRecord = {
      sql,
      possible,
      node: site.node,
      connection: this.id,
      transaction,
      wasInTransaction: wasInTransaction === true,
      exposedSinceUs: this.exposedSinceUs,
      fromUs,
      untilUs: fromUs,
      result: undefined,
      failure: undefined,
    };
    this.latestStatement = record;
    for (const listener of this.listeners) listener.sent?.(record);
    const earlierInfo = connection.txnInfo;
    try {
      record.result = await send();
      if (wasInTransaction === false || this.isInTransaction() === false)
        this.exposedSinceUs = fromUs;
      if (transaction && connection.txnInfo !== earlierInfo) transaction.info = connection.txnInfo;
    } catch (thrown) {
      if (this.isClosed) throw thrown;
      record.failure = failureOf(thrown, sql, record.wasInTransaction);
      this.isClosed = thrown instanceof ConnectionLost;
    }
    record.untilUs = site.nowUs();
    for (const listener of this.listeners) {
      const pending = listener.ended(record);
      if (pending !== undefined) await pending;
    }
    if (record.result === undefined) throw record.failure?.thrown;
    return record.result;
  }

  private isInTransaction(): boolean | undefined {
    return this.site.isInTransaction?.() ?? this.state?.inTransaction;
  }

  /** The transaction that a statement belongs to, if any. */
  private follow(sql: string): SentTransaction | undefined {
    const control = controlOf(sql);
    if (control === 'begin') this.begin(false);
    const { open } = this;
    if (control === 'end') this.open = undefined;
    if (!open?.isAutocommit) return open;
    if (this.open !== undefined) open.info = undefined;
    return this.open;
  }

  private begin(isAutocommit: boolean): void {
    const node = this.site.node ?? this.address;
    this.open = { node, isAutocommit, info: undefined, statements: [] };
    this.latestTransaction = this.open;
  }
}

/** Rethrows any error but that of the database. */
function failureOf(thrown: unknown, sql: string, wasInTransaction: boolean): StatementFailure {
  return {
    error: failureText(thrown),
    sqlState: thrown instanceof SqlError ? thrown.sqlState : undefined,
    mayCommit: mayCommit(sql, wasInTransaction),
    thrown,
  };
}

/** Undefined also for several statements at once, and for COMMIT AND CHAIN. */
function controlOf(sql: string): 'begin' | 'end' | undefined {
  if (!CONTROLS.has(firstWordOf(sql))) return undefined;
  const [only = '', other] = sentStatementsOf(sql);
  if (other !== undefined) return undefined;
  if (kindOf(only) === 'begin') return 'begin';
  return headOf(only, 2).length === 1 ? 'end' : undefined;
}
