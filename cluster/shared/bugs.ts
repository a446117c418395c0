/**
 * Seeded defects. Each is off by default and breaks one rule in one place, marked by
 * `bugs.has('name')`. A run with a seeded defect must end invalid: that is how the checkers
 * themselves are tested.
 */

import { RAFT_BUGS, type RaftBug } from '../raft/index.ts';

const OWN_BUGS = {
  'txn.lockRecordDropped': 'a lock-only key leaves no Lock record at commit',
  'txn.conflictCheckIgnoresLockType': 'the pessimistic conflict check skips Lock records',
  'txn.staleForUpdateTs': 'a retried statement keeps its old for_update_ts and forces its locks',
  'txn.amendAlways': 'a lost pessimistic lock is amended without checking the key for newer writes',
  'txn.autoIdReuse': 'a TiDB node allocates hidden row ids without reserving them',
  'txn.commitsAtStart': 'one-phase commit uses start_ts as commit_ts',
  'txn.commitsAhead': 'one-phase commit uses a timestamp up to 200 ms in the future',
  'txn.keysReadApart': 'every other statement reads each of its keys at a new timestamp',
  'txn.blindAutoRetry': 'after a write conflict, a new transaction retries the same writes',
  'txn.isolationForgotten': 'each statement of a transaction reads at its own timestamp',
  'txn.lockedReadIsOld': 'a locking read returns the row as of start_ts',
  'txn.pointGetSkipsLock': 'a point get with FOR UPDATE locks nothing',
  'txn.asyncCommittedButRolledBack':
    'an async commit still calculates a commit_ts after its locks have expired',
  'txn.asyncFallbackNotIdempotent':
    'a retried prewrite ignores that its lock fell back to two-phase commit',
  'txn.asyncNotLinearizable': 'an async commit starts without a fresh timestamp from PD',
  'txn.commitIgnoresMinCommitTs':
    'a transaction commits below the min_commit_ts that a reader pushed',
  'txn.commitReportedConflict': 'a prewrite retried after the commit returns a write conflict',
  'txn.inMemLockLostOnTransfer': 'in-memory locks are lost on a leader transfer or a merge',
  'txn.lazyCheckInconsistent': 'a row inserted and deleted again is not checked for absence',
  'txn.maxTsIgnoresReads': 'reads do not advance max_ts',
  'txn.maxTsNotSynced': 'a new leader calculates commit timestamps before it has synced max_ts',
  'txn.memLockInvisible': 'scans ignore the in-memory locks of prewrites in progress',
  'txn.onePcMaxTs': 'one-phase commit calculates its timestamp without max_ts',
  'txn.overlappedRollbackLost': 'a commit record drops the rollback that it overlaps',
  'txn.primarySwitched': 'any lock of a transaction is accepted as its primary',
  'txn.resolvedCachePessimistic':
    'a released pessimistic lock is cached as a rolled-back transaction',
  'txn.retriedPrewriteSkipsCheck':
    'a retried prewrite skips the conflict check, like a first attempt',
  'txn.rollbackCollapsed': 'protected rollbacks are collapsed like others',
  'txn.secondaryCheckLeavesNoRollback': 'a missing key of an async commit gets no rollback record',
  'txn.staleForceLockCommitted': 'a stale pessimistic lock is committed as a Lock record',
  'raft.followerSkipsWrite': 'a follower skips one in fifty of the writes that it should apply',
  'raft.followerSkipsLock': 'a follower skips one in 47 of the writes that only add locks',
  'raft.applySkipsEpochCheck':
    'a write is applied although its region has since been split or merged',
  'raft.leaseSurvivesTransfer': 'a leader serves lease reads during a leader transfer',
  'raft.leaseWallClock': 'the leader lease is measured on the wall clock, which can go back',
  'raft.confNotSaved': 'a membership change reaches Raft in memory, but not its state on disk',
  'raft.snapshotOmitsLocks': 'a peer installs the records of a snapshot without its locks',
  'raft.snapshotKeepsRange':
    'a peer keeps its old key range when a snapshot skips a split or merge',
  'raft.snapshotNeverSent': 'a leader never sends the snapshot that a follower needs',
  'txn.heartbeatOutlivesTxn': 'the TTL manager keeps a transaction after it has ended',
  'txn.missingPrimaryKept': 'a primary key that was never prewritten is never rolled back',
  'txn.rollbackLeavesNoRecord': 'only a protected rollback writes its record',
  'tso.stallsAfterSave': 'the oracle stops following the clock after it has saved a window',
  'pd.operatorCountLeaks': 'an operator that has ended still counts towards its limit',
  'pd.leadersNotBalanced': 'the scheduler that balances leaders creates no operator',
  'pd.peersNotBalanced': 'the scheduler that balances regions creates no operator',
  'pd.orphanLearnerStays': 'the learner of a cancelled operator is never removed',
  'pd.finishedOperatorStays': 'an operator that has finished is not removed',
  'pd.deposedLeaderSchedules': 'a PD member keeps scheduling after it has lost the leadership',
  'gc.dropsNewerVersions': 'GC also drops versions that are hidden only above the safe point',
  'split.keepsItsKeys': 'a region keeps its old key range after a split',
  'merge.stalePeerStays':
    'a peer that learns that its region was merged without it is not destroyed (tikv#15919)',
  'merge.commitWithoutCatchUp': 'a merge is committed before a lagging source peer has caught up',
  'txn.staleRouteRetried':
    'a request to a store that has lost its region is sent there again at once',
  'txn.ttlManagerStops': 'the TTL of a primary lock is extended only once',
  'split.losesConfVer': 'a split loses the latest membership change of the region',
  'tso.windowNotPersisted': 'PD issues timestamps from a window that it has not persisted yet',
  'tso.lowResolution': 'a transaction reads at a timestamp from shortly before it began',
  'tso.noResyncOnReelection': 'a new PD leader uses its cached window instead of the persisted one',
  'tso.physicalFollowsClockBack': 'the physical part of timestamps goes back with the clock',
  'tso.twoLeaders': 'a PD leader issues timestamps after its lease has expired',
  'tso.unavailableAfterLeaderChange': 'a TiDB node never discovers the new PD leader',
  'clock.ttlFromLocalClock': 'the TTL of a lock is calculated from the wall clock of the TiDB node',
  'pd.leaseTooLong': 'a PD leader assumes a lease five times as long as etcd granted',
  'pd.leaseWithoutQuorum': 'a PD leader renews its lease without a quorum',
  'pd.mergeOpHalfCancelled': 'one operator of a merge is cancelled, and the other continues',
  'pd.mergeLimitIgnored': 'merges of the random scheduler do not count towards the merge limit',
  'pd.operatorOnStaleRegion':
    'an operator runs although its region has changed since it was created',
  'pd.followerRoutes': 'a PD member that is not the leader returns routes',
  'pd.scanOmitsRegion': 'a scan of regions omits its last one',
  'pd.idsReadBeforeSave': 'PD allocates the ids that were free before its etcd transaction',
  'pd.renewalNotRecorded': 'etcd confirms the renewal of the leader lease, but does not extend it',
  'pd.mergeWithoutMove': 'a merge begins although its regions are on different stores',
  'tso.lateCallerJoinsBatch': 'a caller shares a timestamp request that is already in flight',
  'txn.ackBeforeApply': 'a store acknowledges a command as soon as it is proposed',
  'txn.waitersNotWoken': 'the release of a lock wakes none of the requests that wait for it',
  'txn.lockNotRetried': 'a lock request that gets a region error counts as granted',
  'txn.lockWaitEndsEarly': 'a lock wait times out after its first second',
  'txn.sharedBackoffBudget': 'parallel requests to several regions spend one backoff budget',
  'txn.deadStoreRetried': 'a request is sent to the same store again after an RPC error',
  'txn.slowAfterStoreReturns':
    'once a store has been unreachable and is back, every response is delayed',
  'txn.slowWhileStoreIsDown':
    'while any store is unreachable, the responses of the others are delayed',
  'txn.lockOnlyKeysNotSent': 'a commit omits the keys that it has locked but not changed',
  'read.epochIgnored': 'a leader serves reads that name an old epoch',
  'read.scanDropsRow': 'the response to a scan omits its last row',
  'read.retrySkipsRegions': 'after a split, a scan continues only in the first of the new regions',
  'gc.ignoresRunningTransactions': 'the safe point does not wait for running transactions',
  'gc.ignoresLifetime':
    'the safe point waits for running transactions, but not for the GC lifetime',
  'txn.ttlIgnoresAge': 'the TTL of a pessimistic lock does not include the age of its transaction',
  'txn.minCommitTsPushedAhead': 'a reader pushes min_commit_ts 100 ms beyond its own timestamp',
  'tso.windowTooLong': 'PD saves a window that ends a minute later than the one it uses',
  'gc.resolveNotRetried': 'GC leaves a lock whose region has changed since it was scanned',
  'gc.skipsMergedRange':
    'GC continues at the present end of a region, not at the one that it scanned (tidb#22245)',
  'gc.leavesLocks': 'GC runs before old locks are resolved',
  'read.followerTellsNobody': 'a follower read does not advance the max_ts of the leader',
  'read.resolvedTsIgnoresLocks': 'a leader advances resolved_ts past an existing lock',
  'read.safeTsBeforeApplied':
    'a replica advances safe_ts before it has applied the matching entries',
  'client.undeterminedAsFail': 'an undetermined commit is reported as a definite failure',
  'client.undeterminedAsSuccess': 'an undetermined commit is reported as a success',
  'client.unknownAsFail': 'a client treats a lost connection as a definite failure',
  'client.driverReplaysCommit': 'a driver replays a transaction if its COMMIT gets no response',
  'client.failAfterDurable': 'a commit that took longer than a second is reported as a failure',
  'mem.rateLimitMasksQuota':
    'the rate limit keeps absorbing quota breaches when only one token is left',
  'mem.rateLimit.suspendAll':
    'the rate limit suspends all workers although no response is buffered',
  'mem.rateLimit.tokenNotReturned':
    'a reader that was rate-limited once never returns a token again',
  'mem.fallbackCycle': 'the rate limit of a closed reader still acts as if it could destroy tokens',
  'mem.goroutineStuckInSend': 'a worker blocks forever sending a response to a closed reader',
  'mem.cancelNotPropagated': 'the workers and the sender of a closed reader keep running',
  'mem.cancelLoggedAsPanic':
    'a cancelled worker panics with a plain string, which looks like a crash',
  'mem.cancelUntyped': 'recovering from a cancellation loses the type of its error',
  'mem.cancelEndsTransaction': 'cancelling a statement also aborts its transaction',
  'mem.cancelHangs': 'a cancelled statement never ends, and KILL does not end it',
  'mem.quotaDropsConnection': 'cancelling a statement also closes its connection',
  'mem.trackerLeak': 'a closed reader does not release the bytes of its unread responses',
  'mem.hashAggSpill.wrongResult': 'a spilled partial result of a group is not read back',
  'mem.aggPartitionLost': 'the last spilled partition of an aggregation is not merged',
  'mem.aggKeepsMemory': 'an aggregation that is closed early does not release its tracked memory',
  'mem.mapGrowthNotCharged': 'partial workers do not track the growth of their maps',
  'mem.spillModeNeverEnds': 'an aggregation stays in spill mode while it reads back spilled rows',
  'mem.spillFileLeak': 'an aggregation does not delete its spill file',
  'mem.spill.rowContainerRace': 'rows that arrive while a join is about to spill are lost',
  'mem.sortPartitionLost': 'a sort that has spilled loses the rows that are still in memory',
  'mem.tmpFileKept': 'a list on disk releases its tracked bytes, but does not delete its file',
  'mem.cancelTooLate': 'a statement is cancelled only at three times its quota',
  'mem.cancelTooEarly': 'a statement is cancelled at its soft limit',
  'mem.writeOvershoots': "a transaction's write buffer grows past the quota without any action",
  'mem.spillsAgain': 'the spill action is triggered repeatedly for rows that are already spilled',
  'mem.tmpQuotaIgnored': 'spilled bytes are not checked against tmp-storage-quota',
  'mem.sortReleasesEarly': 'a sort releases its memory before it has returned its rows',
  'mem.trackerDetached': 'the tracker of a row container is not attached to that of its operator',
  'mem.emptiedNeverSpills':
    'a row container that was spilled and emptied does not spill again (tidb#18523)',
  'mem.hintIgnoredByWrites': 'the hint MEMORY_QUOTA has no effect on a write (tidb#16929)',
  'mem.sessionUnwatched': "a session does not notice its tracker's growth, and so no kill signal",
  'mem.spillActionLost': 'a row container does not register its spill action',
  'mem.spillRequestIgnored': 'a sort does not spill before it has read all its input',
  'mem.killSignalKept': "the kill signal of a cancelled statement stays set for the session's next",
  'mem.globalKill.wrongVictim':
    'the server memory limit kills the session that was largest first, even if it has shrunk',
  'mem.globalKill.ineffective': 'the session that the server memory limit kills keeps growing',
  'mem.logCancels': 'with the OOM action LOG, a statement is cancelled after it was logged',
  'mem.mergeJoinSpillLost': 'a merge join does not read back the last chunk of a spilled group',
  'mem.gcTrigger.missed': 'the GC trigger compares the heap with the whole memory limit',
  'mem.gcTrigger.tooOften': 'the GC trigger does not wait a minute after a collection',
  'mem.alarm.missed': 'the memory alarm is never raised a second time',
  'mem.alarm.repeats': 'the memory alarm is raised at every check above its threshold',
  'mem.alarm.recordIncomplete': 'the record of a memory alarm lacks the running statements',
  'mem.usage.killNotCounted': 'MEMORY_USAGE counts at most one killed session',
  'mem.usage.wrongHistory':
    "MEMORY_USAGE_OPS_HISTORY has the victim's memory instead of the node's",
  'sql.scanSkipsLock': 'SELECT … FOR UPDATE locks no rows once its transaction has a lock',
  'sql.uniqueKeyNotLocked': 'a statement locks the rows that it writes, but not their unique keys',
  'sql.unchangedRowNotLocked': 'an UPDATE does not lock a row that already has its new values',
  'sql.absentKeyNotLocked': 'a point get with FOR UPDATE locks only the keys that exist',
  'sql.backfillMissesWrites': 'a write commits without its entry in an index that is being added',
  'txn.primaryNeverWritten':
    'the primary key is one that the transaction inserted and deleted again (tidb#18244)',
  'sql.indexEntryLeft': 'an UPDATE does not delete the old index entry',
  'sql.ownWritesUnseen': 'a point get does not see the writes of its own transaction',
  'sql.insertLost': 'one in twenty two-row INSERTs succeeds without writing anything',
  'sql.replaceRefusesDuplicate': 'REPLACE of an existing row fails with a duplicate entry',
  'sql.replacedRowNotCounted': 'REPLACE does not count the row that it deletes as affected',
  'sql.uniqueBackfillFails': 'ALTER TABLE … ADD UNIQUE INDEX fails with an internal error',
  'sql.droppedIndexStays': 'ALTER TABLE … DROP INDEX succeeds without dropping the index',
  'sql.lastRowLost': 'an INSERT of a hundred rows omits the last one',
  'sql.operandCutOff': 'the second operand of + and - loses all but its lowest six bits',
  'sql.staleSchemaWrite': 'a TiDB node inserts rows without entries for the newest index',
  'sql.limitBeforeOrder': 'LIMIT is applied before ORDER BY',
} as const;

