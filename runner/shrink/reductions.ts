import { SECOND_US } from '../../base/time-units.ts';
import { fewestParts } from '../../cases/shared/fewest-parts.ts';
import { defectName } from '../settings/seeded-defects.ts';
import { type FailingRun, type PlannedOptions, type Reduction, simplest } from './failing-run.ts';
import {
  fewerFaults,
  fewerKindsOfFault,
  startLater,
  withLatestFaults,
  withoutIdleFaults,
} from './fewer-faults.ts';
import { fewerClientsAndRows, fewerOperations, rateOf, withLoad } from './reduce-load.ts';
import {
  endedAfter,
  isLate,
  quietIntervals,
  roundUp,
  timeAfter,
  withoutInterval,
} from './timeline.ts';

/** Fractions of an interval that are tried in its place, shortest first. */
const SHARES = [0, 1 / 8, 1 / 4, 1 / 2];

/** Events after the first violation cannot have caused it. */
export const endSooner: Reduction = simplest((run) => {
  const { options, violationAtUs } = run;
  const { runTimeUs } = options;
  const shares = SHARES.map((share) => roundUp(runTimeUs * share)).filter((us) => us > 0);
  const ends =
    violationAtUs === undefined || violationAtUs >= runTimeUs ? shares : [timeAfter(violationAtUs)];
  return ends.filter((us) => us < runTimeUs).map((us) => endedAfter(options, us));
});

const fewerDefects: Reduction = async (run, firstFailing) => {
  let best = run;
  await fewestParts(run.options.bugs, async (selections) => {
    const found = await firstFailing(selections.map((bugs) => ({ ...best.options, bugs })));
    best = found ?? best;
    return found?.options.bugs;
  });
  return best;
};

/** Shortens the intervals between the starts and ends of faults. */
export const lessTime: Reduction = async (run, firstFailing) => {
  let best = run;
  for (let i = 0; i < quietIntervals(best.options).length; i++) {
    best = await simplest((now) => shorterInterval(now, i))(best, firstFailing);
  }
  return best;
};

function shorterInterval({ options }: FailingRun, i: number): PlannedOptions[] {
  const { fromUs = 0, lengthUs = 0 } = quietIntervals(options)[i] ?? {};
  const lengths = SHARES.map((share) => roundUp(lengthUs * share));
  return lengths
    .filter((us) => us < lengthUs)
    .map((us) => withoutInterval(options, fromUs, lengthUs - us));
}

const fewerNodes: Reduction = simplest(({ options }) => {
  const { tidb, tikv, pd } = options;
  const candidates = [{ tidb: 1, tikv: 1, pd: 1 }];
  for (let n = 1; n < tikv; n++) candidates.push({ tidb, tikv: n, pd });
  for (let n = 1; n < pd; n++) candidates.push({ tidb, tikv, pd: n });
  for (let n = 1; n < tidb; n++) candidates.push({ tidb: n, tikv, pd });
  return candidates
    .filter((nodes) => nodes.tidb + nodes.tikv + nodes.pd < tidb + tikv + pd)
    .map((nodes) => ({ ...options, ...nodes }));
});

/** A defect with a time keeps every shorter run from failing. */
const defectsFromStart: Reduction = simplest(({ options }) => {
  const bugs = options.bugs.map(defectName);
  return bugs.join() === options.bugs.join() ? [] : [{ ...options, bugs }];
});

/** Finer groups would take more trials than the whole budget has. */
const LARGE_GROUPS = 8;

/** The reductions of a run whose trials are still expensive. Each takes only a few of them. */
export const FIRST_REDUCTIONS: readonly Reduction[] = [
  defectsFromStart,
  withoutIdleFaults,
  startLater,
  fewerKindsOfFault,
  fewerFaults(LARGE_GROUPS),
];

/** Reductions of each round, in this order: first those that make all later trials cheap. */
export const REDUCTIONS: readonly Reduction[] = [
  defectsFromStart,
  withoutIdleFaults,
  startLater,
  fewerFaults(),
  fewerDefects,
  fewerClientsAndRows,
  lessTime,
  fewerNodes,
  fewerOperations,
];

/** Numbers of operations of the small workloads. */
const OPERATIONS = [40, 200, 400];

/**
 * Removes almost everything at once. The cost of a trial depends on its operations, so all these
 * guesses take less time than one trial of a large run. One of them is often right, because most
 * anomalies need only two clients, two rows and the last few faults.
 */
export const guessSmallRun: Reduction = guessing((options) => [
  ...withLatestFaults(options),
  options,
]);

/** The same for the many failures that need no fault. */
export const guessCalmRun: Reduction = guessing((options) => [
  { ...options, plan: { faults: [] } },
]);

function guessing(faultSetsOf: (options: PlannedOptions) => PlannedOptions[]): Reduction {
  return simplest((run) => {
    const options = endedSoon(run);
    const loads = smallLoads(options);
    const guesses = faultSetsOf(options).flatMap((each) =>
      loads.map((load) => withLoad(each, load)),
    );
    if (isLate(run)) guesses.sort((a, b) => a.runTimeUs - b.runTimeUs);
    const known = JSON.stringify(run.options);
    return guesses.filter((guess) => JSON.stringify(guess) !== known);
  });
}

/** Ends the run after the first violation, but leaves a few clients time to conflict. */
function endedSoon({ options, violationAtUs }: FailingRun): PlannedOptions {
  if (violationAtUs === undefined) return options;
  const untilUs = Math.max(SECOND_US, timeAfter(violationAtUs));
  return untilUs < options.runTimeUs ? endedAfter(options, untilUs) : options;
}

/** Two clients at a low and at a higher rate; then eight clients. */
export function smallLoads(options: PlannedOptions): Parameters<typeof withLoad>[1][] {
  const two = { concurrency: 2, accounts: 2, keyCount: 1 };
  const eight = { concurrency: 8, accounts: 10, keyCount: 2 };
  const loads = [two, two, eight];
  return loads.map((load, i) => ({
    ...load,
    transfersPerSecond: rateOf(OPERATIONS[i] ?? 0, options),
  }));
}
