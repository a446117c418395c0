/** The reductions that remove faults: first many at once, and last single ones. */
import { groupBy } from '../../base/group-by.ts';
import { SECOND_US } from '../../base/time-units.ts';
import type { PlannedFault } from '../../nemesis/faults/fault.ts';
import {
  type FailingRun,
  type FirstFailing,
  type PlannedOptions,
  type Reduction,
  simplest,
} from './failing-run.ts';
import { withoutInterval } from './timeline.ts';

/** Time before the first remaining fault, when earlier faults are removed. */
const LEAD_US = SECOND_US;

function withFaults({ options }: FailingRun, faults: readonly PlannedFault[]): PlannedOptions {
  return { ...options, plan: { faults } };
}

/** Most fault points never fire, and without them a run is the same. */
export const withoutIdleFaults: Reduction = simplest((run) => {
  const idle = new Set(run.idleFaults);
  const others = run.options.plan.faults.filter((_, at) => !idle.has(at));
  return idle.size === 0 ? [] : [withFaults(run, others)];
});

/** Removes all faults of one kind, the most frequent kind first. Defects need few kinds. */
export const fewerKindsOfFault: Reduction = async (run, firstFailing) => {
  const { faults } = run.options.plan;
  const kinds = [...groupBy(faults, ({ fault }) => fault)]
    .filter(([, same]) => same.length > 1)
    .sort(([, a], [, b]) => b.length - a.length);
  let best = run;
  for (const [kind] of kinds) {
    const others = best.options.plan.faults.filter(({ fault }) => fault !== kind);
    best = (await firstFailing([withFaults(best, others)])) ?? best;
  }
  return best;
};

/** A violation is mostly due to the last few faults before it. */
export const startLater: Reduction = simplest(({ options }) => withLatestFaults(options));

/** The last fault alone, then the last two, four, …: moved to the beginning of the run. */
export function withLatestFaults(options: PlannedOptions): PlannedOptions[] {
  const { faults } = options.plan;
  const runs: PlannedOptions[] = [];
  for (let count = 1; count < faults.length; count *= 2) {
    const kept = faults.slice(-count);
    const first = kept.find(({ after }) => after === undefined);
    const fromUs = (first?.atUs ?? 0) - LEAD_US;
    const later = { ...options, plan: { faults: kept } };
    runs.push(fromUs > 0 ? withoutInterval(later, 0, fromUs) : later);
  }
  return runs;
}

/**
 * Delta debugging: it removes all faults, then each half, each quarter, and so on. After a removal
 * that still fails, it goes on with the next group, and does not try the earlier ones again.
 *
 * @param mostGroups it ends before it would split the faults into more groups
 */
export function fewerFaults(mostGroups = Number.POSITIVE_INFINITY): Reduction {
  return async (run, firstFailing) => {
    let best = run;
    const count = (): number => best.options.plan.faults.length;
    for (let size = count(); size > 0 && count() / size <= mostGroups; ) {
      best = await withoutGroups(best, size, firstFailing);
      size = size === 1 ? 0 : Math.min(Math.ceil(size / 2), count());
    }
    return best;
  };
}

/** One pass from the last group to the first. Without a later group, the earlier events stay. */
async function withoutGroups(
  run: FailingRun,
  size: number,
  firstFailing: FirstFailing,
): Promise<FailingRun> {
  let best = run;
  for (let until = run.options.plan.faults.length; until > 0; ) {
    const { faults } = best.options.plan;
    const starts = Array.from(
      { length: Math.ceil(until / size) },
      (_, i) => until - (i + 1) * size,
    );
    const plans = starts.map((from) => [
      ...faults.slice(0, Math.max(0, from)),
      ...faults.slice(from + size),
    ]);
    const found = await firstFailing(plans.map((each) => withFaults(best, each)));
    if (found === undefined) break;
    best = found;
    until = starts[plans.indexOf(found.options.plan.faults as PlannedFault[])] ?? 0;
  }
  return best;
}
