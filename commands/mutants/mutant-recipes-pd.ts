import { SECOND_US } from '../../runner/settings/duration.ts';
import { fault, hot, type MutantRecipe, recipesOf } from './mutant-recipe.ts';

/**
 * Recipes of defects of PD: timestamps and leases. A handful of clients will do, for it is the
 * assertions that see them, at the first timestamp that is wrong.
 */
const recipe = recipesOf('pd and time');

const FEW = { accounts: 10, concurrency: 2 } as const;

/** The followers' disks are slow, so that saving takes a while; then the clock leaps ahead. */
const LEAP_WHILE_SAVING = [
  fault('slow_disk', 'pd-1', [1, 10], { factor: 400 }),
  fault('slow_disk', 'pd-2', [1, 10], { factor: 400 }),
  fault('skew', 'pd-0', [2, 9], { offsetUs: 10 * SECOND_US }),
];

/** A leader whose clock is ahead dies; its successor must not begin at its own clock. */
const AHEAD_THEN_DEAD = [
  fault('skew', 'pd-0', [1, 10], { offsetUs: 20 * SECOND_US }),
  fault('kill', 'pd-0', [12, 30]),
];

const CUT_OFF = [fault('partition', 'pd-0', [2, 20], { direction: 'both' })];

export const PD_RECIPES: readonly MutantRecipe[] = [
  recipe('tso.windowNotPersisted', hot(11, FEW), { faults: LEAP_WHILE_SAVING }),
  recipe('tso.noResyncOnReelection', hot(32, FEW), { faults: AHEAD_THEN_DEAD }),
  recipe('tso.physicalFollowsClockBack', hot(12, FEW), {
    faults: [fault('skew', 'pd-0', [2, 10], { offsetUs: -5 * SECOND_US })],
  }),
  recipe('tso.twoLeaders', hot(20, FEW), { faults: [fault('pause', 'pd-0', [2, 12])] }),
  recipe('tso.unavailableAfterLeaderChange', hot(12, FEW), {
    faults: [fault('kill', 'pd-0', [2, 11])],
  }),
  recipe('clock.ttlFromLocalClock', hot(6), {
    faults: [
      fault('skew', 'tidb-0', [1, 5], { offsetUs: 600 * SECOND_US }),
      fault('kill', 'tidb-0', [3, 4]),
    ],
  }),
  recipe('pd.leaseTooLong', hot(25, FEW), { faults: CUT_OFF }),
  recipe('pd.leaseWithoutQuorum', hot(25, FEW), { faults: CUT_OFF }),
];
