/** The rule of each invariant, as reports show it. */
export const INVARIANTS = {
  raft: 'a peer never loses a committed entry, and sees at most one leader per term',
  'raft.one-leader': 'a region has at most one leader per term',
  'raft.same-log': 'all peers of a region apply the same entry at the same index',
  'raft.lease':
    'a leader serves reads only while a quorum confirms its leadership, and no lease reads during a leader transfer',
  'raft.fresh-read': 'a read returns all writes that a leader had applied before the read began',
  'raft.durable': 'a peer votes, acknowledges and applies only what it has persisted',
  'raft.quorum':
    'a leader commits an entry only if it is of its own term and a quorum has persisted it',
  'raft.vote':
    'a peer votes once per term, only for a log at least as up to date as its own, and not while it has a live leader, even across a restart; a leader has the votes of a quorum',
  'raft.term': 'a peer moves to a later term only for a real election, not for a pre-vote',
  'raft.append':
    'a follower appends entries only if the previous entry matches that of the leader (log matching), never truncates entries of the current leader, and commits only entries that match',
  'raft.sleep':
    'a region hibernates only when all peers have its log, and a woken peer hibernates again only on a new hibernate message from its leader',
  'raft.members':
    'several voters change only through joint consensus, membership changes do not overlap, and only a voter that has applied them campaigns',
  'region.disjoint': 'two regions with the same epoch version do not overlap',
  'region.epoch':
    'every change of a region raises its epoch, and version and conf_ver never disagree on which epoch is newer',
  'region.members': 'a region has at most one peer per store',
  'region.merge':
    'a store merges a region only after it has applied all entries of that region, which stays frozen until the merge is committed or rolled back',
  'region.key-range': 'a region reads and writes only keys within its range',
  'region.stale-write':
    'a write, a split, a merge or a membership change is applied only in the epoch in which it was proposed',
  'tso.increasing': 'PD issues strictly increasing timestamps',
  'tso.saved': 'PD issues timestamps only from a window that the current leader has persisted',
  'pd.lease':
    'the PD leader issues timestamps only within its lease, which lasts 3 s and is renewed only with a quorum',
  'pd.one-leader': 'at most one PD member holds the leader lease',
  'pd.deposed': 'a PD member stops scheduling when it loses the leadership',
  'pd.heartbeats': 'PD ignores a heartbeat with an older term or epoch than it knows',
  'pd.ids': 'no id is used for two regions or peers',
  'pd.operators':
    'a PD operator is cancelled when its region changes, counts against the right limit, and ends with the other operator of its merge',
  'txn.atomic': 'a transaction commits all its keys at one timestamp, or none',
  'txn.order': 'the commit_ts of a transaction is greater than its start_ts',
  'txn.lock':
    'a lock is exclusive, survives a leader transfer, becomes a write record at commit, and cannot be acquired again after a rollback',
  'txn.snapshot':
    'a snapshot is stable: nothing commits at or below a timestamp at which the row was read',
  'txn.max-ts':
    'the commit_ts of an async commit or 1PC is above all earlier reads (max_ts), and not ahead of PD',
  'txn.garbage':
    'GC runs in a region only after the locks below the safe point have been scanned, and the safe point passes no open transaction',
  'txn.decision':
    'a store follows the Percolator protocol: it locks and prewrites only without a write conflict, commits the primary first, and rolls back only expired or aborted transactions; a client keeps the lock TTL within bounds',
  'memory.baseline': 'a finished statement holds no tracked memory and no temporary file',
} as const;

export type InvariantName = keyof typeof INVARIANTS;

/** The parts of invariants that cover several rules. Each name extends that of its invariant. */
export const SUB_RULES = {
  'txn.decision.write-conflict': 'a key is locked or prewritten only if it has no newer commit',
  'txn.decision.lost-lock':
    'a prewrite without its lock succeeds only if the key has no newer record and no rollback',
  'txn.decision.lock-ttl': 'a client requests a lock TTL between 3 s and 21 s',
  'txn.decision.heartbeat': 'a running transaction keeps extending the TTL of its primary lock',
  'txn.decision.lock-downgrade':
    'a lock never loses TTL, min_commit_ts or its prewrite when it is replaced',
  'txn.decision.prewrite-response':
    'the response to a retried prewrite agrees with the locks and records that it finds',
  'txn.decision.commit':
    'a commit starts at the primary key, needs a prewrite, and releases the lock',
  'txn.decision.rollback':
    'only an expired or aborted transaction is rolled back, and it gets a rollback record',
  'txn.decision.status':
    'the status of a transaction is decided at its primary key, and a read bypasses only a lock that must commit above it',
  'txn.garbage.reads': 'GC changes no read at or above its safe point',
  'txn.garbage.safe-point': 'the GC safe point does not pass the start_ts of an open transaction',
  'txn.decision.postcondition':
    'the response to a command describes the locks and records that it leaves, and it changes no others',
  'txn.decision.committer':
    'a client names one primary, marks retries, and prewrites all keys before it takes a commit_ts and commits',
  'txn.lock.exclusive': 'a key has at most one lock',
  'txn.lock.in-memory': 'in-memory pessimistic locks survive a leader transfer and a merge',
  'txn.lock.write-record': 'every lock of a committed transaction becomes a write record',
  'txn.lock.rollback': 'a protected rollback stays, and its transaction cannot lock the key again',
  'txn.lock.min-commit-ts': 'a transaction commits at or above the min_commit_ts of its locks',
  'txn.lock.resolved-ts': 'resolved_ts does not pass the start_ts of an existing lock',
  'txn.snapshot.missed-write': 'a read returns every write committed at or below its timestamp',
  'txn.snapshot.safe-ts': 'a replica advances safe_ts only after applying the matching entries',
  'txn.max-ts.follower-read': 'a follower read advances the max_ts of the leader',
  'txn.max-ts.sync': 'a new leader syncs max_ts with PD before it calculates a commit_ts',
  'txn.max-ts.commit-ts':
    'a calculated commit_ts is above all earlier reads, not ahead of PD, and within the lock TTL',
} as const satisfies Record<`${InvariantName}.${string}`, string>;

export type SubRuleName = keyof typeof SUB_RULES;
