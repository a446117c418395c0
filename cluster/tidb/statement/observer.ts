import type { Parameter } from '../../shared/datum.ts';
import type { LiteralValue } from '../sql/index.ts';
import type { Plannable } from '../sql/planner/index.ts';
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
