import type { BugName } from '../../cluster/shared/bugs.ts';
import type { MutantRecipe } from './mutant-recipe.ts';
import { CLIENT_RECIPES } from './mutant-recipes-client.ts';
import { ISOLATION_RECIPES } from './mutant-recipes-isolation.ts';
import { MEMORY_RECIPES } from './mutant-recipes-memory.ts';
import { PD_RECIPES } from './mutant-recipes-pd.ts';
import { RAFT_RECIPES } from './mutant-recipes-raft.ts';
import { STATE_RECIPES } from './mutant-recipes-state.ts';
import { TXN_RECIPES } from './mutant-recipes-txn.ts';

/** Every recipe, in the order in which they are run and listed. */
export const MUTANT_RECIPES: readonly MutantRecipe[] = [
  ...TXN_RECIPES,
  ...RAFT_RECIPES,
  ...PD_RECIPES,
  ...STATE_RECIPES,
  ...CLIENT_RECIPES,
  ...ISOLATION_RECIPES,
  ...MEMORY_RECIPES,
];

const OF_RAFT = 'the property and golden tests of `cluster/raft`';
const OF_MVCC = 'the property and golden tests of `cluster/mvcc`';
const OF_CLIENT = '`cluster/tidb/txn/defects.test.ts`';
const OF_STALE_READ = '`cluster/tidb/txn/stale-read.test.ts`';
const OF_STORE = 'the golden tests of `cluster/tikv`';
const OF_PD = 'the golden tests of `cluster/pd`';
const OF_COPR = '`cluster/tidb/copr/defects.test.ts`';
const OF_RESPONSES = '`cluster/checks/responses/defects.test.ts`';
const OF_CAUSES = '`checker/causes/causes.test.ts`';
const OF_RECOVERY = '`checker/recovery/recovery.test.ts`';
const OF_HEALING = '`checker/healing/judge.system.test.ts`';
const OF_SOAK = '`runner/soak/execution/defects.system.test.ts`';
const OF_GC = '`cluster/tidb/txn/gc-worker.test.ts`';

