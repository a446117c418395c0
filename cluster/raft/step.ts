/** Handles an incoming message: first compares its term, then dispatches on its kind. */

import { campaign, handleVote, handleVoteRequest } from './election.ts';
import { handleAppend, handleSnapshot } from './follower.ts';
import { handleHeartbeat, handleHeartbeatResponse } from './heartbeat.ts';
import { handleHibernate, isStaleHibernate, wakes, wakeUp } from './hibernation.ts';
import type { MessageKind, RaftMessage } from './message.ts';
import { becomeFollower, begin, broken, type RaftNode, send } from './node.ts';
import { acceptRead } from './reads.ts';
import { handleAppendResponse, transferLeader } from './replication.ts';

/** A message for another peer id is ignored: it is for an earlier peer on this store. */
export function step<P>(node: RaftNode<P>, message: RaftMessage<P>): void {
  if (message.to !== node.id) return;
  if (message.term < node.term) {
    respondToStale(node, message);
    return;
  }
  if (node.hibernated && wakes(message)) wakeUp(node, 0);
  if (message.term > node.term && !acceptTerm(node, message)) return;
  handle(node, message);
}

/** Moves to a later term if the message requires it; false if the message must be ignored. */
function acceptTerm<P>(node: RaftNode<P>, message: RaftMessage<P>): boolean {
  const { kind, from, term, mark, reject } = message;
  const asksForVote = kind === 'vote' || kind === 'pre-vote';
  if (asksForVote && mark !== 'transfer' && isInLease(node)) return false;
  // A pre-vote and its grant refer to a term that may never start.
  if (kind === 'pre-vote' && !node.bugs.has('pre-vote-bumps-term')) return true;
  if (kind === 'pre-vote-response' && !reject) return true;
  const isFromLeader = kind === 'append' || kind === 'heartbeat' || kind === 'snapshot';
  becomeFollower(node, term, isFromLeader ? from : 0);
  return true;
}

/** Whether this peer has granted a lease to a leader, now or possibly before it restarted. */
function isInLease<P>(node: RaftNode<P>): boolean {
  if (!node.config.checkQuorum || node.bugs.has('vote-ignores-lease')) return false;
  if (node.refusalTicks > 0) return true;
  return node.leader !== 0 && node.electionElapsed < node.config.electionTicks;
}

/**
 * Responds to a sender with a stale term where it must learn the new one: a candidate, so that it
 * does not stay one term behind forever, and a leader that would not find out otherwise, because
 * its followers are in its lease.
 */
function respondToStale<P>(node: RaftNode<P>, message: RaftMessage<P>): void {
  const kind = RESPONSE_KINDS[message.kind];
  if (kind === undefined) return;
  const answer = begin(node, kind, message.from);
  answer.reject = true;
  send(node, answer);
}

const RESPONSE_KINDS: Partial<Record<MessageKind, MessageKind>> = {
  append: 'append-response',
  heartbeat: 'append-response',
  snapshot: 'append-response',
  vote: 'vote-response',
  'pre-vote': 'pre-vote-response',
};

function handle<P>(node: RaftNode<P>, message: RaftMessage<P>): void {
  switch (message.kind) {
    case 'append':
      follow(node, message.from);
      handleAppend(node, message);
      break;
    case 'heartbeat':
      if (isStaleHibernate(node, message)) break;
      follow(node, message.from);
      if (message.mark === 'hibernate') handleHibernate(node, message);
      else handleHeartbeat(node, message);
      break;
    case 'snapshot':
      follow(node, message.from);
      handleSnapshot(node, message);
      break;
    case 'vote':
    case 'pre-vote':
      handleVoteRequest(node, message);
      break;
    case 'vote-response':
    case 'pre-vote-response':
      handleVote(node, message);
      break;
    case 'timeout-now':
      campaign(node, true);
      break;
    case 'read-index-response':
      node.readStates.push({ context: message.context, index: message.index });
      break;
    case 'append-response':
      if (node.role === 'leader') handleAppendResponse(node, message);
      break;
    case 'heartbeat-response':
      if (node.role === 'leader') handleHeartbeatResponse(node, message);
      break;
    case 'read-index':
      if (node.role === 'leader') acceptRead(node, message.from, message.context);
      break;
    case 'transfer-leader':
      if (node.role === 'leader') transferLeader(node, message.context);
  }
}

/** Handles a message from the leader of this term. */
function follow<P>(node: RaftNode<P>, leader: number): void {
  if (node.role === 'leader') {
    throw broken(node, `is leader in term ${node.term}, and so is peer ${leader}`);
  }
  if (node.role !== 'follower') becomeFollower(node, node.term, leader);
  node.leader = leader;
  node.electionElapsed = 0;
}
