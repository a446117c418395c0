import { declareRules } from '../rule.ts';

/** Invariants of elections, replication and reads. */
export const RAFT_INVARIANTS = declareRules(
  { when: 'event', component: 'raft', check: 'cluster.invariants', harm: 'broken rule' },
  {
    raft: {
      text: 'a peer must never lose a committed entry, and must see at most one leader per term',
      unit: 'message',
      harm: 'corrupt data',
      cutsRunShort: 'always',
    },
    'raft.one-leader': {
      text: 'a region must have at most one leader per term',
      unit: 'election',
    },
    'raft.same-log': {
      text: 'all peers of a region must apply the same entry at the same index',
      unit: 'applied entry',
      harm: 'corrupt data',
    },
    'raft.lease': {
      text: 'a leader must serve reads only while a quorum confirms its leadership, and no lease reads during a leader transfer',
      unit: 'read',
    },
    'raft.fresh-read': {
      text: 'a read must return all writes that a leader had applied before the read began',
      unit: 'read',
      harm: 'wrong answer',
    },
    'raft.durable': {
      text: 'a peer must vote for, acknowledge and apply only what it has persisted',
      unit: 'step',
    },
    'raft.quorum': {
      text: 'a leader must commit an entry only if it is of its own term and a quorum has persisted it',
      unit: 'commit',
    },
    'raft.vote': {
      text: 'a peer must vote once per term, only for a log at least as up to date as its own, and not while it has a live leader, even across a restart; a leader must have the votes of a quorum',
      unit: 'vote',
    },
    'raft.term': {
      text: 'a peer must move to a later term only for a real election, not for a pre-vote',
      unit: 'pre-vote request',
    },
    'raft.append': {
      text: 'a follower must append entries only if the previous entry matches that of the leader (log matching), never truncate entries of the current leader, and commit only entries that match',
      unit: 'append',
    },
    'raft.sleep': {
      text: 'a region must hibernate only when all peers have its log, and a woken peer only on a new hibernate message from its leader',
      unit: 'hibernate message',
    },
    'raft.members': {
      text: 'several voters must change only through joint consensus, membership changes must not overlap, and only a voter that has applied them may campaign',
      unit: 'step',
    },
  },
);
