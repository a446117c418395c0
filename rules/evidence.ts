/**
 * The evidence of a violation. The check or invariant that finds a violation states it, and every
 * report renders it. It holds only what was observed: a field that is not known is left out.
 */

import type { ServerEvidence } from './server-evidence.ts';

/** The part of the system in which a violation was observed; `unknown` if nothing locates it. */
export type Component =
  | 'raft'
  | 'region'
  | 'pd'
  | 'transaction'
  | 'gc'
  | 'sql'
  | 'memory'
  | 'client'
  | 'application'
  | 'server'
  | 'unknown';

/** The facts that show a violation. */
export interface Evidence {
  /**
   * `cause`: the faulty step itself was observed. `symptom`: only an effect of it was. `suspect`: a
   * replay found a faulty step, but its link to the symptom is not proven.
   */
  readonly kind: 'cause' | 'symptom' | 'suspect';
  /** The part of the system in which it was observed, such as `raft` or `memory`; or `unknown`. */
  readonly component: Component;
  /** The value or behaviour that the rule requires, as a short phrase. */
  readonly expected: string;
  /** The value or behaviour that was observed instead. */
  readonly observed: string;
  /** Another possible explanation, such as a difference between TiDB and MySQL. */
  readonly note?: string;
  /** The violated part of a rule that has several, such as `txn.decision.lock-ttl`. */
  readonly subRule?: string;
  /** The nodes involved, starting with the one that violated the rule. */
  readonly nodes?: readonly string[];
  /** Id of the region. */
  readonly region?: number;
  /** The rows or index entries involved, such as `ledger_accounts(acc7, 4)`. */
  readonly keys?: readonly string[];
  /** The transactions involved, starting with the one that violated the rule. */
  readonly transactions?: readonly InvolvedTransaction[];
  /** The statement that violated the rule, or that returned the wrong result. */
  readonly statement?: InvolvedStatement;
  /** The rows that differ from the expected ones. */
  readonly rows?: DifferingRows;
  /** Lines of a SQL script that shows the violation on an empty database, without faults. */
  readonly script?: readonly string[];
  /** The chain of a wait, from the blocked client to the last known blocker. */
  readonly wait?: readonly WaitLink[];
  /** The last lines that an instance of an application has written. */
  readonly output?: readonly string[];
  /** The lines of the stack in which leaked goroutines wait. */
  readonly stack?: readonly string[];
  /** The statements, timestamps and stored versions, on a real TiDB. */
  readonly servers?: ServerEvidence;
}

/** A transaction of a violation. It has a timestamp, an operation, or both. */
export interface InvolvedTransaction {
  /** Its name in the headline and in the sequence diagram: `transfer #12`, `T1`. */
  readonly name: string;
  /** Its part in the violation, as a clause: `overwrote the balance`. */
  readonly role: string;
  /** Its start timestamp. */
  readonly startTs?: number;
  /** The timestamp at which it read, if only that is known. */
  readonly readTs?: number;
  /** Its commit timestamp, if it committed and that is known. */
  readonly commitTs?: number;
  /** Index of its operation in the history. */
  readonly op?: number;
}

/** Whether the evidence of two violations names the same transaction. */
export function shareTransaction(a: Evidence | undefined, b: Evidence | undefined): boolean {
  const isSame = (x: InvolvedTransaction, y: InvolvedTransaction): boolean =>
    (x.op !== undefined && x.op === y.op) || (x.startTs !== undefined && x.startTs === y.startTs);
  return a?.transactions?.some((x) => b?.transactions?.some((y) => isSame(x, y))) === true;
}

/** A number, or its digits if it is above 2^53, as the IDs of TiDB v6.5 with PD are. */
export type ConnectionId = number | string;

export function connectionIdOf(digits: string): ConnectionId {
  return Number.isSafeInteger(Number(digits)) ? Number(digits) : digits;
}

/** A statement of a violation. */
export interface InvolvedStatement {
  /** Its text. */
  readonly sql: string;
  /** The node that ran it. */
  readonly node?: string;
  readonly connection?: ConnectionId;
  /** When it began, in µs from the start of the run. */
  readonly beganUs?: number;
  /** Its memory quota in bytes; only on a real TiDB. */
  readonly quotaBytes?: number;
}

/** A sample of the rows in which two results differ. */
export interface DifferingRows {
  /** The two things that were compared: `tikv-0 (expected) and tikv-2 (observed)`. */
  readonly title: string;
  /** Names of the columns. */
  readonly columns: readonly string[];
  /** The first few rows that differ. */
  readonly rows: readonly DifferingRow[];
  /** Number of all rows that differ. */
  readonly total: number;
}

/** One row, with a string for each column. SQL's NULL is `NULL`. */
export interface DifferingRow {
  /** The correct row; absent if the row should not exist. */
  readonly expected?: readonly string[];
  /** The row that was observed; absent if it is missing. */
  readonly observed?: readonly string[];
}

/** One link in the chain of a wait. */
export interface WaitLink {
  /** The client, node or transaction that waits. */
  readonly waiter: string;
  /** The request or resource that it waits for: `a timestamp`, `the lock on accounts(7)`. */
  readonly waitsFor: string;
  /** The node or transaction that has to respond or to release it. */
  readonly on?: string;
  /** Start of the wait, in µs from the start of the run. */
  readonly sinceUs: number;
  /** Number of attempts, if it retries. */
  readonly attempts?: number;
  /** Result of the latest attempt. */
  readonly lastError?: string;
}

/** An entry of an account, as returned by the final read. Null stands for NULL. */
export interface ChainEntry {
  /** Its causality id: its position in the account, from 0. */
  readonly entry: number | null;
  readonly amount: number | null;
  readonly balance: number | null;
  /** Index of the transfer that wrote it; absent if there is none. */
  readonly op?: number;
  /** `wrong` violates the rule; `missing` should exist but does not. */
  readonly state: 'sound' | 'wrong' | 'missing';
}

/** The entries of one account around a violation, for the table in a report. */
export interface ChainExcerpt {
  readonly account: string;
  readonly entries: readonly ChainEntry[];
}
