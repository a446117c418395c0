import { SECOND_US } from '../../runner/settings/duration.ts';
import { type FailingRun, type PlannedOptions, type Reduction, simplest } from './failing-run.ts';
import { fewestParts } from './fewest-parts.ts';
import { fewerClientsAndRows, fewerOperations, rateOf, withLoad } from './reduce-load.ts';
import { endedAfter, momentAfter, quietStretches, readable, withoutStretch } from './timeline.ts';

/** Parts of a stretch of time that are tried in its place, the shortest first. */
const SHARES = [0, 1 / 8, 1 / 4, 1 / 2];

/** Events after the first violation have no part in it. */
export const endSooner: Reduction = simplest((run) => {
  const { options, brokeAtUs } = run;
  const { runTimeUs } = options;
  const shares = SHARES.map((share) => readable(runTimeUs * share)).filter((us) => us > 0);
  const ends =
    brokeAtUs === undefined || brokeAtUs >= runTimeUs ? shares : [momentAfter(brokeAtUs)];
  return ends.filter((us) => us < runTimeUs).map((us) => endedAfter(options, us));
});

/** A violation is mostly due to the last few faults before it. */
const startLater: Reduction = simplest(({ options }) => withLatestFaults(options));

const fewerFaults: Reduction = async (run, firstFailing) => {
  let best = run;
  await fewestParts(run.options.plan.faults, async (selections) => {
    const found = await firstFailing(
      selections.map((faults) => ({ ...best.options, plan: { faults } })),
    );
    best = found ?? best;
    return found?.options.plan.faults;
  });
  return best;
};

const fewerDefects: Reduction = async (run, firstFailing) => {
  let best = run;
  await fewestParts(run.options.bugs, async (selections) => {
    const found = await firstFailing(selections.map((bugs) => ({ ...best.options, bugs })));
    best = found ?? best;
    return found?.options.bugs;
  });
  return best;
};

/** Takes time out between the moments at which faults begin and end: they move, and are shorter. */
export const lessTime: Reduction = async (run, firstFailing) => {
  let best = run;
  for (let i = 0; i < quietStretches(best.options).length; i++) {
    best = await simplest((now) => shorterStretch(now, i))(best, firstFailing);
  }
  return best;
};

function shorterStretch({ options }: FailingRun, i: number): PlannedOptions[] {
  const { fromUs = 0, lengthUs = 0 } = quietStretches(options)[i] ?? {};
  const lengths = SHARES.map((share) => readable(lengthUs * share));
  return lengths
    .filter((us) => us < lengthUs)
    .map((us) => withoutStretch(options, fromUs, lengthUs - us));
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

/** Reductions of each round, in this order: first those that make all later trials cheap. */
export const REDUCTIONS: readonly Reduction[] = [
  startLater,
  fewerFaults,
  fewerDefects,
  fewerClientsAndRows,
  lessTime,
  fewerNodes,
  fewerOperations,
];

/** A run begins so long before its first fault when those before that are left out. */
const LEAD_US = SECOND_US;
/** Operations of runs with a small load. */
const OPERATIONS = [40, 200, 400];

/**
 * Leaves almost everything out at once. The cost of a trial depends on the operations in it, so
 * that these guesses together take less time than one trial of a large run; and one of them is
 * often right, for most anomalies need two clients, two rows, and the last few faults before them.
 */
export const leap: Reduction = simplest((run) => {
  const options = endedSoon(run);
  const adversities = [{ ...options, plan: { faults: [] } }, ...withLatestFaults(options), options];
  const loads = smallLoads(options);
  const guesses = adversities.flatMap((each) => loads.map((load) => withLoad(each, load)));
  const known = JSON.stringify(run.options);
  return guesses.filter((guess) => JSON.stringify(guess) !== known);
});

/** Ended after the first bad thing, but not so soon that few clients have no chance to meet. */
function endedSoon({ options, brokeAtUs }: FailingRun): PlannedOptions {
  if (brokeAtUs === undefined) return options;
  const untilUs = Math.max(SECOND_US, momentAfter(brokeAtUs));
  return untilUs < options.runTimeUs ? endedAfter(options, untilUs) : options;
}

/** The last fault alone, then the last two, four, …: moved to the beginning of the run. */
function withLatestFaults(options: PlannedOptions): PlannedOptions[] {
  const { faults } = options.plan;
  const runs: PlannedOptions[] = [];
  for (let count = 1; count < faults.length; count *= 2) {
    const kept = faults.slice(-count);
    const first = kept.find(({ after }) => after === undefined);
    const fromUs = (first?.atUs ?? 0) - LEAD_US;
    const later = { ...options, plan: { faults: kept } };
    runs.push(fromUs > 0 ? withoutStretch(later, 0, fromUs) : later);
  }
  return runs;
}

/** Two clients, at leisure or in a hurry; then a small crowd. */
function smallLoads(options: PlannedOptions): Parameters<typeof withLoad>[1][] {
  const two = { concurrency: 2, accounts: 2, keyCount: 1 };
  const crowd = { concurrency: 8, accounts: 10, keyCount: 2 };
  const loads = [two, two, crowd];
  return loads.map((load, i) => ({
    ...load,
    transfersPerSecond: rateOf(OPERATIONS[i] ?? 0, options),
  }));
}
