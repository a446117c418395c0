import type { Parameter } from '../../shared/datum.ts';
import type { SqlError } from '../../shared/errors.ts';
import type { Plannable } from '../planner/index.ts';
import type { LiteralValue } from '../sql/index.ts';
import type { Transaction } from '../transaction.ts';

/** A statement as its client has sent it. */
export interface StatementSource {
  readonly statement: Plannable;
  readonly literals: readonly LiteralValue[];
  readonly params: readonly Parameter[];
  /** The version of the schema that it was planned with. */
  readonly schemaVersion: number;
}

/** A statement that has succeeded in a pessimistic transaction. Its plan is left out on purpose. */
export interface FinishedStatement {
  readonly source: StatementSource;
  readonly database: string;
  readonly txn: Transaction;
  readonly forUpdateTs: number;
  /** The state of the write buffer before the statement. */
  readonly checkpoint: number;
  readonly wasRetried: boolean;
}

/** A statement that has just failed, with the state of its session. Times are in µs. */
export interface FailedStatement {
  readonly sql: string;
  readonly error: SqlError;
  readonly fromUs: number;
  /** Of the session's latest transaction. */
  readonly startTs: number;
  readonly lockWaitUs: number;
  /** `max_execution_time` or its hint; 0 if it had none. */
  readonly timeLimitUs: number;
  readonly wasKilled: boolean;
  /** 0 or less if it had none. */
  readonly quotaBytes: number;
  readonly peakBytes: number;
  /** Whether the server memory limit has chosen it. */
  readonly wasPicked: boolean;
}
