/**
 * # One record and one verdict for each statement
 *
 * Each statement of a built-in workload declares the responses that a correct server can give. Any
 * other response is a violation, whatever the client does next. The model is TigerBeetle's
 * `auditor.zig`.
 *
 *     a case ─▶ recorded-session.ts ─▶ this record ─▶ judge.ts ─▶ ../causes/
 *     declares                                        deviation.ts, error-kinds.ts
 *
 * A declaration holds what the client knows when it sends the statement: that an account has one
 * row, but not its balance. What depends on other transactions is judged by `../timestamps/`.
 *
 * A write to a row that another transaction has locked must not succeed. TiKV can lose a
 * pessimistic lock, however, so that rule is skipped after a fault, a region change or the lock's
 * TTL. Without PD's API, region changes are invisible, and such a write makes the run unknown. The
 * errors of DDL and of the setup's settings are only listed, because a server may lack a feature.
 */
import type { QueryResult, TxnInfo } from '../../cluster/shared/session.ts';
import type { ServerStatement } from '../../rules/server-evidence.ts';
import type { Op } from '../history.ts';

export type ReturnedRow = QueryResult['rows'][number];

/** The values that a column of a result can have. */
export interface ColumnDomain {
  /** Such as `an integer from 0 to 7`. */
  readonly text: string;
  has(value: ReturnedRow[number] | undefined): boolean;
}

export interface PossibleRows {
  readonly least: number;
  readonly most: number;
  readonly columns?: readonly ColumnDomain[];
  /** Whether no two rows have the same value in their first column. */
  readonly areDistinct?: boolean;
}

/**
 * The responses that a correct server can give. Limits, load and faults can fail any statement, and
 * conflicts any that locks, so those errors need no declaration.
 */
export interface PossibleResponses {
  /** Absent: one row of system variables, or else rows that the case's own checks judge. */
  readonly rows?: PossibleRows;
  /** Absent: none. */
  readonly affectedRows?: readonly number[];
  /** A further count, which only a transaction that has lost a lock and cannot commit may get. */
  readonly affectedAfterLostLock?: number | undefined;
  /** The codes of the syntax, schema and constraint errors that it may get. */
  readonly errors?: readonly number[];
  /** The code that it gets instead of any success. */
  readonly failsWith?: number;
  /** Whether other transactions write the same rows. */
  readonly isContended?: boolean;
  /** Whether it repeats a successful write of its transaction, and so waits for no lock. */
  readonly holdsItsLocks?: boolean;
  /** Whether a server may lack a feature that it needs. Its errors are then only listed. */
  readonly mayBeRefused?: boolean;
}

/** A transaction as its session has seen it. */
export interface SentTransaction {
  readonly node: string | undefined;
  /** If so, its statements are transactions of their own, and `info` is that of the latest. */
  readonly isAutocommit?: boolean;
  info: TxnInfo | undefined;
  /** Only on a real TiDB, whose failures cannot be replayed. */
  readonly statements: ServerStatement[];
  /** Its operation, once that is in the history. */
  operation?: Pick<Op, 'f' | 'process' | 'outcome' | 'invokedAtUs'>;
  endedAtUs?: number;
}

/** A statement with its response. Times are in µs. */
export interface StatementRecord {
  readonly sql: string;
  /** Undefined for generated SQL, which has its own oracle, and for a user's statement. */
  readonly possible: PossibleResponses | undefined;
  /** The SQL server; undefined if a load balancer chose it. */
  readonly node: string | undefined;
  readonly connection: number;
  readonly transaction: SentTransaction | undefined;
  /** By the server's previous response. */
  readonly wasInTransaction: boolean;
  /** The start of its transaction, or else of the previous request. A loss since then shows now. */
  readonly exposedSinceUs: number;
  readonly fromUs: number;
  untilUs: number;
  /** Both are undefined while it runs. */
  result: QueryResult | undefined;
  failure: StatementFailure | undefined;
}

export interface StatementFailure {
  /** The code, then the message. */
  readonly error: string;
  /** Undefined if no response arrived. */
  readonly sqlState: string | undefined;
  /** Whether it was a COMMIT, or may have committed implicitly. */
  readonly mayCommit: boolean;
  readonly thrown: unknown;
}

/** `SELECT`, `COMMIT`, … */
export function verbOf(sql: string): string {
  return /[a-z]+/i.exec(sql)?.[0].toUpperCase() ?? 'connecting';
}
