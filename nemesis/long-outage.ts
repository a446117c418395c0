/**
 * Overlapping faults excuse most errors, and end before a stall would show. So the mix also takes
 * one store down alone, for longer than the others need to take over. On real servers, whose other
 * rests are shorter than any excuse, a long rest follows.
 */

import { SECOND_US } from '../base/time-units.ts';
import { nodesOfKind, oneOf } from './faults/targets.ts';
import type { FaultOfRound, Occasion, Round } from './nemesis.ts';
import { isOffered } from './plan/offers.ts';
import { faultBetween } from './plan/round.ts';

const MINUTE_US = 60 * SECOND_US;

/** After five ordinary rounds, so that a run of ten minutes has only those. */
const REAL = {
  afterUs: 10 * MINUTE_US,
  lengthUs: 8.5 * MINUTE_US,
  downUs: [15 * SECOND_US, 165 * SECOND_US],
} as const;

/** In the rest of every fourth round, which leaves the cluster over a minute before the next. */
const SIMULATED = {
  afterUs: 15 * MINUTE_US,
  periodUs: 20 * MINUTE_US,
  downUs: [135 * SECOND_US, 225 * SECOND_US],
} as const;

/** The outage that follows an ordinary round of the simulation, if it is due. */
export function outageInRest(occasion: Occasion): FaultOfRound[] {
  const isDue = occasion.startUs % SIMULATED.periodUs >= SIMULATED.afterUs;
  return isDue ? storeDown(occasion, SIMULATED.downUs) : [];
}

/** The round that replaces an ordinary one on real servers, if it is due. */
export function quietRound(occasion: Occasion, mayKill: boolean): Round | undefined {
  const { startUs } = occasion;
  const periodUs = REAL.afterUs + REAL.lengthUs;
  const lateUs = (startUs % periodUs) - REAL.afterUs;
  if (lateUs < 0 || lateUs >= 2 * MINUTE_US) return undefined;
  return {
    faults: mayKill ? storeDown(occasion, REAL.downUs) : [],
    untilUs: startUs + REAL.lengthUs,
  };
}

function storeDown(
  { random, topology, startUs }: Occasion,
  [fromUs, untilUs]: readonly [number, number],
): FaultOfRound[] {
  const stores = nodesOfKind(topology, 'tikv');
  // Of fewer, one is no minority.
  if (stores.length < 3) return [];
  const kill = { fault: 'kill', target: oneOf(random, stores).name };
  return isOffered(topology, kill) ? [faultBetween(kill, startUs + fromUs, startUs + untilUs)] : [];
}
