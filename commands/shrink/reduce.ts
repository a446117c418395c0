import { planProblems } from '../../nemesis/plan-problems.ts';
import { topologyFor } from '../../runner/settings/options.ts';
import { SHORTEST_RUN_US } from '../../runner/settings/settings.ts';
import type { FailingRun, FirstFailing, PlannedOptions } from './failing-run.ts';
import { endSooner, leap, lessTime, REDUCTIONS } from './reductions.ts';

/**
 * From the second round on each run is tried with the first of these seeds too: with everything
 * small, it takes some luck for the same things to meet, and a try costs little. When nothing more
 * can be left out, all of them are tried for a run that fails sooner.
 */
const SEEDS = Array.from({ length: 16 }, (_, i) => `${i + 1}`);
const FEW = 3;

/**
 * Makes a failing run smaller until nothing that is tried can be left out. Knows neither files nor
 * clocks: when there is no time left, nothing fails any more, and the smallest run so far stays.
 */
export async function reduce(start: FailingRun, firstFailing: FirstFailing): Promise<FailingRun> {
  const possible: FirstFailing = (runs) => firstFailing(runs.filter(isPossible));
  const lucky: FirstFailing = (runs) => possible(withSeeds(runs, SEEDS.slice(0, FEW)));
  const luckier: FirstFailing = (runs) => possible(withSeeds(runs, SEEDS));
  let best = await round(await leap(start, lucky), possible);
  for (;;) {
    let smaller = await round(best, lucky);
    if (smaller === best) smaller = await lessTime(best, luckier);
    if (smaller === best) return best;
    best = smaller;
  }
}

async function round(start: FailingRun, firstFailing: FirstFailing): Promise<FailingRun> {
  let best = await endSooner(start, firstFailing);
  for (const reduction of REDUCTIONS) {
    const smaller = await reduction(best, firstFailing);
    if (smaller !== best) best = await endSooner(smaller, firstFailing);
  }
  return best;
}

/** A plan may aim at a node that is no longer there, or leave no time for a fault or the run. */
function isPossible(options: PlannedOptions): boolean {
  const { plan, runTimeUs } = options;
  if (runTimeUs < SHORTEST_RUN_US) return false;
  return planProblems(plan, topologyFor(options), runTimeUs).length === 0;
}

function withSeeds(runs: readonly PlannedOptions[], seeds: readonly string[]): PlannedOptions[] {
  return runs.flatMap((run) => {
    const others = seeds.filter((seed) => seed !== run.seed);
    return [run, ...others.map((seed) => ({ ...run, seed }))];
  });
}
