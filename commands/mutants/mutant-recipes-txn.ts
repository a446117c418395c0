import { SECOND_US } from '../../runner/settings/duration.ts';
import { fault, faults, hot, type MutantRecipe, recipesOf, spread } from './mutant-recipe.ts';

/** Recipes of defects of transactions, most of which show as soon as postings meet. */
const recipe = recipesOf('transactions');

const TENTH_S = SECOND_US / 10;

/** Leaders change all the time. */
const SHUFFLED = fault('scheduler', 'pd', [0.5, 5.5], { scheduler: 'shuffle-leader-scheduler' });

/**
 * One TiDB node is far from the stores: its commits are long on their way, while the verifications
 * of the other read at timestamps that these must not fall below.
 */
const FAR_AWAY = [
  fault('delay', 'tidb-0', [0.5, 4.9], { latencyUs: 40_000, jitterUs: 40_000, correlation: 0 }),
];

/** First the table becomes one region, so that one-phase commit is possible. */
const FAR_AWAY_IN_ONE_REGION = [
  fault('scheduler', 'pd', [0.1, 4], { scheduler: 'random-merge-scheduler' }),
  fault('delay', 'tidb-0', [4, 8.5], { latencyUs: 40_000, jitterUs: 40_000, correlation: 0 }),
];

/** The locks that the leader kept in memory are lost; their transactions do not know. */
const LOCKS_LOST = [fault('kill', 'tikv-1', [2, 8])];

/**
 * A TiDB node stops amid its commits, and with it the heartbeats of their locks; answers to some
 * prewrites are lost with a store. Others resolve the locks that they find, then the node goes on.
 */
const FROZEN = [
  ...faults('delay', ['tikv-0', 'tikv-1', 'tikv-2'], [1, 2.05], {
    latencyUs: 100_000,
    jitterUs: 100_000,
    correlation: 0,
  }),
  fault('kill', 'tikv-1', [2, 20]),
  fault('pause', 'tidb-0', [2, 27]),
];

/** Stores do what they are asked to, and a third of their answers is lost. */
const ANSWERS_LOST = faults('reset', ['tikv-0', 'tikv-1', 'tikv-2'], [0.5, 3], {
  percent: 30,
  correlation: 0,
});

/** A store that leads nothing, since it was away, takes longer to write than readings look back. */
const LAGGING = [
  fault('kill', 'tikv-2', [0.5, 22]),
  fault('slow_disk', 'tikv-2', [26, 60], { factor: 30_000 }),
];

export const TXN_RECIPES: readonly MutantRecipe[] = [
  recipe('txn.lockRecordDropped', hot(4)),
  recipe('txn.conflictCheckIgnoresLockType', hot(4)),
  // Two first postings to an account leave its balance right: only their entries tell.
  recipe('txn.staleForUpdateTs', hot(0.02, { accounts: 1000 })),
  recipe('txn.memLockInvisible', hot(4, { intervalUs: TENTH_S / 2 })),
  recipe('txn.maxTsIgnoresReads', hot(5, { accounts: 200, concurrency: 15, intervalUs: 5000 }), {
    faults: FAR_AWAY,
  }),
  recipe('txn.onePcMaxTs', hot(9, { accounts: 100, concurrency: 8, intervalUs: 5000 }), {
    faults: FAR_AWAY_IN_ONE_REGION,
  }),
  recipe(
    'txn.retriedPrewriteSkipsCheck',
    spread(30, { concurrency: 21, intervalUs: 3 * SECOND_US }),
    { faults: FROZEN },
  ),
  recipe('txn.amendAlways', hot(25, { accounts: 6, concurrency: 12 }), { faults: LOCKS_LOST }),
  recipe('txn.inMemLockLostOnTransfer', hot(6, { accounts: 10, concurrency: 12 }), {
    faults: [SHUFFLED],
  }),
  recipe('txn.maxTsNotSynced', hot(3, { accounts: 10, concurrency: 12 }), {
    faults: [fault('scheduler', 'pd', [0.3, 2.9], { scheduler: 'shuffle-leader-scheduler' })],
  }),
  recipe(
    'txn.commitReportedConflict',
    { preset: 'hot', nemeses: [], concurrency: 5, runTimeUs: 3 * SECOND_US },
    { case: 'register', faults: ANSWERS_LOST },
  ),
  recipe(
    'txn.ttlManagerStops',
    hot(300, { accounts: 10, concurrency: 4, thinkUs: 60 * SECOND_US }),
    { case: 'bank2' },
  ),
  recipe(
    'read.followerTellsNobody',
    hot(5, { accounts: 200, concurrency: 15, intervalUs: 5000, verifyFrom: 'follower' }),
    { faults: FAR_AWAY },
  ),
  recipe(
    'read.safeTsBeforeApplied',
    spread(60, { concurrency: 4, verifyFrom: 'stale', intervalUs: SECOND_US / 5 }),
    { faults: LAGGING, seeds: ['4', '5', '1'] },
  ),
];
