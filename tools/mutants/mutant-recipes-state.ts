import { SECOND_US } from '../../base/time-units.ts';
import { fault, hot, type MutantRecipe, recipesOf, unpaced } from './mutant-recipe.ts';

/**
 * Recipes for defects that only leave a wrong state. No client is harmed in these runs: an audit or
 * a postcondition objects to the state itself.
 */
const ofRegions = recipesOf('raft and regions');
const ofTransactions = recipesOf('transactions');
const ofSql = recipesOf('client and sql');
const ofPd = recipesOf('pd and time');

const QUIET = hot(2, { accounts: 10, concurrency: 2, transfersPerSecond: 10 });

/** A single client, which no missing lock can harm. */
const ALONE = { ...QUIET, concurrency: 1, primaryKey: 'nonclustered' } as const;
const ALONE_IN_CASE = unpaced(0.2, { concurrency: 1 });

/** A region moves to the fourth store. */
const SPARE_STORE = { ...QUIET, tikv: 4 };
const MOVES = [0, 1, 2].map((region) =>
  fault('region_operation', 'pd', [1.1 + region / 10, 1.15 + region / 10], {
    operation: 'move-region',
    pick: 0,
    region,
  }),
);

function splitAfter(event: string, nth: number) {
  const split = fault('region_operation', 'there', [0, 0.2], { operation: 'split' });
  return { ...split, after: { event, nth } };
}

/** Commits leave locks, whose regions are split after GC has scanned them. */
const SPLITS_IN_GC = [
  fault('point', 'txn.skip-secondaries', [0, 1], { percent: 100 }),
  fault('point', 'txn.slow-gc', [0, 6], { percent: 100, delayUs: SECOND_US / 5 }),
  ...[1, 2, 3].map((nth) => splitAfter('gc.resolves-lock', nth)),
];

/** A store misses splits, and the log that has them is truncated before it returns. */
const SPLITS_MISSED = [
  fault('kill', 'tikv-2', [0, 25]),
  fault('point', 'raft.early-compaction', [0, 25], { percent: 100 }),
  ...[5, 10, 15].map((nth) => splitAfter('prewrite', nth)),
];

export const STATE_RECIPES: readonly MutantRecipe[] = [
  ofTransactions(
    'gc.resolveNotRetried',
    { ...QUIET, runTimeUs: 6 * SECOND_US, gcLifeTimeUs: SECOND_US, asyncCommit: 'off' },
    { faults: SPLITS_IN_GC },
  ),
  ofRegions(
    'raft.snapshotKeepsRange',
    { ...QUIET, runTimeUs: 30 * SECOND_US, transfersPerSecond: 3 },
    { faults: SPLITS_MISSED },
  ),
  ofRegions('raft.confNotSaved', SPARE_STORE, { faults: MOVES }),
  ofRegions('raft.snapshotNeverSent', SPARE_STORE, { faults: MOVES }),
  ofRegions('raft.snapshotOmitsLocks', SPARE_STORE, { faults: MOVES }),
  ofRegions('raft.followerSkipsLock', { ...QUIET, transfersPerSecond: 50, onePhaseCommit: 'off' }),
  ofTransactions('txn.heartbeatOutlivesTxn', QUIET),
  ofTransactions('txn.missingPrimaryKept', QUIET),
  ofTransactions('txn.rollbackLeavesNoRecord', QUIET),
  ofTransactions('gc.dropsNewerVersions', {
    ...QUIET,
    runTimeUs: 6 * SECOND_US,
    gcLifeTimeUs: 2 * SECOND_US,
  }),
  ofTransactions('gc.ignoresLifetime', { ...QUIET, gcLifeTimeUs: SECOND_US }),
  ofTransactions('txn.ttlIgnoresAge', QUIET),
  ofTransactions(
    'txn.minCommitTsPushedAhead',
    hot(1, { asyncCommit: 'off', onePhaseCommit: 'off', intervalUs: 5000 }),
  ),
  ofSql('sql.scanSkipsLock', ALONE),
  ofSql('sql.uniqueKeyNotLocked', ALONE),
  ofSql('sql.absentKeyNotLocked', ALONE_IN_CASE, { case: 'rw-register' }),
  ofPd('tso.windowTooLong', QUIET),
  ofPd('tso.stallsAfterSave', QUIET),
  ofPd('pd.operatorCountLeaks', SPARE_STORE, { faults: MOVES }),
  ofPd(
    'pd.deposedLeaderSchedules',
    { ...QUIET, runTimeUs: 10 * SECOND_US },
    {
      faults: [fault('pause', 'pd-0', [1, 9])],
    },
  ),
];
