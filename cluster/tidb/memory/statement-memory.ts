import type { Process, Wait } from '../../sim/index.ts';
import type { ActionName, LimitKind, MemoryAction } from './actions/action.ts';
import type { ExecDetails } from './exec-details.ts';
import type { RecoverContext } from './panic.ts';
import type { StatementFiles } from './tmp-storage.ts';
import type { Tracker } from './tracker.ts';

/** How far a statement has come. */
export interface Progress {
  readonly affectedRows: number;
}

/** An operator of a plan, as trackers are named after it. */
export interface NamedOperator {
  readonly id: number;
  readonly name: string;
  readonly inputs: readonly NamedOperator[];
}

/**
 * The memory of one statement, as its operators see it. A statement that charges nothing makes
 * none of these trackers.
 */
export interface StatementMemory extends RecoverContext {
  /** All that the statement holds, label -1. */
  readonly tracker: Tracker;
  readonly disk: Tracker;
  /**
   * A tracker for an operator, directly under the statement's; ended with the statement.
   *
   * @param workers that charge it side by side; absent: one
   */
  newExecutorTracker(planId: number, workers?: number): Tracker;
  /** The same for its bytes on disk; undefined without `tidb_enable_tmp_storage_on_oom`. */
  newDiskTracker(planId: number): Tracker | undefined;
  /** Gives an action its place: at the statement or, from v6.4, at its session. */
  addAction(action: MemoryAction, kind: LimitKind): void;
  /** The quota in force, bytes; 0 or less is none. */
  readonly quota: number;
  /** MEMORY_QUOTA of a hint: bytes instead of the session's, told before anything is charged. */
  demandQuota(bytes: number): void;
  readonly storage: StatementFiles;
  /** Where spilling and workers run. */
  readonly process: Process;
  /** Cost of its reads so far; readers add to it. */
  readonly details: ExecDetails;
  /** The connection, as error texts and log lines name it. */
  readonly connectionId: number;
  /** The statement's transaction has buffered so much; from v6.4 that is charged. */
  buffered(bytes: number): Wait<void>;
  /** From v7.6 the whole session is stopped when a quota is exceeded. */
  quotaExceeded(): void;
  /** It runs in this transaction now; `progress` knows how many rows it has changed. */
  runsIn(txnStartTs: number, progress: Progress): void;
  runsPlan(root: NamedOperator): void;
  /** A request to a store is sent on its behalf. */
  asks(): void;
  /** It was answered, or given up. */
  asked(): void;
  /** A reader of its rows begins (1), or has come to its end (-1) and kept so many tokens. */
  reads(change: 1 | -1, tokens?: number): void;
  /**
   * Counts bytes that an operator held and did not charge, or the other way round, and rows that it
   * wrote to disk though no action had asked for it of late.
   */
  amiss(kind: 'uncharged' | 'unasked', amount: number): void;
  /** An answer of `bytes` has come. */
  answered(bytes: number): void;
  /** Tells the observers, and counts spills for `QUERY_FORCE_DISK`, that an action acted. */
  acted(action: ActionName, tracker: Tracker, tokensLeft?: number): void;
}
