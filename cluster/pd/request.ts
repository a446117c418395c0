/** PD's RPC interface. Names are kvproto's `pdpb`. */

import type { RegionInfo } from '../tikv/request.ts';
import type { RegionHeartbeat, RegionHeartbeatResponse, StoreHeartbeat } from './heartbeat.ts';

/** Requests to PD; only its leader serves them. */
export type PdRequest =
  | { readonly kind: 'tso'; readonly count: number }
  | { readonly kind: 'get-region'; readonly key: string }
  /** Regions overlapping `[startKey, endKey)`, in order, at most `limit`. */
  | {
      readonly kind: 'scan-regions';
      readonly startKey: string;
      readonly endKey: string;
      readonly limit: number;
    }
  /** Allocates `count` unique ids for tables, indexes and sessions. */
  | { readonly kind: 'alloc-id'; readonly count: number }
  | { readonly kind: 'get-region-by-id'; readonly id: number }
  /** Stands for TiDB's read of the GC safe point from PD's etcd. */
  | { readonly kind: 'load-safe-point' }
  | { readonly kind: 'store-heartbeat'; readonly stats: StoreHeartbeat }
  | { readonly kind: 'region-heartbeat'; readonly heartbeats: readonly RegionHeartbeat[] }
  /** Ids for `count` regions that are to be split off a region. */
  | { readonly kind: 'ask-batch-split'; readonly region: RegionInfo; readonly count: number };

/** A region and where its leader is believed to be (node number). */
export interface RegionRoute {
  readonly region: RegionInfo;
  readonly leaderStore: number;
}

/** PD's responses. `not-leader` names the leader's node if this member knows it. */
export type PdReply =
  /** The last of `count` timestamps: `ts - count + 1 … ts` are the caller's. */
  | { readonly kind: 'tso'; readonly ts: number }
  | { readonly kind: 'region'; readonly route: RegionRoute | undefined }
  | { readonly kind: 'regions'; readonly routes: readonly RegionRoute[] }
  | { readonly kind: 'id'; readonly first: number }
  | { readonly kind: 'split-ids'; readonly ids: readonly SplitIds[] }
  /** The next steps for the leaders of the regions in a heartbeat. */
  | { readonly kind: 'operator-steps'; readonly steps: readonly RegionHeartbeatResponse[] }
  | { readonly kind: 'ok' }
  | { readonly kind: 'not-leader'; readonly leader: number | undefined }
  | { readonly kind: 'error'; readonly message: string };

/** The ids for a new region of a split: its own, and one for each peer. */
export interface SplitIds {
  readonly region: number;
  readonly peers: readonly number[];
}
