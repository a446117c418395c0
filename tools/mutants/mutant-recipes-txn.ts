import { SECOND_US } from '../../base/time-units.ts';
import { fault, faults, hot, type MutantRecipe, recipesOf, spread } from './mutant-recipe.ts';

/** Recipes for transaction defects, most of which only need conflicting postings. */
const recipe = recipesOf('transactions');

const TENTH_S = SECOND_US / 10;

/** Constant leader transfers. */
const SHUFFLED = fault('scheduler', 'pd', [0.5, 5.5], { scheduler: 'shuffle-leader-scheduler' });

/**
 * One TiDB node has high latency, so its commits are in flight while the other node's verifications
 * read at timestamps that those commits must stay above.
 */
const HIGH_LATENCY = [
  fault('delay', 'tidb-0', [0.5, 4.9], { latencyUs: 40_000, jitterUs: 40_000, correlation: 0 }),
];

const MERGED = fault('scheduler', 'pd', [0.1, 4], { scheduler: 'random-merge-scheduler' });

/** The table is first merged into one region, which makes one-phase commit possible. */
const HIGH_LATENCY_IN_ONE_REGION = [
  MERGED,
  fault('delay', 'tidb-0', [4, 8.5], { latencyUs: 40_000, jitterUs: 40_000, correlation: 0 }),
];

/** The leader's in-memory locks are lost without their transactions noticing. */
const LOCKS_LOST = [fault('kill', 'tikv-1', [2, 8])];

/**
 * A TiDB node is paused mid-commit, which stops its lock heartbeats, and a store dies with some
 * prewrite responses. Other transactions resolve the locks; then the node resumes.
 */
const PAUSED_MID_COMMIT = [
  ...faults('delay', ['tikv-0', 'tikv-1', 'tikv-2'], [1, 2.05], {
    latencyUs: 100_000,
    jitterUs: 100_000,
    correlation: 0,
  }),
  fault('kill', 'tikv-1', [2, 20]),
  fault('pause', 'tidb-0', [2, 27]),
];

/** Stores execute every request, but 30% of their responses are lost. */
const RESPONSES_LOST = faults('reset', ['tikv-0', 'tikv-1', 'tikv-2'], [0.5, 3], {
  percent: 30,
  correlation: 0,
});

/** A restarted store leads no region, and lags by more than the staleness of the stale reads. */
const LAGGING = [
  fault('kill', 'tikv-2', [0.5, 22]),
  fault('slow_disk', 'tikv-2', [26, 60], { factor: 30_000 }),
];

export const TXN_RECIPES: readonly MutantRecipe[] = [
  recipe('txn.lockRecordDropped', hot(4)),
  recipe('txn.staleRouteRetried', hot(4), { faults: [MERGED], seeds: ['2', '1', '3'] }),
  recipe('txn.conflictCheckIgnoresLockType', hot(4)),
  // Two concurrent first postings leave the balance correct; only their entries show the defect.
  recipe('txn.staleForUpdateTs', hot(0.02, { accounts: 1000 })),
  recipe('txn.memLockInvisible', hot(4, { intervalUs: TENTH_S / 2 })),
  recipe('txn.maxTsIgnoresReads', hot(5, { accounts: 200, concurrency: 15, intervalUs: 5000 }), {
    faults: HIGH_LATENCY,
  }),
  recipe('txn.onePcMaxTs', hot(9, { accounts: 100, concurrency: 8, intervalUs: 5000 }), {
    faults: HIGH_LATENCY_IN_ONE_REGION,
  }),
  recipe(
    'txn.retriedPrewriteSkipsCheck',
    spread(30, { concurrency: 21, intervalUs: 3 * SECOND_US }),
    { faults: PAUSED_MID_COMMIT },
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
    { case: 'register', faults: RESPONSES_LOST },
  ),
  recipe(
    'txn.ttlManagerStops',
    hot(300, { accounts: 10, concurrency: 4, thinkUs: 60 * SECOND_US }),
    { case: 'bank2' },
  ),
  recipe(
    'read.followerTellsNobody',
    hot(5, { accounts: 200, concurrency: 15, intervalUs: 5000, verifyFrom: 'follower' }),
    { faults: HIGH_LATENCY },
  ),
  recipe(
    'read.safeTsBeforeApplied',
    spread(60, { concurrency: 4, verifyFrom: 'stale', intervalUs: SECOND_US / 5 }),
    { faults: LAGGING, seeds: ['4', '5', '1'] },
  ),
  recipe(
    'gc.ignoresRunningTransactions',
    hot(6, { concurrency: 4, gcLifeTimeUs: SECOND_US, thinkUs: 5 * SECOND_US }),
  ),
];
