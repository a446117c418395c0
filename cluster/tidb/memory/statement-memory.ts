import type { SqlError } from '../../shared/errors.ts';
import type { Process, Wait } from '../../sim/index.ts';
import type { ActionDetails, ActionName, LimitKind, MemoryAction } from './actions/action.ts';
import type { MemoryAudit } from './audit/audit-points.ts';
import type { ExecDetails } from './exec-details.ts';
import type { RecoverContext } from './panic.ts';
import type { StatementEvidence } from './statement-evidence.ts';
import type { StatementFiles } from './tmp-storage.ts';
import type { Tracker } from './tracker.ts';

/** Progress of a running statement. */
export interface StatementProgress {
  readonly affectedRows: number;
}

/** A plan operator, used to name its tracker. */
export interface NamedOperator {
  readonly id: number;
  readonly name: string;
  readonly inputs: readonly NamedOperator[];
}

/**
 * The memory interface that a statement's operators use. Trackers are created lazily, so a
 * statement that tracks nothing has none.
 */
export interface StatementMemory extends RecoverContext {
  /** The statement's root tracker, label -1. */
  readonly tracker: Tracker;
  readonly disk: Tracker;
  /** Bytes that its operators track now. */
  readonly consumed: number;
  /** Undefined if the statement is not audited. */
  readonly audit: MemoryAudit | undefined;
  /** Creates an operator's tracker, directly under the statement's. */
  newExecutorTracker(planId: number): Tracker;
  /** Creates an operator's disk tracker; undefined if `tidb_enable_tmp_storage_on_oom` is off. */
  newDiskTracker(planId: number): Tracker | undefined;
  /** Registers an action with the statement's tracker or, from v6.4, the session's. */
  addAction(action: MemoryAction, kind: LimitKind): void;
  /** The effective quota, bytes; 0 or less means no quota. */
  readonly quota: number;
  /** Applies a MEMORY_QUOTA hint. Must be called before any memory is tracked. */
  overrideQuota(bytes: number): void;
  readonly storage: StatementFiles;
  /** The process that runs spill tasks and workers. */
  readonly process: Process;
  /** Execution details of its reads; readers add to them. */
  readonly details: ExecDetails;
  /** The connection id, for error messages and log lines. */
  readonly connectionId: number;
  /** Reports the current size of the transaction's write buffer, which is tracked from v6.4. */
  onBuffered(bytes: number): Wait<void>;
  /** The audit point of the write buffer, once a DML statement has written all its rows. */
  afterWrites(buffer: { countBytes(): number | undefined }): void;
  /** The writes of a failed attempt were undone, which left `bytes` in the write buffer. */
  onReverted(bytes: number): void;
  /** From v7.6 the whole session is stopped when a quota is exceeded. Returns its error. */
  quotaExceeded(): SqlError;
  /** Sets the statement's transaction; `progress` reports the rows affected so far. */
  setTransaction(txnStartTs: number, progress: StatementProgress): void;
  setPlan(root: NamedOperator): void;
  readonly evidence: StatementEvidence;
  /** Other operators are `bytes` above the quota, and a pending spill has absorbed the trigger. */
  onShielded(bytes: number): void;
  /** Consecutive spills of row containers that could not bring the statement below its quota. */
  futileSpills: number;
  /** Reports to the observer that an action ran, and counts spills for `QUERY_FORCE_DISK`. */
  onAction(action: ActionName, tracker: Tracker, details?: ActionDetails): void;
}
