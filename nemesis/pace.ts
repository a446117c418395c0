import { SECOND_US } from '../base/time-units.ts';
import type { Topology } from './faults/targets.ts';
import { outageInRest, quietRound } from './long-outage.ts';

/** How the nemeses time their faults on a target. */
interface FaultPace {
  /** A round of `mix`, its active period, and the end of that period which gets the outages. */
  readonly roundUs: number;
  readonly activeUs: number;
  readonly outagesUs: number;
  readonly shortestFaultUs: number;
  /** When regions are merged again, counted from the end of the active period. */
  readonly merging?: { readonly afterUs: number; readonly untilUs: number };
  readonly outageInRest?: typeof outageInRest;
  readonly quietRound?: typeof quietRound;
  /** The time that a rolling restart allows for each node, before its rest. */
  readonly restartUs: number;
  /** The work that is reported while it is under way, so that a fault can wait for it. */
  readonly visibleWork: readonly ('commit' | 'spill')[];
}

const SIMULATED: FaultPace = {
  roundUs: 300 * SECOND_US,
  activeUs: 80 * SECOND_US,
  outagesUs: 80 * SECOND_US,
  shortestFaultUs: 0,
  merging: { afterUs: 20 * SECOND_US, untilUs: 24 * SECOND_US },
  outageInRest,
  restartUs: 15 * SECOND_US,
  visibleWork: ['commit', 'spill'],
};

/** A rest costs wall time, and a fault takes seconds to act. */
const REAL: FaultPace = {
  roundUs: 120 * SECOND_US,
  activeUs: 105 * SECOND_US,
  // Outages stop the commits that fault points need.
  outagesUs: 35 * SECOND_US,
  shortestFaultUs: 12 * SECOND_US,
  quietRound,
  restartUs: 30 * SECOND_US,
  visibleWork: ['commit'],
};

export function paceOf({ offers }: Topology): FaultPace {
  return offers === undefined ? SIMULATED : REAL;
}
