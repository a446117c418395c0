/**
 * The first reductions: no faults, little time, few clients. Many failures need none of the faults,
 * and one such cut saves more than all later trials cost.
 */

import { SECOND_US } from '../../base/time-units.ts';
import { defectFrom, parseDefect } from '../settings/seeded-defects.ts';
import { SHORTEST_RUN_US } from '../settings/settings.ts';
import type { FailingRun, PlannedOptions, Reduction } from './failing-run.ts';
import { withLoad } from './reduce-load.ts';
import { smallLoads } from './reductions.ts';
import { endedAfter, isLate, timeAfter } from './timeline.ts';

/** A failure that only the final read shows has no earlier time, so these lengths are guesses. */
const SHORT_US = [SECOND_US, 10 * SECOND_US];

export const largeCuts: Reduction = async (run, firstFailing) => {
  const { options, violationAtUs = options.runTimeUs } = run;
  // `single-episode.ts` makes the first cuts of an application, whose load is its own code.
  if (options.application !== undefined) return run;
  const evidenceUs = Math.min(options.runTimeUs, timeAfter(violationAtUs));
  const lengths = SHORT_US.filter((us) => 2 * us <= evidenceUs);
  const short = lengths.map((us) => withoutFaults(run, us));
  const whole = isLate(run) ? [] : [withoutFaults(run, evidenceUs)];
  const small = [...short, ...whole].flatMap((calm) =>
    smallLoads(calm).map((load) => withLoad(calm, load)),
  );
  const known = JSON.stringify(options);
  const candidates = [...small, ...short, ...whole];
  return (await firstFailing(candidates.filter((one) => JSON.stringify(one) !== known))) ?? run;
};

/**
 * A failure that needs no fault seldom needs replicas, and without them every later trial is
 * cheaper. One that shows only after the workload may not need its time either.
 */
export const smallestCluster: Reduction = async (run, firstFailing) => {
  const { options, violationAtUs = options.runTimeUs } = run;
  const { tidb, tikv, pd, plan, runTimeUs } = options;
  if (plan.faults.length > 0 || tidb + tikv + pd === 3) return run;
  const single = { ...options, tidb: 1, tikv: 1, pd: 1 };
  const isAfterLoad = violationAtUs >= runTimeUs && runTimeUs > SHORTEST_RUN_US;
  const shortest = isAfterLoad ? [endedAfter(single, SHORTEST_RUN_US)] : [];
  return (await firstFailing([...shortest, single])) ?? run;
};

/** A seeded defect that began later now begins with the workload, and still spares the setup. */
function withoutFaults({ options, setupUs = 0 }: FailingRun, untilUs: number): PlannedOptions {
  const bugs = options.bugs.map((text) =>
    defectFrom(text, Math.min(parseDefect(text).fromUs, setupUs)),
  );
  return endedAfter({ ...options, bugs, plan: { faults: [] } }, untilUs);
}