/** Defects without a recipe, and the tests that detect each. A soak finds some of them. */
export const WITHOUT_RECIPE: Readonly<Partial<Record<BugName, string>>> = {
  'merge.commitWithoutCatchUp': OF_STORE,
  'txn.asyncCommittedButRolledBack': OF_CLIENT,
  'txn.asyncFallbackNotIdempotent': OF_MVCC,
  'txn.asyncNotLinearizable': OF_CLIENT,
  'txn.commitIgnoresMinCommitTs': OF_MVCC,
  'txn.overlappedRollbackLost': OF_MVCC,
  'txn.primarySwitched': OF_MVCC,
  'txn.resolvedCachePessimistic': OF_CLIENT,
  'txn.rollbackCollapsed': OF_MVCC,
  'txn.secondaryCheckLeavesNoRollback': OF_MVCC,
  'txn.staleForceLockCommitted': OF_MVCC,
  'gc.leavesLocks': OF_GC,
  'gc.skipsMergedRange': OF_SOAK,
  'txn.sharedBackoffBudget': OF_SOAK,
  'txn.primaryNeverWritten': OF_SOAK,
  'merge.stalePeerStays': OF_SOAK,
  'mem.sessionUnwatched': OF_SOAK,
  'mem.emptiedNeverSpills': OF_SOAK,
  'mem.hintIgnoredByWrites': OF_SOAK,
  'sql.backfillMissesWrites': '`cases/shared/schema-changes/schema-changes.system.test.ts`',
  'sql.droppedIndexStays': '`cases/shared/schema-changes/schema-changes.system.test.ts`',
  'sql.replaceRefusesDuplicate': '`checker/statements/spoiled.system.test.ts`',
  'sql.replacedRowNotCounted': '`checker/statements/spoiled.system.test.ts`',
  'sql.unchangedRowNotLocked': '`cluster/checks/locks/lock-audit.test.ts`',
  'mem.cancelHangs': '`extensions/quota/simulated-sweep.system.test.ts`',
  'mem.goroutineStuckInSend': OF_COPR,
  'mem.rateLimit.suspendAll': OF_COPR,
  'mem.rateLimit.tokenNotReturned': OF_COPR,
  'read.resolvedTsIgnoresLocks': OF_STALE_READ,
  'pd.leadersNotBalanced': OF_HEALING,
  'pd.peersNotBalanced': OF_HEALING,
  'pd.orphanLearnerStays': OF_HEALING,
  'pd.finishedOperatorStays': OF_HEALING,
  'sql.uniqueBackfillFails': '`cases/shared/schema-changes/schema-changes.system.test.ts`',
  'pd.mergeLimitIgnored': OF_PD,
  'pd.mergeOpHalfCancelled': OF_PD,
  'pd.operatorOnStaleRegion': OF_PD,
  'pd.followerRoutes': OF_RESPONSES,
  'pd.scanOmitsRegion': OF_RESPONSES,
  'pd.idsReadBeforeSave': OF_RESPONSES,
  'pd.renewalNotRecorded': OF_RESPONSES,
  'pd.mergeWithoutMove': OF_RESPONSES,
  'tso.lateCallerJoinsBatch': OF_RESPONSES,
  'txn.ackBeforeApply': OF_RESPONSES,
  'txn.waitersNotWoken': OF_RESPONSES,
  'txn.lockWaitEndsEarly': OF_CAUSES,
  'txn.deadStoreRetried': OF_CAUSES,
  'txn.slowAfterStoreReturns': OF_RECOVERY,
  'txn.slowWhileStoreIsDown': OF_RECOVERY,
  'txn.lockNotRetried': OF_RESPONSES,
  'txn.lockOnlyKeysNotSent': OF_RESPONSES,
  'read.epochIgnored': OF_RESPONSES,
  'read.scanDropsRow': OF_RESPONSES,
  'read.retrySkipsRegions': OF_RESPONSES,
  'raft.commit-old-term-by-count': OF_RAFT,
  'raft.conf-change-while-pending': OF_RAFT,
  'raft.late-good-night': OF_RAFT,
  'raft.stale-snapshot-rolls-back': OF_RAFT,
  'raft.uninitialised-peer-forgets-vote': OF_RAFT,
  'raft.vote-ignores-lease': OF_RAFT,
};

/** Checks that cannot be the only one to detect a defect of a simulated run, and why. */
export const NEVER_ALONE: Readonly<Record<string, string>> = {
  'raft.one-leader': 'a second leader needs a double vote, which `raft.vote` detects first',
  'truth.replicas': 'it is the equivalent of `truth.rows` for cases other than the ledger',
  'ledger.verification-rate':
    'its worst verdict is *unknown*, because a slow database can still be correct',
  'ledger.verification-completes': 'it judges the size of a table, which is no defect of TiDB',
  'ledger.final-total':
    'if every chain is intact and the two entries of every transfer cancel out, the total is 0',
  'ledger.posting-pairs':
    'half a transfer also changes the total, and a wrong one differs from its request',
  'ledger.no-phantom':
    '`truth.outcomes` detects the same defects, but is not available on a real database',
  'history.timestamps': 'the invariants detect the same defects, but not on a real database',
  'truth.order': '`cluster/inspect/commit-order.test.ts` gives it commits that are out of order',
  ...sameReason(
    'generated-sql',
    ['contents', 'results', 'plans', 'partitions', 'quota', 'conflicts'],
    '`cases/generated-sql/generated-sql.system.test.ts` seeds a defect for it',
  ),
  ...sameReason(
    'app',
    [
      'no-crash',
      'answers',
      'recovers',
      'no-leaked-connection',
      'no-open-transaction',
      'no-nested-begin',
      'check',
    ],
    '`extensions/applications/workload/checks.test.ts` seeds a bug in an application for it',
  ),
  ...sameReason(
    'app',
    ['sql', 'repeatable'],
    'its worst verdict is *unknown*, because the application is not at fault',
  ),
};

function sameReason(group: string, checks: readonly string[], reason: string) {
  return Object.fromEntries(checks.map((check) => [`${group}.${check}`, reason]));
}
