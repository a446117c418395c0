import type { Counters } from '../../checker/counters.ts';
import type { RowCounters } from '../../checker/figures/row-counters.ts';

/**
 * The counters of a run, or their sums over the seeds of a soak. Each check has those under the
 * name of its row, such as `money`.
 */
export interface ResultCounters extends Counters {
  /**
   * For each row, the runs that have it, and those in which one of its checks could not decide.
   * Absent if the checks recorded no counters.
   */
  readonly rows?: Readonly<Record<string, RowRuns>>;
  /** For each check that ended with an exception, the runs in which it did. */
  readonly failedChecks?: Readonly<Record<string, number>>;
}

type RowRuns = {
  readonly runs: number;
  readonly undecided: number;
  /** Of the undecided runs, those that ended before their final checks. */
  readonly endedEarly?: number;
};

export function countersOf({ counters }: { readonly counters: ResultCounters }): RowCounters {
  return counters as RowCounters;
}