/** Name of a seeded defect; those of Raft itself are listed in `raft/bugs.ts`. */
export type BugName = keyof typeof OWN_BUGS | `raft.${RaftBug}`;

/** Every seeded defect, with its description. */
export const BUGS: Readonly<Record<BugName, string>> = { ...OWN_BUGS, ...raftBugs() };

function raftBugs(): Record<`raft.${RaftBug}`, string> {
  const named = Object.entries(RAFT_BUGS).map(([name, text]) => [`raft.${name}`, text]);
  return Object.fromEntries(named) as Record<`raft.${RaftBug}`, string>;
}

/** The seeded defects enabled in one run. */
export type Bugs = Pick<ReadonlySet<BugName>, 'has'>;

/** Cheaper than an empty set, which would be searched several times per event. */
export const NO_BUGS = { has: (): boolean => false };

/** A seeded defect that begins at a virtual time. */
export interface TimedBug {
  readonly name: BugName;
  readonly fromUs: number;
}

/** These seeded defects; a plain name is on from the start. Throws for one that does not exist. */
export function bugsNamed(given: readonly (string | TimedBug)[], nowUs = (): number => 0): Bugs {
  if (given.length === 0) return NO_BUGS;
  const startsUs = new Map<string, number>();
  for (const each of given) {
    const { name, fromUs } = typeof each === 'string' ? { name: each, fromUs: 0 } : each;
    if (!Object.hasOwn(BUGS, name)) throw new Error(`there is no seeded defect "${name}"`);
    startsUs.set(name, Math.min(fromUs, startsUs.get(name) ?? fromUs));
  }
  return { has: (name) => nowUs() >= (startsUs.get(name) ?? Number.POSITIVE_INFINITY) };
}
