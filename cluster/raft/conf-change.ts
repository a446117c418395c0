/**
 * Membership changes (thesis §4). A change takes effect when it is applied, not when it is appended
 * as in the thesis. That is safe as long as a leader proposes no change before the previous one is
 * applied, and no peer campaigns while it has a committed change that is not applied.
 */

import { type Entry, newEntry } from './entry.ts';
import { type ConfChange, type ConfState, changed, isJoint, isVoter } from './membership.ts';
import { becomeFollower, broken, type RaftNode } from './node.ts';
import { confirmReads } from './reads.ts';
import { appendEntry, commitByQuorum, trackMembers } from './replication.ts';

/** A membership change names a handful of peers. */
const CONF_CHANGE_BYTES = 64;

/** Proposes a change; undefined if that is not allowed now, or if the change is invalid. */
export function proposeConfChange<P>(
  node: RaftNode<P>,
  change: ConfChange,
  payload: P | undefined,
): number | undefined {
  if (node.role !== 'leader' || node.transferee !== 0) return undefined;
  const pending = node.pendingConfIndex > node.applied;
  if (pending && !node.bugs.has('conf-change-while-pending')) return undefined;
  if (changed(node.conf, change) === undefined) return undefined;
  const index = node.log.lastIndex + 1;
  node.pendingConfIndex = index;
  return appendEntry(node, newEntry(node.term, index, payload, CONF_CHANGE_BYTES, change));
}

/** The driver applies a change. Every peer does so at the same log index. */
export function applyConfChange<P>(node: RaftNode<P>, { index, change }: Entry<P>): ConfState {
  const next = change === undefined ? undefined : changed(node.conf, change);
  if (next === undefined) {
    throw broken(node, `was asked to apply entry ${index}, which is not a valid membership change`);
  }
  const skipsJoint = isJoint(next) && node.bugs.has('single-step-joint');
  node.conf = (skipsJoint ? changed(next, { kind: 'leave-joint' }) : next) ?? next;
  if (node.role === 'leader') adjustLeader(node);
  return node.conf;
}

function adjustLeader<P>(node: RaftNode<P>): void {
  const { conf, id, term } = node;
  if (!isVoter(conf, id)) {
    // It stayed leader only to commit its own removal (thesis §4.2.2).
    becomeFollower(node, term, 0);
    return;
  }
  trackMembers(node);
  if (!conf.voters.includes(node.transferee)) node.transferee = 0;
  node.appendsDue = true;
  commitByQuorum(node);
  // The responses so far may be a quorum now, and a sole voter gets no further one.
  confirmReads(node);
}

/** Leaves the joint state, if the change asked for that to be automatic. */
export function leaveJointIfDue<P>(node: RaftNode<P>): void {
  if (node.role !== 'leader' || !node.conf.autoLeave || !isJoint(node.conf)) return;
  proposeConfChange(node, { kind: 'leave-joint' }, undefined);
}
