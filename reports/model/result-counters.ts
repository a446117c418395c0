import type { Counters } from '../../checker/counters.ts';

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
