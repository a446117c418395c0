import { assignmentsIn, setsVariable } from '../../base/sql-text/assignments.ts';
import { beginsWith, kindOf } from '../../base/sql-text/kind.ts';
import { sentStatementsOf } from '../../base/sql-text/statements.ts';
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

const ENDS_TRANSACTION = [
  'commit',
  'begin',
  'start',
  'create',
  'alter',
  'drop',
  'truncate',
  'rename',
];

export function mayCommit(text: string, isInTransaction: boolean): boolean {
  return sentStatementsOf(text).some((sql) => {
    if (beginsWith(sql, ...ENDS_TRANSACTION) || setsVariable(sql, 'autocommit')) return true;
    if (isInTransaction || sql.trim() === '') return false;
    const assignments = assignmentsIn(sql);
    if (assignments.length > 0)
      return !assignments.every(
        ({ scope, name }) => scope === 'session' && name.startsWith('tidb_'),
      );
    return !['read', 'description'].includes(kindOf(sql)) && !beginsWith(sql, 'rollback');
  });
}
