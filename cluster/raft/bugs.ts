/**
 * Seeded defects of Raft. Each breaks one rule in one place, marked by `bugs.has('name')`; all are
 * off by default. The property test and the golden tests of this module must detect every one of
 * them.
 */
export const RAFT_BUGS = {
  'commit-old-term-by-count':
    'a leader commits entries of earlier terms by counting replicas (§5.4.2)',
  'vote-not-persisted-before-reply':
    'a peer responds to a vote request before term and vote are on disk',
  'vote-twice-per-term': 'a peer grants its vote again to another candidate of the same term',
  'vote-ignores-log': 'a vote is granted to a candidate whose log is behind (§5.4.1)',
  'vote-ignores-lease': 'a peer grants a vote although it has recently heard from its leader',
  'uninitialised-peer-forgets-vote': 'an uninitialized peer does not persist its vote (tikv#9579)',
  'ack-before-persist': 'a follower acknowledges entries before they are on disk',
  'leader-counts-itself-before-persist': 'a leader counts its own copy before it is on disk',
  'apply-before-persist': 'a peer applies committed entries before its own copy is on disk',
  'skip-log-matching-check':
    'a follower appends entries without checking the term of the previous entry',
  'stale-append-truncates-committed': 'a stale append truncates the entries after it',
  'stale-snapshot-rolls-back': 'a snapshot older than the commit index is installed',
  'read-index-without-quorum':
    'a leader serves a read without confirming its leadership with a quorum',
  'new-leader-reads-before-own-term-commit':
    'a new leader serves reads before it has committed an entry of its term (§8)',
  'single-step-joint': 'a change of several voters takes effect at once, without the joint phase',
  'conf-change-while-pending': 'a membership change is proposed before the previous one is applied',
  'pre-vote-bumps-term': 'a peer adopts the term of a pre-vote request',
  'late-good-night':
    'a delayed hibernate message makes a woken follower hibernate again (tikv#14547)',
} as const;

/** Name of a seeded defect. */
export type RaftBug = keyof typeof RAFT_BUGS;

export type RaftBugs = Pick<ReadonlySet<RaftBug>, 'has'>;

export const NO_RAFT_BUGS: RaftBugs = { has: () => false };
