/**
 * Heartbeats. They carry the index up to which a follower may commit, and the number of the latest
 * read round, which the response confirms.
 */
import type { RaftMessage } from './message.ts';
import { begin, commitTo, progressOf, type RaftNode, send } from './node.ts';
import { confirmReads } from './reads.ts';

/** Sends a heartbeat to every other peer. */
export function broadcastHeartbeats<P>(node: RaftNode<P>): void {
  for (const peer of node.peers) {
    if (peer.id === node.id) continue;
    const message = begin(node, 'heartbeat', peer.id);
    // Only entries known to match: after them the follower's log may differ from the leader's.
    message.commit = Math.min(peer.match, node.commit);
    message.context = node.reads.round;
    send(node, message);
  }
}

/** A follower receives a heartbeat. */
export function handleHeartbeat<P>(node: RaftNode<P>, message: RaftMessage<P>): void {
  commitTo(node, message.commit);
  const response = begin(node, 'heartbeat-response', message.from);
  response.commit = node.commit;
  response.context = message.context;
  send(node, response);
}

/** The leader receives a follower's response. */
export function handleHeartbeatResponse<P>(node: RaftNode<P>, message: RaftMessage<P>): void {
  const peer = progressOf(node, message.from);
  if (peer === undefined) return;
  peer.recentActive = true;
  if (message.commit > peer.commit) peer.commit = message.commit;
  if (peer.match < node.log.lastIndex) {
    // The follower is alive but behind, so an append or its response may have been lost. An empty
    // append finds out.
    peer.paused = false;
    if (peer.isPaused(node.config.maxInflight)) peer.freeOldest();
    peer.due = true;
    node.appendsDue = true;
  }
  if (message.context <= peer.ackedRound) return;
  peer.ackedRound = message.context;
  confirmReads(node);
}
