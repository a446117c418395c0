import { SECOND_US } from '../../base/time-units.ts';
import { fault, hot, type MutantRecipe, recipesOf } from './mutant-recipe.ts';

/**
 * Recipes for PD's timestamp and lease defects. A few clients suffice, because the invariants
 * detect the first wrong timestamp.
 */
const recipe = recipesOf('pd and time');

const FEW = { accounts: 10, concurrency: 2 } as const;

/** Slow follower disks delay saving the timestamp window; meanwhile the clock jumps ahead. */
const CLOCK_JUMP_WHILE_SAVING = [
  fault('slow_disk', 'pd-1', [1, 10], { factor: 400 }),
  fault('slow_disk', 'pd-2', [1, 10], { factor: 400 }),
  fault('skew', 'pd-0', [2, 9], { offsetUs: 10 * SECOND_US }),
];

/** A leader with a fast clock is killed; its successor must not start from its own clock. */
const AHEAD_THEN_DEAD = [
  fault('skew', 'pd-0', [1, 10], { offsetUs: 20 * SECOND_US }),
  fault('kill', 'pd-0', [12, 30]),
];

const PARTITIONED = [fault('partition', 'pd-0', [2, 20], { direction: 'both' })];

export const PD_RECIPES: readonly MutantRecipe[] = [
  recipe('tso.windowNotPersisted', hot(11, FEW), { faults: CLOCK_JUMP_WHILE_SAVING }),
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
  recipe('pd.leaseTooLong', hot(25, FEW), { faults: PARTITIONED }),
  recipe('pd.leaseWithoutQuorum', hot(25, FEW), { faults: PARTITIONED }),
];
