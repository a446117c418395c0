import type { EtcdCommand, EtcdResult, EtcdState } from './etcd-state.ts';
import type { RegionHeartbeat, RegionHeartbeatResponse } from './heartbeat.ts';
import type { BasicCluster } from './inventory/basic-cluster.ts';
import type { RegionStorage } from './inventory/region-tree.ts';
import type { RegionOperator } from './operators/operator.ts';
import type { PdReply, PdRequest } from './request.ts';

/** The state that a member's responses are based on. */
export interface ObservedPd {
  readonly regions: RegionStorage;
  readonly config: { readonly maxReplicas: number };
}

/** Observes all that a member tells other nodes. */
export interface PdResponseObserver {
  responded(request: PdRequest, reply: PdReply, view: ObservedPd): void;
  /** A step is sent without a request. `known` is the region's latest heartbeat. */
  pushed(step: RegionHeartbeatResponse, known: RegionHeartbeat | undefined, replicas: number): void;
  /** An id is taken for a region or a peer. */
  pooledId(id: number): void;
  /** A leader proposes a new end of the timestamp window, at this time of its own clock. */
  savingWindow(endMs: number, clockMs: number): void;
  /** A member has applied entry `index` of etcd. */
  transacted(index: number, command: EtcdCommand, before: EtcdState, result: EtcdResult): void;
}

/** Receives PD's timestamps and leases, for counters and invariants. PD never queries it. */
export interface PdObserver {
  readonly responses: PdResponseObserver;
  /** A member that believes it leads issued `count` timestamps up to `ts`. */
  granted(ts: number, count: number, savedMs: number, node: number): void;
  /** A member received a Raft message from another. */
  heard(node: number, from: number): void;
  /** A member believes that it holds the leader lease until `untilUs`; `members` is PD's size. */
  leased(node: number, untilUs: number, members: number): void;
  /** It released the lease. */
  released(node: number): void;
  /** The leader is about to handle heartbeats. */
  reported(heartbeats: readonly RegionHeartbeat[], cluster: BasicCluster): void;
  /** The leader has handled heartbeats or due work; these operators are now running. */
  scheduled(operators: Iterable<RegionOperator>, cluster: BasicCluster, node: number): void;
}
