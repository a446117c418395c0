import type { Disruption } from '../sim/index.ts';

export type { Disruption };

/** What the database had a right to refuse a statement for, whatever the faults were. */
export type OwnCause = 'conflict' | 'limit' | 'KILL' | 'region change' | 'expired lock';

/** One request to a node that failed, with its true cause if it had one. */
export interface FailedAttempt {
  /** Such as `NotLeader` or `DeadlineExceeded`. */
  readonly failure: string;
  readonly cause: Disruption | OwnCause | undefined;
}

/** What only the simulation knows about an error. */
export interface ErrorOrigin {
  readonly cause?: Disruption | OwnCause | undefined;
  /** Those that have exhausted a backoff budget, or left a commit undetermined. */
  readonly attempts?: readonly FailedAttempt[] | undefined;
}

/** A statement or a connection attempt that failed, as its client saw it. Times are in µs. */
export interface FailedRequest extends ErrorOrigin {
  /** The SQL server; absent if a load balancer chose it. */
  readonly node: string | undefined;
  readonly connection: number;
  /** Empty for a connection attempt. */
  readonly sql: string;
  /** The code, then the message. */
  readonly error: string;
  /** Whether it was a COMMIT, or may have committed implicitly. */
  readonly mayCommit: boolean;
  readonly fromUs: number;
  readonly untilUs: number;
  /** The start of its transaction, or else of the previous request. A loss since then shows now. */
  readonly exposedSinceUs: number;
}

const NEVER_COMMITS = /^\W*(?:$|SHOW|EXPLAIN(?! ANALYZE)|SET tidb_|ROLLBACK)/i;
const READS = /^\W*(?:SELECT|WITH)\b/i;
const WRITES = /\b(?:INSERT|REPLACE|UPDATE|DELETE)\b/i;
const ENDS_TRANSACTION = /\b(?:COMMIT|BEGIN|START|CREATE|ALTER|DROP|TRUNCATE|RENAME|autocommit)\b/i;

export function mayCommit(sql: string, isInTransaction: boolean): boolean {
  if (ENDS_TRANSACTION.test(sql)) return true;
  if (isInTransaction || NEVER_COMMITS.test(sql)) return false;
  return !READS.test(sql) || WRITES.test(sql);
}
