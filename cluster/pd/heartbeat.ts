import type { RegionEpoch, RegionInfo } from '../tikv/request.ts';

/** A leader's report on its region. Source: kvproto `pdpb.RegionHeartbeatRequest`. */
export interface RegionHeartbeat {
  readonly region: RegionInfo;
  /** Peer id of the leader. */
  readonly leader: number;
  readonly term: number;
  /** Peers that have not responded for ten minutes. */
  readonly downPeers: readonly number[];
  /** Peers that lag so far behind that they need a snapshot. */
  readonly pendingPeers: readonly number[];
  readonly approximateSizeBytes: number;
  readonly approximateKeys: number;
}

/** A store's report on itself. Source: kvproto `pdpb.StoreStats`. */
export interface StoreHeartbeat {
  readonly store: number;
  readonly regionCount: number;
  readonly leaderCount: number;
}

/** One membership change that PD requests for one peer of a region. */
export interface PeerChangeRequest {
  readonly kind: 'add-voter' | 'add-learner' | 'remove';
  readonly peer: { readonly id: number; readonly store: number };
}

/**
 * The operator step that a leader should execute. It is ignored once the region's epoch has
 * changed. Source: kvproto `pdpb.RegionHeartbeatResponse`.
 */
export type RegionHeartbeatResponse = StepCommand & {
  readonly region: number;
  readonly epoch: RegionEpoch;
};

export type StepCommand =
  | { readonly kind: 'transfer-leader'; readonly peer: number }
  /** One change is a simple change, several are a joint one, and none leaves the joint state. */
  | { readonly kind: 'change-peer'; readonly requests: readonly PeerChangeRequest[] }
  | { readonly kind: 'merge'; readonly target: RegionInfo }
  /** Split in the middle. */
  | { readonly kind: 'split-region' };
