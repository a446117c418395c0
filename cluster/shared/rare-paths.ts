/**
 * Rare paths of the code, as Antithesis's "sometimes" assertions. Each is marked by `reach`, which
 * only counts, so the trace does not change. A soak lists those that none of its seeds took: a
 * defect there could not have been found. A fault can wait for a path (`nemesis/sequences.ts`).
 * A mark belongs in the branch where a mistake would do harm, not before the test that leads there.
 */
import type { SimWorld } from '../sim/index.ts';
import type { Subject } from '../sim/points.ts';

const MARKED_PATHS = {
  'txn.backoff-exhausted': 'a request fails because its backoff budget is exhausted',
  'txn.undetermined-prewrite': 'an async commit or 1PC ends with an undetermined result',
  'txn.undetermined-commit': 'the commit of a primary key ends with an undetermined result',
  'txn.commit-ts-expired': 'a commit is retried with a newer commit_ts',
  'txn.commit-refused': 'a commit finds that its primary lock was rolled back',
  'txn.async-fallback': 'an async commit or 1PC falls back because a store declined',
  'txn.one-phase-fallback': '1PC is abandoned because the keys need several requests',
  'txn.resolve-committed': 'a lock of a committed transaction is resolved',
  'txn.resolve-rolled-back': 'a lock of an aborted transaction is resolved',
  'txn.resolve-pessimistic': 'a pessimistic lock of another transaction is released',
  'txn.recovery-commits': 'the recovery of an async commit commits it',
  'txn.recovery-rolls-back': 'the recovery of an async commit rolls it back',
  'txn.recovery-finds-fallback': 'the recovery of an async commit finds a two-phase lock',
  'txn.deadlock': 'a deadlock aborts a transaction',
  'txn.deadlock-retry': 'a statement is retried after a deadlock',
  'txn.heartbeat': 'a heartbeat extends the TTL of a primary lock',
  'txn.replica-fallback': 'a follower read or a stale read falls back to the leader',

  'mvcc.amend': 'a prewrite amends a lost pessimistic lock',
  'mvcc.lock-not-found': 'a prewrite fails because its pessimistic lock was lost',
  'mvcc.repeated-prewrite': 'a prewrite finds its own locks',
  'mvcc.prewrite-after-commit': 'a prewrite arrives after its transaction has committed',
  'mvcc.prewrite-after-rollback': 'a prewrite finds the rollback record of its transaction',
  'mvcc.lock-after-rollback': 'a lock request finds the rollback record of its transaction',
  'mvcc.repeated-commit': 'a commit finds its keys committed',
  'mvcc.already-exists': 'an insert finds that its key exists',
  'mvcc.min-commit-ts-pushed': 'a reader pushes the min_commit_ts of a lock',
  'mvcc.expired-primary': 'an expired primary lock is rolled back',
  'mvcc.missing-primary': 'a primary key without a lock gets a rollback record',
  'mvcc.primary-mismatch': 'a status check arrives at a former primary key',
  'mvcc.collapsed-rollback': 'a rollback record replaces the previous one',
  'mvcc.overlapped-rollback': 'a rollback and a commit share a timestamp',

  'gc.resolves-lock': 'GC resolves a prewritten lock below the safe point',
  'gc.commits-lock': 'GC resolves a lock of a committed transaction',
  'gc.drops-versions': 'GC drops old versions',
  'gc.drops-delete': 'GC drops a deleted row',

  'copr.task-rebuilt': 'a coprocessor task is rebuilt because its region has changed',
  'copr.task-split': 'the ranges of a rebuilt task lie in several regions',
  'copr.locked': 'a coprocessor task meets a lock',
  'copr.next-page': 'a coprocessor task continues after a full page',

  'sql.merge-runs': 'a Sort or TopN merges several spilled runs',
  'sql.spilled-rows-by-number': 'a hash join or a sort reads rows from its spill file by number',
  'sql.spilled-chunk': 'a merge join or a CTE reads a chunk from its spill file',
  'sql.restore-partitions': 'a parallel HashAgg merges its spilled partitions',
  'sql.aggregate-round': 'a single-threaded HashAgg reads its spilled rows in another round',
  'memory.spill-after-reset': 'a row container is reused after a spill',
  'memory.spill-interrupted': 'a row container is closed while it spills',

  'tikv.max-ts-not-synced': 'a new leader rejects a prewrite until it has synced max_ts',
  'tikv.proposal-overwritten': 'a proposal is replaced by an entry of another leader',
  'tikv.stale-epoch-at-apply': 'a committed write is rejected because its region has changed',
  'tikv.locks-proposed': 'in-memory locks are proposed before a leader transfer or a merge',
  'tikv.follower-waits': 'a follower read waits until its read index is applied',
  'tikv.stale-read': 'a follower serves a stale read',
  'tikv.merge': 'a merge is committed',
  'tikv.merge-rollback': 'a merge is rolled back',
  'tikv.merge-catch-up': 'a lagging source peer applies its last writes for the merge',
  'tikv.early-vote': 'a new peer handles a vote request that arrived before its split',
  'tikv.split-finds-peer': 'a split finds that the new peer has already voted or got a snapshot',
  'tikv.stale-peer': 'a peer destroys itself after learning that it was removed or merged',
  'tikv.merged-peer-waits': 'a merged peer keeps its data, because the local target lags',
  'tikv.changes-behind': 'a peer resumes applying several changes of its region behind',
  'tikv.tombstone': 'a message arrives for a destroyed peer',

  'raft.append-rejected': 'a follower rejects an append',
  'raft.vote-rejected': 'a peer rejects a vote',
  'raft.log-conflict': 'a peer overwrites entries of its log',
  'raft.log-compaction': 'a log is truncated',
  'raft.first-snapshot': 'a snapshot initializes a new peer',
  'raft.catch-up-snapshot': 'a snapshot replaces the data of a lagging peer',
  'raft.snapshot-refused': 'a snapshot is stale or overlaps another region',
  'raft.snapshot-overlaps': 'a snapshot is refused while another peer has some of its keys',
  'raft.snapshot-skips-change': 'a snapshot takes a peer past a split or a merge',
  'raft.snapshot-replaces-source': 'a snapshot replaces a peer that was merged into its region',
  'raft.joint-consensus': 'a region enters a joint configuration',
  'raft.wake-up': 'a request wakes a hibernating peer',

  'pd.lease-expired': 'the leader steps down because its lease has expired',
  'pd.window-not-saved': 'the leader cannot save its TSO window',
  'pd.clock-behind': 'a new leader finds its clock before the start of the saved TSO window',
  'pd.ids-not-saved': 'the leader retries an allocation of ids',
  'pd.operator-cancelled': 'an operator is cancelled',
  'pd.stale-route': 'a heartbeat with a stale epoch is ignored',
} as const;

export const RARE_PATHS = {
  ...MARKED_PATHS,
  // The memory record counts these.
  'memory.rate-limit': 'the rate limit throttles a reader',
  'memory.delegate': 'the rate limit passes a breach on to the next action',
  'memory.spill': 'a row container, such as that of a join, spills',
  'memory.sort-spill': 'a sort spills',
  'memory.agg-spill': 'an aggregation spills',
  'memory.log': 'a breach is only logged',
  'memory.cancel': 'a statement is cancelled for its quota',
  'memory.server-kill': 'the server memory limit kills a session',
} as const;

export type RarePath = keyof typeof RARE_PATHS;

export const RARE_PATH_NAMES = Object.keys(RARE_PATHS) as readonly RarePath[];

/** The paths that `reach` marks, for which a fault can wait. */
export const MARKED_PATH_NAMES = Object.keys(MARKED_PATHS) as readonly RarePath[];

/** Records that the code has taken a rare path. */
export function reach({ points }: SimWorld, path: RarePath, subject?: Subject): void {
  points.count(path, subject);
}
