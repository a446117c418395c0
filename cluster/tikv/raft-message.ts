import type { RaftMessage } from '../raft/index.ts';
import type { RaftCommand } from './command.ts';
import type { PeerInfo, RegionInfo } from './request.ts';

/** A Raft message of one region, with the metadata that the receiving store needs to route it. */
export interface RegionMessage {
  readonly kind: 'raft';
  /** The region as the sender knows it. */
  readonly region: RegionInfo;
  readonly message: RaftMessage<RaftCommand>;
}

/** "You are no longer a member": sent to a peer that its region no longer lists. */
export interface GcPeerMessage {
  readonly kind: 'gc-peer';
  readonly peer: number;
  /** Its region as the sender knows it. */
  readonly region: RegionInfo;
  /** The region that absorbed it, if it was merged. */
  readonly mergedInto: RegionInfo | undefined;
}

/**
 * "Am I still a member?": sent by a peer that has been without a leader for a long time. A learner
 * never campaigns, so nothing else tells it that it was removed (TiKV `MsgCheckStalePeer`).
 */
export interface CheckStalePeerMessage {
  readonly kind: 'check-stale-peer';
  readonly peer: PeerInfo;
  /** The newest state of the region that the peer, or a store that forwards the message, knows. */
  readonly region: RegionInfo;
}

/** A follower of a merge's source has seen the target change (TiKV `MsgWantRollbackMerge`). */
interface WantRollbackMergeMessage {
  readonly kind: 'want-rollback-merge';
  /** The source. */
  readonly region: RegionInfo;
  /** Index of its prepare-merge. */
  readonly commit: number;
}

export type InterStoreMessage =
  | RegionMessage
  | GcPeerMessage
  | CheckStalePeerMessage
  | WantRollbackMergeMessage;

/**
 * All pending messages from one store to another. As in TiKV's `BatchRaftMessage`, regions share a
 * batch, so network cost does not grow with the number of idle regions.
 */
export interface BatchRaftMessage {
  readonly kind: 'batch-raft';
  readonly messages: readonly InterStoreMessage[];
}

/** Enough to distinguish batches in the trace. */
export function digestOf(messages: BatchRaftMessage['messages']): number {
  let digest = messages.length;
  for (const message of messages) {
    digest = Math.imul(digest, 31) + message.region.id;
    if (message.kind !== 'raft') continue;
    const { term, index, commit, entries } = message.message;
    digest = Math.imul(digest, 31) + term + index * 7 + commit * 13 + entries.length;
  }
  return digest | 0;
}
