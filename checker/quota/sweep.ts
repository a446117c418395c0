/** The observations of a client that runs one query under falling quotas: `wavetank quota`. */

import type { Expectations, Sources } from '../contract/contract-checker.ts';
import type { Execution, ExecutionRecord } from '../contract/execution.ts';

/** The constructs of a query that allow more than one correct result. */
export interface Nondeterminism {
  /** Such as `LIMIT` or `GROUP_CONCAT`. */
  readonly constructs: readonly string[];
  /** Whether they can change even the number of rows. */
  readonly affectsRowCount: boolean;
}

/** The input of the checks of a sweep. */
export interface SweepEvidence extends Expectations {
  /** In the order in which they ran. */
  readonly executions: readonly ExecutionRecord[];
  readonly nondeterminism: Nondeterminism;
  /** Whether the server's OOM action is LOG, which enforces no quota. */
  readonly onlyLogs: boolean;
  /** Whether a breach first throttles the readers, for as long as they have tokens. */
  readonly throttles: boolean;
  readonly sources: Sources;
  /** Why the sweep ended early, if it did. */
  readonly abortReason?: string | undefined;
  /** The tables of the query that have no rows. */
  readonly emptyTables?: readonly string[];
  /** Those in the server's log. */
  readonly alarms?: readonly ExecutionRecord[];
}

/** Whether the result of a spill was compared with one under another quota or setting. */
export function hasComparedSpill(executions: readonly Omit<Execution, 'seconds'>[]): boolean {
  const results = executions.filter(({ result }) => result !== undefined);
  const conditions = new Set(results.map(({ quotaBytes, remedy }) => `${quotaBytes} ${remedy}`));
  return conditions.size > 1 && results.some(({ ending }) => ending === 'spilled');
}
