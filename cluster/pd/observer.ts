import type { RegionHeartbeat } from './heartbeat.ts';
import type { BasicCluster } from './inventory/basic-cluster.ts';
import type { Operator } from './operators/operator.ts';

/** Receives PD's timestamps and leases, for counters and invariants. PD never queries it. */
export interface PdObserver {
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
  scheduled(operators: Iterable<Operator>, cluster: BasicCluster, node: number): void;
}
