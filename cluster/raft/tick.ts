/**
 * Timers: election timeouts of followers and candidates, heartbeats and quorum checks of leaders.
 */

import { leaveJointIfDue } from './conf-change.ts';
import { campaign } from './election.ts';
import { broadcastHeartbeats } from './heartbeat.ts';
import { becomeFollower, type RaftNode } from './node.ts';
import { isQuorumActive } from './quorum.ts';

/** One tick. A hibernating peer ignores it. */
export function tick<P>(node: RaftNode<P>): void {
  if (node.hibernated) return;
  if (node.refusalTicks > 0) node.refusalTicks--;
  if (node.graceTicks > 0) node.graceTicks--;
  node.electionElapsed++;
  if (node.role === 'leader') tickLeader(node);
  // A peer that cannot campaign keeps counting, so that its lease to a silent leader expires.
  else if (node.electionElapsed >= node.electionTimeout && node.graceTicks === 0)
    campaign(node, false);
}

function tickLeader<P>(node: RaftNode<P>): void {
  const { electionTicks, heartbeatTicks, checkQuorum } = node.config;
  // The successor may be dead.
  if (node.transferee !== 0 && ++node.transferElapsed >= electionTicks) node.transferee = 0;
  if (node.electionElapsed >= electionTicks) {
    node.electionElapsed = 0;
    if (checkQuorum && !isQuorumActive(node.peers, node.id)) {
      becomeFollower(node, node.term, 0);
      return;
    }
    for (const peer of node.peers) peer.recentActive = false;
  }
  if (++node.heartbeatElapsed < heartbeatTicks) return;
  node.heartbeatElapsed = 0;
  broadcastHeartbeats(node);
  leaveJointIfDue(node);
}
