import { declareRules } from '../rule.ts';

/** Invariants of elections, replication and reads. */
export const RAFT_INVARIANTS = declareRules(
  { when: 'event', component: 'raft', check: 'cluster.invariants', harm: 'broken rule' },
  {
    raft: {
      text: 'a peer never loses a committed entry, and sees at most one leader per term',
      unit: 'message',
      harm: 'corrupt data',
      cutsRunShort: 'always',
    },
    'raft.one-leader': {
      text: 'a region has at most one leader per term',
      unit: 'election',
    },
    'raft.same-log': {
      text: 'all peers of a region apply the same entry at the same index',
      unit: 'applied entry',
      harm: 'corrupt data',
    },
    'raft.lease': {
      text: 'a leader serves reads only while a quorum confirms its leadership, and no lease reads during a leader transfer',
      unit: 'read',
    },
    'raft.fresh-read': {
      text: 'a read returns all writes that a leader had applied before the read began',
      unit: 'read',
      harm: 'wrong answer',
    },
    'raft.durable': {
      text: 'a peer votes, acknowledges and applies only what it has persisted',
      unit: 'step',
    },
    'raft.quorum': {
      text: 'a leader commits an entry only if it is of its own term and a quorum has persisted it',
      unit: 'commit',
    },
    'raft.vote': {
      text: 'a peer votes once per term, only for a log at least as up to date as its own, and not while it has a live leader, even across a restart; a leader has the votes of a quorum',
      unit: 'vote',
    },
    'raft.term': {
      text: 'a peer moves to a later term only for a real election, not for a pre-vote',
      unit: 'pre-vote request',
    },
    'raft.append': {
      text: 'a follower appends entries only if the previous entry matches that of the leader (log matching), never truncates entries of the current leader, and commits only entries that match',
      unit: 'append',
    },
    'raft.sleep': {
      text: 'a region hibernates only when all peers have its log, and a woken peer hibernates again only on a new hibernate message from its leader',
      unit: 'hibernate message',
    },
    'raft.members': {
      text: 'several voters change only through joint consensus, membership changes do not overlap, and only a voter that has applied them campaigns',
      unit: 'step',
    },
  },
);
