/**
 * Elections (§5.2, §5.4.1), with pre-vote (thesis §9.6).
 *
 * ```
 *              silence            majority would               majority
 *   follower ──────────▶ pre-candidate ──────────▶ candidate ──────────▶ leader
 *      ▲                       │  refused               │  refused         │ higher term,
 *      └───────────────────────┴────────────────────────┴──────────────────┘ no quorum, removed
 * ```
 *
 * A pre-candidate requests votes for the next term without changing any state, its own or another
 * peer's. So a peer that returns from a partition cannot depose a leader merely by having a high
 * term.
 */

import { newEntry } from './entry.ts';
import { isVoter, members } from './membership.ts';
import type { Draft, RaftMessage } from './message.ts';
import {
  becomeFollower,
  begin,
  commitTo,
  drawElectionTimeout,
  progressOf,
  type RaftNode,
  reset,
  send,
} from './node.ts';
import { voteResult } from './quorum.ts';
import { appendEntry, trackMembers } from './replication.ts';

/** Campaigns, unless this peer is not a voter or has an unapplied membership change. */
export function campaign<P>(node: RaftNode<P>, isTransfer: boolean): void {
  if (node.role === 'leader' || !isPromotable(node)) return;
  if (node.config.preVote && !isTransfer) startPreVote(node);
  else holdElection(node, isTransfer);
}

/**
 * A leader starts the next term, as if it had transferred the leadership to itself. Its followers
 * may vote at once, because it gives up its own lease.
 */
export function reelect<P>(node: RaftNode<P>): void {
  if (node.role !== 'leader' || node.transferee !== 0 || !isPromotable(node)) return;
  holdElection(node, true);
}

/**
 * A leader steps down, and lets a follower campaign at once without the entries that have not been
 * sent yet. It does nothing while entries are in flight, because that follower could then lose.
 */
export function abdicate<P>(node: RaftNode<P>, to: number): void {
  const match = progressOf(node, to)?.match;
  if (node.role !== 'leader' || node.transferee !== 0 || match === undefined) return;
  if (node.peers.some(({ id, next }) => id !== node.id && next > match + 1)) return;
  send(node, begin(node, 'timeout-now', to));
  becomeFollower(node, node.term, 0);
}

function isPromotable<P>(node: RaftNode<P>): boolean {
  const { conf, id, applied, commit, log } = node;
  if (!isVoter(conf, id) || applied < log.truncatedIndex) return false;
  // A committed but unapplied change may have changed the voters.
  for (let at = applied + 1; at <= commit; at++)
    if (log.at(at)?.kind === 'conf-change') return false;
  return true;
}

/** Starts a pre-vote. */
function startPreVote<P>(node: RaftNode<P>): void {
  node.role = 'pre-candidate';
  node.leader = 0;
  node.electionElapsed = 0;
  drawElectionTimeout(node);
  node.votes.clear();
  askForVotes(node, 'pre-vote', false);
  count(node, node.id, true);
}

/**
 * Votes for itself and requests votes. Its own vote counts once it is on disk, and the requests are
 * sent only then.
 */
function holdElection<P>(node: RaftNode<P>, isTransfer: boolean): void {
  reset(node, node.term + 1);
  node.role = 'candidate';
  node.vote = node.id;
  askForVotes(node, 'vote', isTransfer);
}

function askForVotes<P>(node: RaftNode<P>, kind: 'vote' | 'pre-vote', isTransfer: boolean): void {
  for (const id of members(node.conf)) {
    if (id === node.id || !isVoter(node.conf, id)) continue;
    const message = begin(node, kind, id);
    if (kind === 'pre-vote') message.term++;
    message.index = node.log.lastIndex;
    message.logTerm = node.log.lastTerm;
    if (isTransfer) message.mark = 'transfer';
    attachCommit(node, message);
    send(node, message);
  }
}

/** The candidate's term and vote are on disk. */
export function countOwnVote<P>(node: RaftNode<P>, durableTerm: number): void {
  if (node.role === 'candidate' && durableTerm === node.term) count(node, node.id, true);
}

/** Grants or rejects a vote. */
export function handleVoteRequest<P>(node: RaftNode<P>, message: RaftMessage<P>): void {
  const { kind, from, term, index, logTerm } = message;
  learnCommit(node, message);
  const isPreVote = kind === 'pre-vote';
  const granted =
    mayVoteFor(node, from, isPreVote && term > node.term) &&
    (node.log.isUpToDate(index, logTerm) || node.bugs.has('vote-ignores-log'));
  const response = begin(node, isPreVote ? 'pre-vote-response' : 'vote-response', from);
  if (granted) {
    // A granted pre-vote carries the term that was requested.
    response.term = term;
    if (!isPreVote) {
      node.vote = from;
      node.electionElapsed = 0;
    }
  } else {
    response.reject = true;
    attachCommit(node, response);
  }
  send(node, response);
}

/**
 * Vote requests and rejections carry the commit index, which is valid in any term. A peer may need
 * it to know who the voters are. If the leader of two peers is removed and has the longer log, it
 * can neither be elected nor vote for the other, which has the change in its log but does not know
 * that it is committed. (raft-rs: fast commit by vote.)
 */
function attachCommit<P>({ commit, log }: RaftNode<P>, message: Draft<P>): void {
  message.commit = commit;
  message.hint = log.term(commit) ?? 0;
}

/** An entry that the sender knows to be committed is committed here too, if its term matches. */
function learnCommit<P>(node: RaftNode<P>, { commit, hint }: RaftMessage<P>): void {
  if (node.role === 'leader' || commit <= node.commit || !node.log.matches(commit, hint)) return;
  commitTo(node, commit);
  // There may be a membership change to be applied before anything else.
  if (node.role !== 'follower' && !isPromotable(node)) becomeFollower(node, node.term, 0);
}

function mayVoteFor<P>(node: RaftNode<P>, candidate: number, trialOfLaterTerm: boolean): boolean {
  if (node.vote === candidate || trialOfLaterTerm) return true;
  if (node.bugs.has('vote-twice-per-term')) return node.leader === 0;
  return node.vote === 0 && node.leader === 0;
}

/** Handles the response to a vote or a pre-vote. */
export function handleVote<P>(node: RaftNode<P>, message: RaftMessage<P>): void {
  const { kind, from, term, reject } = message;
  learnCommit(node, message);
  const wanted = kind === 'vote-response' ? 'candidate' : 'pre-candidate';
  if (node.role !== wanted) return;
  // A pre-vote for an earlier term says nothing about this one.
  if (kind === 'pre-vote-response' && !reject && term !== node.term + 1) return;
  count(node, from, !reject);
}

function count<P>(node: RaftNode<P>, from: number, granted: boolean): void {
  if (!node.votes.has(from)) node.votes.set(from, granted);
  const result = voteResult(node.conf, node.votes);
  if (result === 'lost') becomeFollower(node, node.term, 0);
  if (result !== 'won') return;
  if (node.role === 'pre-candidate') holdElection(node, false);
  else becomeLeader(node);
}

/**
 * An empty entry is proposed at once, because a leader knows its commit index only after it has
 * committed an entry of its own term (§5.4.2, §8).
 */
function becomeLeader<P>(node: RaftNode<P>): void {
  reset(node, node.term);
  node.role = 'leader';
  node.leader = node.id;
  const { lastIndex } = node.log;
  // Predecessors may have left a membership change.
  node.pendingConfIndex = lastIndex;
  trackMembers(node);
  appendEntry(node, newEntry(node.term, lastIndex + 1, undefined, 0));
}
