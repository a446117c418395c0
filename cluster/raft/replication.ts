/**
 * The leader's side of replication (§5.3): append, replicate, commit. Nothing is sent while
 * messages are being stepped. `sendAppends` runs when the driver collects a Ready, so that
 * everything proposed since the last one is batched into one append per follower.
 */

import type { Entry } from './entry.ts';
import { members } from './membership.ts';
import type { RaftMessage } from './message.ts';
import { begin, commitTo, progressOf, type RaftNode, send } from './node.ts';
import { FollowerProgress } from './progress.ts';
import { quorumMatch } from './quorum.ts';

/** Puts an entry at the end of the leader's log. */
export function appendEntry<P>(node: RaftNode<P>, entry: Entry<P>): number {
  node.log.push(entry);
  node.appendsDue = true;
  if (node.bugs.has('leader-counts-itself-before-persist')) countSelf(node, entry.index);
  return entry.index;
}

/**
 * Updates the progress list from the configuration: new members are probed, former ones dropped.
 */
export function trackMembers<P>(node: RaftNode<P>): void {
  const { conf, log } = node;
  node.peers = members(conf).map((id) => {
    const peer = progressOf(node, id) ?? new FollowerProgress(id, log.lastIndex + 1);
    peer.voter = conf.voters.includes(id);
    peer.outgoing = conf.outgoing.includes(id);
    return peer;
  });
  countSelf(node, node.persistence.persisted);
}

/** The leader's own copy up to `index` is on disk. */
export function countSelf<P>(node: RaftNode<P>, index: number): void {
  if (progressOf(node, node.id)?.accepted(index) === true) commitByQuorum(node);
}

/**
 * Commits the entries that a quorum holds. Only an entry of the leader's own term is committed by
 * counting; the entries before it are committed along with it. An entry of an earlier term may be
 * on a majority and still be overwritten (§5.4.2, figure 8).
 */
export function commitByQuorum<P>(node: RaftNode<P>): void {
  const { log, bugs } = node;
  const index = quorumMatch(node.peers);
  if (index <= node.commit) return;
  if (log.term(index) !== node.term && !bugs.has('commit-old-term-by-count')) return;
  for (let at = node.commit + 1; at <= index; at++) {
    // A peer that is about to join or leave should learn of it soon.
    if (log.at(at)?.kind === 'conf-change') node.commitDue = true;
  }
  if (node.config.broadcastCommit || node.urgentIndex > node.commit) node.commitDue = true;
  commitTo(node, index);
}

/** Whether `sendAppends` would send anything. */
export function hasAppendsDue<P>(node: RaftNode<P>): boolean {
  return node.appendsDue || node.commitDue;
}

/** Queues the appends that followers need. */
export function sendAppends<P>(node: RaftNode<P>): void {
  const broadcastsCommit = node.commitDue;
  node.appendsDue = false;
  node.commitDue = false;
  for (const peer of node.peers) {
    if (peer.id === node.id) continue;
    if (broadcastsCommit && peer.sentCommit < node.commit) peer.due = true;
    const { lastIndex } = node.log;
    while (!peer.isPaused(node.config.maxInflight) && (peer.due || peer.next <= lastIndex)) {
      if (!sendAppend(node, peer)) break;
    }
  }
}

/**
 * Sends one append from `next` on; false if the entries were compacted and a snapshot is needed.
 */
function sendAppend<P>(node: RaftNode<P>, peer: FollowerProgress): boolean {
  const { log, commit } = node;
  const index = peer.next - 1;
  const logTerm = log.term(index);
  peer.due = false;
  if (logTerm === undefined) {
    // Generating a snapshot for a peer that is down would be wasted work.
    if (!peer.recentActive) return false;
    peer.becomeSnapshot();
    node.snapshotsWanted.push(peer.id);
    return false;
  }
  const message = begin(node, 'append', peer.id);
  message.index = index;
  message.logTerm = logTerm;
  message.commit = commit;
  if (index < log.lastIndex) {
    message.entries = log.slice(peer.next, log.lastIndex, node.config.maxBytesPerMessage);
    if (message.entries.length > 1 && node.config.isTinyAppend?.() === true) {
      message.entries = message.entries.slice(0, 1);
    }
    for (const entry of message.entries) message.bytes += entry.bytes;
  }
  const last = index + message.entries.length;
  peer.sent(last);
  peer.sentCommit = Math.min(commit, last);
  send(node, message);
  return true;
}

/** Handles a follower's response to an append. */
export function handleAppendResponse<P>(node: RaftNode<P>, message: RaftMessage<P>): void {
  const peer = progressOf(node, message.from);
  if (peer === undefined) return;
  peer.recentActive = true;
  if (message.commit > peer.commit) peer.commit = message.commit;
  if (message.reject) {
    const hint = node.log.lastIndexWithin(message.hint, message.logTerm);
    if (peer.refused(message.index, hint)) node.appendsDue = true;
    return;
  }
  const news = peer.accepted(message.index);
  const isRestored = peer.state === 'snapshot' && peer.match >= node.log.truncatedIndex;
  if (peer.state === 'probe' || isRestored) peer.becomeReplicate();
  if (peer.due || peer.next <= node.log.lastIndex) node.appendsDue = true;
  if (!news) return;
  commitByQuorum(node);
  if (peer.id === node.transferee) sendTimeoutNowIfReady(node, peer);
}

/** The successor may campaign as soon as it has the whole log (thesis §3.10). */
export function sendTimeoutNowIfReady<P>(node: RaftNode<P>, peer: FollowerProgress): void {
  if (peer.match === node.log.lastIndex) {
    send(node, begin(node, 'timeout-now', peer.id));
    node.hasSentTimeoutNow = true;
    return;
  }
  peer.due = true;
  node.appendsDue = true;
}

/**
 * Transfers leadership to a voter, or asks the leader to (thesis §3.10). The leader stops accepting
 * proposals, brings the successor up to date, and sends it `timeout-now`. Its vote requests are
 * marked as a transfer, so that peers grant them although they have a live leader.
 */
export function transferLeader<P>(node: RaftNode<P>, to: number): void {
  if (node.role === 'leader') {
    const peer = progressOf(node, to);
    if (!peer || to === node.transferee || to === node.id || !node.conf.voters.includes(to)) return;
    node.transferee = to;
    node.transferElapsed = 0;
    sendTimeoutNowIfReady(node, peer);
  } else if (node.leader !== 0) {
    const message = begin(node, 'transfer-leader', node.leader);
    message.context = to;
    send(node, message);
  }
}
