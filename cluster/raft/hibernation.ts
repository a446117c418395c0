/**
 * Hibernation (TiKV `hibernate-regions`). A group in which every peer has all entries needs no
 * heartbeats: its leader sends a hibernate message, and its peers stop ticking. A peer wakes when
 * it receives a message, and a leader that wakes wakes the others.
 *
 * The drawback: followers of a hibernating group do not notice that their leader died until their
 * driver wakes them, for a request or a lost connection.
 */

import { broadcastHeartbeats } from './heartbeat.ts';
import { isJoint } from './membership.ts';
import type { RaftMessage } from './message.ts';
import { begin, commitTo, type RaftNode, send } from './node.ts';

/** Whether a leader's group is idle: everything is committed, applied and known to all peers. */
function canHibernate<P>(node: RaftNode<P>): boolean {
  const { role, log, commit, applied, transferee, reads, conf, persistence } = node;
  const { lastIndex } = log;
  if (role !== 'leader' || transferee !== 0 || !reads.isEmpty || isJoint(conf)) return false;
  if (commit !== lastIndex || applied !== lastIndex || persistence.isBehind) return false;
  for (const peer of node.peers) {
    if (peer.id === node.id) continue;
    if (peer.match !== lastIndex || peer.commit !== lastIndex || !peer.recentActive) return false;
  }
  return true;
}

/** Hibernates the leader and notifies the others; false if the group is not idle. */
export function hibernate<P>(node: RaftNode<P>): boolean {
  if (node.hibernated || !canHibernate(node)) return false;
  node.hibernated = true;
  node.hibernation++;
  for (const peer of node.peers) {
    if (peer.id === node.id) continue;
    const message = begin(node, 'heartbeat', peer.id);
    message.mark = 'hibernate';
    message.commit = node.commit;
    message.context = node.hibernation;
    send(node, message);
  }
  return true;
}

/**
 * Whether a heartbeat is the hibernate message of an earlier hibernation; each has a number. A late
 * copy must neither count as a sign of life, nor hibernate a follower that was woken because the
 * leader is dead.
 */
export function isStaleHibernate<P>(node: RaftNode<P>, message: RaftMessage<P>): boolean {
  const { mark, term, context } = message;
  if (mark !== 'hibernate' || node.bugs.has('late-good-night')) return false;
  return term === node.term && context <= node.hibernation;
}

/** A follower receives the hibernate message. */
export function handleHibernate<P>(node: RaftNode<P>, message: RaftMessage<P>): void {
  commitTo(node, message.commit);
  node.hibernation = message.context;
  if (node.log.lastIndex === message.commit) node.hibernated = true;
  else send(node, wakeUpCall(node, message.from));
}

/** Whether a message wakes a hibernating peer. Responses that were in flight do not. */
export function wakes<P>({ kind, mark }: RaftMessage<P>): boolean {
  if (kind === 'append-response' || kind === 'heartbeat-response') return mark === 'wake';
  return mark !== 'hibernate';
}

/**
 * Wakes the peer. A follower has not heard from its leader for `sleptTicks`, so it may vote, but it
 * gives the leader time to respond before it campaigns itself.
 */
export function wakeUp<P>(node: RaftNode<P>, sleptTicks: number): void {
  if (!node.hibernated) return;
  node.hibernated = false;
  if (node.role === 'leader') {
    node.electionElapsed = 0;
    node.heartbeatElapsed = 0;
    // It may have been deposed meanwhile. Hibernating again on old responses would keep it from
    // ever reaching a quorum check.
    for (const peer of node.peers) peer.recentActive = false;
    broadcastHeartbeats(node);
    return;
  }
  const { electionTicks, random } = node.config;
  node.electionElapsed += sleptTicks;
  node.graceTicks = 1 + random(electionTicks);
}

/** Wakes this peer from outside, and through it its leader. */
export function wakeGroup<P>(node: RaftNode<P>, sleptTicks: number): void {
  if (!node.hibernated) return;
  wakeUp(node, sleptTicks);
  if (node.role !== 'leader' && node.leader !== 0) send(node, wakeUpCall(node, node.leader));
}

function wakeUpCall<P>(node: RaftNode<P>, leader: number): RaftMessage<P> {
  const message = begin(node, 'heartbeat-response', leader);
  message.mark = 'wake';
  message.commit = node.commit;
  return message;
}
