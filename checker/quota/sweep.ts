/** The observations of a client that runs one query under falling quotas: `wavetank quota`. */

import { ER } from '../../base/error-codes.ts';

/**
 * How an execution ended. `timed out`: it reached its time limit, and is not known to have survived
 * KILL. `hung`: it was still in the process list long after KILL.
 */
export type Ending =
  | 'completed'
  | 'spilled'
  | 'cancelled'
  | 'panicked'
  | 'failed'
  | 'disconnected'
  | 'timed out'
  | 'hung'
  | 'interrupted';

/**
 * A result compared with the first one. `reordered`: the same rows in another order, despite ORDER
 * BY. `approximate`: they differ only in floating-point columns, letter case or trailing spaces.
 */
export type Comparison = 'reference' | 'same' | 'reordered' | 'approximate' | 'different';

/** One execution of the query. */
export interface Execution {
  /** Its `tidb_mem_quota_query` in bytes; 0 if it had no quota. */
  readonly quotaBytes: number;
  /** The remedy that it ran with, such as `tidb_executor_concurrency=1`. */
  readonly remedy?: string;
  /** How it ended. */
  readonly ending: Ending;
  /** Its wall time, including the wait after KILL. */
  readonly seconds: number;
  /** Its peak memory, if the statement summary reported it. */
  readonly memoryBytes?: number;
  /** Its peak usage of temporary storage, if the statement summary reported it. */
  readonly diskBytes?: number;
  /** The code and message of its error, or why it has no response. */
  readonly error?: string;
  /** Number of rows in its result. */
  readonly rows?: number;
  /** Its result, compared with the first one. */
  readonly result?: Comparison;
  /** The state of its session after an error. */
  readonly session?: 'usable' | 'transaction ended' | 'unusable';
  /** An excerpt of the first panic or runtime error that the server logged while it ran. */
  readonly loggedPanic?: string;
  /** Number of its temporary files that still existed after the sweep. */
  readonly leakedFiles?: number;
}

/** The constructs of a query that allow more than one correct result. */
export interface Nondeterminism {
  /** Such as `LIMIT` or `GROUP_CONCAT`. */
  readonly constructs: readonly string[];
  /** Whether they can change even the number of rows. */
  readonly affectsRowCount: boolean;
}

/** Evidence from outside the connection: the log, or the temporary storage. */
export interface Source {
  /** `not given`: the user named none. `doubtful`: it may not show what this sweep did. */
  readonly state: 'examined' | 'not given' | 'doubtful';
  /** Why it was not examined, or a remark on what it showed. */
  readonly remark?: string;
}

/** The input of the checks of a sweep. */
export interface SweepEvidence {
  readonly server: string;
  readonly sql: string;
  /** In the order in which they ran. */
  readonly executions: readonly Execution[];
  readonly nondeterminism: Nondeterminism;
  /** Whether the server's OOM action is LOG, which enforces no quota. */
  readonly onlyLogs: boolean;
  /** Whether a breach first throttles the readers, for as long as they have tokens. */
  readonly throttles: boolean;
  readonly log: Source;
  readonly tmpStorage: Source;
  /** Why the sweep ended early, if it did. */
  readonly abortReason?: string | undefined;
}

/** Whether it received the error of KILL. */
export function hasKillError({ error = '' }: Pick<Execution, 'error'>): boolean {
  return error.startsWith(`${ER.QUERY_INTERRUPTED} `);
}

/**
 * The ending, with what only the server's figures show: a spill, or a cancellation that v8.5.0
 * reports with the error of KILL because a coprocessor reader noticed it first.
 */
export function endingByUsage(execution: Execution): Ending {
  const { ending, diskBytes = 0 } = execution;
  if (ending === 'completed' && diskBytes > 0) return 'spilled';
  const isMisreported = ending === 'failed' && hasKillError(execution) && isBreaching(execution);
  return isMisreported ? 'cancelled' : ending;
}

export function hasResult({ ending }: Execution): boolean {
  return ending === 'completed' || ending === 'spilled';
}

/** Whether a memory limit is known to have affected an execution. */
export function isBreaching({ ending, quotaBytes, memoryBytes = 0 }: Execution): boolean {
  if (ending === 'spilled' || ending === 'cancelled' || ending === 'panicked') return true;
  return quotaBytes > 0 && memoryBytes > quotaBytes;
}

/** Whether the result of a spill was compared with one under another quota or setting. */
export function hasComparedSpill(executions: readonly Execution[]): boolean {
  const results = executions.filter(({ result }) => result !== undefined);
  const conditions = new Set(results.map(({ quotaBytes, remedy }) => `${quotaBytes} ${remedy}`));
  return conditions.size > 1 && results.some(({ ending }) => ending === 'spilled');
}
