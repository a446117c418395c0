import type { RunOptions } from '../../runner/settings/options.ts';

/** A run that was seen to fail in the way that is looked for. Its faults stand in its plan. */
export interface FailingRun {
  readonly options: PlannedOptions;
  /** The first bad thing, in virtual µs from the start of the safety phase; if it has a moment. */
  readonly brokeAtUs?: number;
  readonly operations: number;
}

/** Options whose faults are all known before the run. */
export type PlannedOptions = RunOptions & Required<Pick<RunOptions, 'plan'>>;

/**
 * Tries runs, several at a time, and gives the first of them, in their order, that fails in the way
 * that is looked for; undefined if none does, or there is no time left to find out.
 */
export type FirstFailing = (
  candidates: readonly PlannedOptions[],
) => Promise<FailingRun | undefined>;

/** Makes a run simpler in one respect for as long as it fails. */
export type Reduction = (run: FailingRun, firstFailing: FirstFailing) => Promise<FailingRun>;

/**
 * Takes the first proposal that still fails, and asks for proposals again, until none does. They
 * come with the simplest first: it is also the quickest to try.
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
