import type { RunOptions } from '../settings/options.ts';

/** A run that is known to have the failure. All its faults are in its plan. */
export interface FailingRun {
  readonly options: PlannedOptions;
  /** Time of the first violation, if known; virtual µs from the start of the safety phase. */
  readonly violationAtUs?: number;
  readonly operations: number;
  /** Positions in its plan of the faults that had not acted by then. */
  readonly idleFaults?: readonly number[];
  /**
   * Of the saved run: the length of its setup phase, which the time of a seeded defect includes.
   */
  readonly setupUs?: number | undefined;
  /** Of the saved run, if it failed a check of the memory quota: the quota of most statements. */
  readonly quotaBytes?: number;
}

/** Options whose faults are all known before the run. */
export type PlannedOptions = RunOptions & Required<Pick<RunOptions, 'plan'>>;

/**
 * Runs candidates in parallel, and returns the first in their order that has the failure; undefined
 * if none has it, or the budget ran out.
 */
export type FirstFailing = (
  candidates: readonly PlannedOptions[],
) => Promise<FailingRun | undefined>;

/** Simplifies one aspect of a run for as long as it still fails. */
export type Reduction = (run: FailingRun, firstFailing: FirstFailing) => Promise<FailingRun>;

/**
 * Takes the first proposal that still fails and proposes again, until none fails. The simplest
 * proposal comes first: it is also the quickest to run.
 */
export function simplest(propose: (run: FailingRun) => readonly PlannedOptions[]): Reduction {
  return async (run, firstFailing) => {
    let best = run;
    for (;;) {
      const found = await firstFailing(propose(best));
      if (found === undefined) return best;
      best = found;
    }
  };
}

/** @param actedAtUs of each fault of a plan; null if it never acted */
export function idleAmong(
  actedAtUs: readonly (number | null)[],
  violationAtUs = Number.POSITIVE_INFINITY,
): number[] {
  return actedAtUs.flatMap((us, at) => (us === null || us > violationAtUs ? at : []));
}
