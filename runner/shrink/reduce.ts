/**
 * Proposes smaller variants of a failed run, cheapest first, and keeps each one that fails in the
 * same way. `timeline.ts` then re-randomizes the run from different points in time, to find when
 * the failure became inevitable.
 */

import { SECOND_US } from '../../base/time-units.ts';
import { planProblems } from '../../nemesis/plan/plan-problems.ts';
import { hasStoresForReplicas, topologyFor } from '../settings/options.ts';
import { sizeFactorOf } from '../settings/production-sizes.ts';
import { SHORTEST_RUN_US } from '../settings/settings.ts';
import { aroundViolation } from './around-violation.ts';
import type { FailingRun, FirstFailing, PlannedOptions, Reduction } from './failing-run.ts';
import { largeCuts, smallestCluster } from './large-cuts.ts';
import {
  endSooner,
  FIRST_REDUCTIONS,
  guessCalmRun,
  guessSmallRun,
  lessTime,
  REDUCTIONS,
} from './reductions.ts';
import { singleEpisode } from './single-episode.ts';
import { isLate } from './timeline.ts';

/** Long enough for a few verifications of the default ledger. */
const RUN_US = 30 * SECOND_US;
/** The quota is divided by these, the mildest change first. */
const DIVISORS = [2, 4, 16];

/**
 * A statement often exceeds its quota only after its table has grown for hours, so no part of those
 * hours can be removed. A lower quota has the same effect at once.
 */
const lowerQuota: Reduction = async (run, firstFailing) => {
  const { options, quotaBytes } = run;
  if (quotaBytes === undefined || !isLate(run)) return run;
  const candidates = DIVISORS.map((divisor) => ({
    ...options,
    runTimeUs: RUN_US,
    plan: { faults: [] },
    memory: {
      ...options.memory,
      memQuotaBytes: Math.ceil(quotaBytes / divisor) * sizeFactorOf(options),
    },
  }));
  return (await firstFailing(candidates)) ?? run;
};

/**
 * From the second round on, each candidate is also tried with the first few of these seeds: a small
 * run needs luck to hit the same race, and is cheap. When nothing more can be removed, all seeds
 * are tried in search of a shorter run.
 */
const SEEDS = Array.from({ length: 16 }, (_, i) => `${i + 1}`);
const FEW = 3;

/** Ends a reduction, because even proposing the candidates of a large plan takes minutes. */
class Stopped extends Error {}

/**
 * Reduces a failing run until no candidate fails, or until it is stopped, and returns the smallest.
 * It uses neither files nor clocks.
 */
export async function reduce(
  start: FailingRun,
  firstFailing: FirstFailing,
  stopping = (): boolean => false,
): Promise<FailingRun> {
  let best = start;
  try {
    return await reduceFully(start, async (candidates) => {
      const found = await firstFailing(candidates);
      best = found ?? best;
      if (stopping()) throw new Stopped();
      return found;
    });
  } catch (error) {
    if (error instanceof Stopped) return best;
    throw error;
  }
}

/** The first trials of `reduce`, which are mostly much cheaper than the run itself. */
export async function firstCuts(run: FailingRun, firstFailing: FirstFailing): Promise<FailingRun> {
  const possible: FirstFailing = (runs) => firstFailing(runs.filter(isPossible));
  return largeCuts(await lowerQuota(run, possible), possible);
}

async function reduceFully(start: FailingRun, firstFailing: FirstFailing): Promise<FailingRun> {
  const possible: FirstFailing = (runs) => firstFailing(runs.filter(isPossible));
  const withFewSeeds: FirstFailing = (runs) => possible(withSeeds(runs, SEEDS.slice(0, FEW)));
  const withAllSeeds: FirstFailing = (runs) => possible(withSeeds(runs, SEEDS));
  const lowered = await smallestCluster(await firstCuts(start, firstFailing), possible);
  const near = await possible(aroundViolation(lowered));
  const shorter = await singleEpisode(near ?? lowered, withFewSeeds);
  const cut = await cutAtViolation(shorter, possible);
  // Small loads seldom fail under dozens of faults, so those go before any guess that has faults.
  const fewer = await round(await guessCalmRun(cut, possible), possible, FIRST_REDUCTIONS);
  let best = await round(await guessSmallRun(fewer, possible), possible);
  best = await guessSmallRun(await guessCalmRun(best, withFewSeeds), withFewSeeds);
  for (;;) {
    let smaller = await round(best, withFewSeeds);
    if (smaller === best) smaller = await lessTime(best, withAllSeeds);
    if (smaller === best) return best;
    best = smaller;
  }
}

/** Without the time of the violation, `endSooner` guesses, which can wait. */
async function cutAtViolation(run: FailingRun, firstFailing: FirstFailing): Promise<FailingRun> {
  const { violationAtUs = Number.POSITIVE_INFINITY, options } = run;
  return violationAtUs < options.runTimeUs ? endSooner(run, firstFailing) : run;
}

async function round(
  start: FailingRun,
  firstFailing: FirstFailing,
  reductions = REDUCTIONS,
): Promise<FailingRun> {
  let best = await endSooner(start, firstFailing);
  for (const reduction of reductions) {
    const smaller = await reduction(best, firstFailing);
    if (smaller !== best) best = await endSooner(smaller, firstFailing);
  }
  return best;
}

/** A reduction may remove the target of a fault, or leave no time for a fault or the run. */
function isPossible(options: PlannedOptions): boolean {
  const { plan, runTimeUs } = options;
  if (runTimeUs < SHORTEST_RUN_US || !hasStoresForReplicas(options)) return false;
  return planProblems(plan, topologyFor(options), runTimeUs).length === 0;
}

function withSeeds(runs: readonly PlannedOptions[], seeds: readonly string[]): PlannedOptions[] {
  return runs.flatMap((run) => {
    const others = seeds.filter((seed) => seed !== run.seed);
    return [run, ...others.map((seed) => ({ ...run, seed }))];
  });
}
