/**
 * The operations that the ledger case records and its checks read, with their values by `f`. All
 * values are plain JSON.
 *
 * | f | outcome | value |
 * |---|---|---|
 * | `load` | ok, fail | {@link LoadValue}: a batch of the rows with which the ledger starts |
 * | `transfer` | ok, fail, info | {@link TransferValue}: one posting |
 * | `verify` | ok, fail | {@link VerifyValue}: the sum of all latest balances |
 * | `read-recent` | ok, fail | {@link RecentValue}: the rows of a few recent transfers |
 * | `progress` | ok, fail | {@link ProgressValue}: whether a client recovered after the heal |
 * | `admin-check` | ok, fail | none: ADMIN CHECK TABLE |
 * | `read` | ok, fail | {@link ReadValue}: a slice of the whole table, all slices of one snapshot |
 * | `reading` | ok, fail | {@link ReaderQueryValue}: one query with and without a quota |
 * | `probe` | ok, fail | {@link ProbeValue}: one step of the quota probe |
 */

import type { DifferingRows, InvolvedStatement } from '../../rules/evidence.ts';
import { alarmOfError } from '../contract/alarms.ts';

/** Names of the ledger's operations. */
export const LEDGER_F = {
  load: 'load',
  transfer: 'transfer',
  verify: 'verify',
  recent: 'read-recent',
  progress: 'progress',
  adminCheck: 'admin-check',
  read: 'read',
  reading: 'reading',
  probe: 'probe',
} as const;

/** Amounts are below this, as in tipocket. */
export const AMOUNTS = 100;

/**
 * Rows `from` to `until` (exclusive) were loaded. Row N is the initial one of account N, and those
 * of past transfers follow, always both in one batch.
 */
export interface LoadValue {
  readonly from: number;
  readonly until: number;
}

/** One posting: `amount` goes to account `a` and is taken from account `b`. */
export interface TransferValue {
  /** Posting group, a decimal string: 63 bits. */
  readonly group: string;
  readonly a: number;
  readonly b: number;
  readonly amount: number;
  /**
   * Causality ids written: the latest seen plus one; null if the transaction failed before that.
   */
  readonly cidA: number | null;
  readonly cidB: number | null;
  /** The balances of `a` and `b` as far as it has read them; absent if not recorded. */
  readonly balances?: readonly [number, number?];
  /** Index of the TiDB node that it was sent to; absent if not recorded. */
  readonly server?: number;
}

/** Two queries in one snapshot. A row has account, group, causality id, amount and balance. */
export interface RecentValue {
  transfers: readonly Pick<TransferValue, 'group' | 'a' | 'b'>[];
  /** Each is absent if its query was not sent, or failed. */
  byKey?: readonly (readonly string[])[];
  byIndex?: readonly (readonly string[])[];
}

/** The result of a verification. Failed operations have the value null. */
export interface VerifyValue {
  /** SUM of the latest balances as a decimal string; null if the database returned NULL. */
  readonly total: string | null;
  /** The same sum from a plain scan of the same snapshot; made only when `total` is not 0. */
  readonly scanTotal?: string;
  /** The query that returned the wrong total; present with `scanTotal`. */
  readonly statement?: InvolvedStatement;
  /** Number of slices that the client summed, after the whole query was cancelled. */
  readonly parts?: number;
  /** The pause until the client sums them again, in µs. */
  readonly scanPauseUs?: number;
  /** How long the verifier waited for its turn after the safety phase, if that was long, in µs. */
  readonly idleUs?: number;
}

/** Whether a client succeeded again after all faults were healed. */
export interface ProgressValue {
  /** `worker-17` or `verifier`. */
  readonly client: string;
  /** Number of operations attempted. */
  readonly attempts: number;
  /** The time limit, in virtual µs. */
  readonly boundUs: number;
  /** The database responded, but the statements, the data or the user's case said no. */
  readonly isRejected?: boolean;
  /** Most attempts exceeded the memory quota. */
  readonly isOverQuota?: boolean;
}

/** One query at one snapshot, first under a quota, then without any. */
export interface ReaderQueryValue {
  /** Which query: `sort`, `join`, … */
  readonly kind: string;
  /** In bytes; null for the default quota. */
  readonly quota: number | null;
  /** Digest of the result under the quota; absent if the query failed. */
  readonly answer?: string;
  /** Digest of the result without a quota. */
  readonly unlimited?: string;
  /** The statement and the rows, if the two results differ. */
  readonly mismatch?: { readonly statement: InvolvedStatement; readonly rows: DifferingRows };
}

/** One query of the quota probe, under a quota below the memory that it needs. */
export interface ProbeValue extends ReaderQueryValue {
  /** Peak bytes on disk, by the server's statement summary; absent if that has no entry. */
  readonly diskBytes?: number;
  /** State of the session after a cancellation; absent if that could not be determined. */
  readonly transaction?: 'open' | 'ended';
}

/** Whether a statement is the query of a verification. */
export function isVerification(sql: string): boolean {
  return sql.includes('max(causality_id) max_causality_id');
}

/** Client name of the verifier in {@link ProgressValue}. */
export const VERIFIER = 'verifier';

/** An integer that was read: a decimal string beyond 2^53, null if NULL. */
export type ReadInteger = number | string | null;

/** A slice of the table as parallel arrays, with one element per row. */
export interface ReadValue {
  /** The attempt that the slice belongs to, from 1. A failed read restarts as the next attempt. */
  readonly attempt: number;
  /** Whether it is the last slice of its attempt. */
  readonly last: boolean;
  /** Timestamp of the snapshot, where that is known. */
  readonly readTs?: number;
  /** N for `accN`, the text itself for any other account. */
  readonly accounts: readonly (number | string)[];
  readonly groups: readonly string[];
  readonly cids: readonly ReadInteger[];
  readonly amounts: readonly ReadInteger[];
  readonly balances: readonly ReadInteger[];
}

/** Prefix of the error that is recorded when MySQL's CHECK TABLE finds corruption. */
export const CHECK_TABLE_FOUND = 'CHECK TABLE found:';

/** Matches the errors by which a server reports that an index does not match its rows. */
export function isIndexMismatch(error: string): boolean {
  return alarmOfError(error) !== undefined || error.startsWith(CHECK_TABLE_FOUND);
}
