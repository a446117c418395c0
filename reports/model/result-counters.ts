import type { Counters } from '../../checker/counters.ts';
import type { SizeCounters } from '../../checker/quota/size-counts.ts';
import type { ErrorCounters } from '../../checker/rows/errors.ts';
import type { FaultCounters } from '../../checker/rows/faults.ts';
import type { MemoryCounters } from '../../checker/rows/memory.ts';
import type { MoneyCounters } from '../../checker/rows/money.ts';
import type { RecoveryCounts } from '../../checker/rows/recovery.ts';
import type { WorkloadCounters } from '../../checker/rows/workload.ts';

/**
 * The counters of a run, or their sums over the seeds of a soak. Each check has those under the
 * name of its row, such as `money`.
 */
export interface ResultCounters extends Counters {
  /**
   * For each row, the runs that have it, and those in which one of its checks could not decide.
   * Absent if the checks recorded no counters.
   */
  readonly rows?: Readonly<Record<string, { readonly runs: number; readonly undecided: number }>>;
  /** For each check that ended with an exception, the runs in which it did. */
  readonly failedChecks?: Readonly<Record<string, number>>;
}

/** The counters of the built-in rows. */
export type RowCounters = {
  readonly money?: MoneyCounters;
  readonly workload?: WorkloadCounters;
  readonly memory?: MemoryCounters;
  readonly size?: SizeCounters;
  readonly faults?: FaultCounters;
  readonly errors?: ErrorCounters;
  readonly recovery?: RecoveryCounts;
};

export function countersOf({ counters }: { readonly counters: ResultCounters }): RowCounters {
  return counters as RowCounters;
}
