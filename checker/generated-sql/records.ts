/** The values of the operations that the case `generated-sql` records. */

import type { DifferingRows } from '../../rules/evidence.ts';
import type { ExecutionRecord } from '../contract/execution.ts';

/** The last part of the name of each check. */
export type SqlCheck =
  | 'writes'
  | 'contents'
  | 'results'
  | 'plans'
  | 'partitions'
  | 'quota'
  | 'conflicts';

/** The comparisons of each check, and the events that its note reports. */
export type Counter =
  | SqlCheck
  /** Writes that violated a constraint, as the model predicted. */
  | 'violations'
  /** Writes that a memory quota cancelled. */
  | 'cancelledWrites'
  /** UPDATEs in which TiDB counted an unchanged row once for each of its partners in a join. */
  | 'overcounted'
  /** Reads after a commit with an unknown outcome. */
  | 'doubts'
  /** Queries with SQL that the server lacks. */
  | 'unsupported'
  /** Queries in which the server rejected a call of the function library. */
  | 'rejected'
  | 'spilled'
  | 'cancelled';

/** The meaning of the counter `overcounted`. */
export const OVERCOUNT =
  'a known defect of TiDB: with CLIENT_FOUND_ROWS, an UPDATE with a join counts an unchanged row repeatedly';

/** A response that contradicts the reference model, or an equivalent query. */
export interface Mismatch {
  readonly check: SqlCheck;
  readonly sql: string;
  readonly expected: string;
  readonly observed: string;
  /** The error code, if the response was an error. */
  readonly code?: number;
  /** The check supplies their title. */
  readonly rows?: DifferingRows;
  /** Of a wrong result under a quota: the operators of its plan that hold memory. */
  readonly operators?: readonly string[];
  /** Of such a result too: whether it had too few rows. */
  readonly losesRows?: boolean;
}

/** The mismatch as the judge of the quota contract takes it; undefined if it is another kind. */
export function wrongUnderQuota(mismatch: Mismatch): ExecutionRecord | undefined {
  const { check, code, sql, observed, expected, operators = [], losesRows = false } = mismatch;
  if (check !== 'quota' || code !== undefined) return undefined;
  return {
    sql,
    quotaBytes: 0,
    ending: 'completed',
    result: 'different',
    difference: `${observed} instead of ${expected}`,
    operators,
    attribution: { losesRows },
  };
}

export interface SqlValue {
  readonly statements: readonly string[];
  readonly counts: Readonly<Partial<Record<Counter, number>>>;
  /** The combinations of `combinations.ts` that its probes met; absent if there were none. */
  readonly met?: readonly string[];
  readonly mismatch?: Mismatch;
}

/**
 * What a diagram shows of an operation of this case: the statement of its mismatch, or else its
 * writes. Undefined for any other value.
 */
export function decisiveSql(value: unknown): string | undefined {
  const { statements, counts, mismatch } = (value ?? {}) as Partial<SqlValue>;
  if (!Array.isArray(statements) || counts === undefined) return undefined;
  const writes = statements.filter((sql) => /^(?:INSERT|UPDATE|DELETE|REPLACE)\b/.test(sql));
  return mismatch?.sql ?? (writes.join('; ') || statements.at(-1));
}

/** The operation that reduces the first mismatch of a check. */
export const SCRIPT = 'script';

export interface ScriptValue {
  readonly check: SqlCheck;
  /** Absent if the mismatch did not recur without faults. */
  readonly lines?: readonly string[];
  /** Then the whole script instead, as far as it could be repeated. */
  readonly unreduced?: readonly string[];
  /** Number of candidates that were run. */
  readonly replays: number;
}
