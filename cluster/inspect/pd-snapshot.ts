/** PD's view of the cluster at one time, in a form that a real PD can supply too. */

import type { Coordinator } from '../pd/coordinator.ts';
import { fastStepUs } from '../pd/operators/steps.ts';

export interface StoreSnapshot {
  readonly id: number;
  readonly name: string;
  /** `up`, `disconnected`, `down` or `offline`. */
  readonly state: string;
  readonly isBusy: boolean;
}

/** Each peer is given by the id of its store. */
export interface ReportedRegion {
  readonly id: number;
  readonly leader: number | undefined;
  readonly voters: readonly number[];
  /** Learners, and the peers that a joint configuration promotes or demotes. */
  readonly changing: readonly number[];
  readonly pending: readonly number[];
  readonly hasDownPeer: boolean;
  /** In PD's megabytes, which shrink with the scale of a simulation. */
  readonly size: number;
}

export interface OperatorSnapshot {
  /** The same in every snapshot that has this operator. */
  readonly identity: unknown;
  readonly description: string;
  readonly region: number;
  /** Of all its steps; undefined if it cannot be judged. */
  readonly timeoutUs: number | undefined;
}

export interface BalancerSnapshot {
  /** A new PD leader starts its schedulers only when enough regions have reported. */
  readonly hasStarted: boolean;
  /** Why it need not balance the stores, such as a pause. */
  readonly whyExempt: string | undefined;
}

export interface PdSnapshot {
  readonly maxReplicas: number;
  readonly maxStoreDownTimeUs: number;
  /** `tolerant-size-ratio`; with 0, PD chooses. */
  readonly tolerance: number;
  readonly balancers: Readonly<Record<'leaders' | 'peers', BalancerSnapshot>>;
  /** Without those that were removed. */
  readonly stores: readonly StoreSnapshot[];
  readonly regions: readonly ReportedRegion[];
  readonly operators: readonly OperatorSnapshot[];
}

/** Is given each snapshot, or why there is none. Returns whether it needs another. */
export type SnapshotObserver = (snapshot: PdSnapshot | string, nowUs: number) => boolean;

export function snapshotOf(
  { cluster, operators, scheduling, isPrepared }: Coordinator,
  nameOf: (store: number) => string,
  nowUs: number,
): PdSnapshot {
  const { maxReplicas, maxStoreDownTimeUs, megabyteBytes } = cluster.config;
  const balancer = (name: string): BalancerSnapshot => ({
    hasStarted: isPrepared,
    whyExempt: scheduling.names().includes(name) ? undefined : `${name} is disabled`,
  });
  return {
    maxReplicas,
    maxStoreDownTimeUs,
    tolerance: 0,
    balancers: {
      leaders: balancer('balance-leader-scheduler'),
      peers: balancer('balance-region-scheduler'),
    },
    stores: cluster.stores.map((store) => ({
      id: store.id,
      name: nameOf(store.id),
      state: store.state(nowUs),
      isBusy: false,
    })),
    regions: cluster.scanRegions('', cluster.regionCount).map((report) => {
      const { peers } = report.region;
      return {
        id: report.region.id,
        leader: peers.find(({ id }) => id === report.leader)?.store,
        voters: peers.filter(({ role }) => role === 'voter').map(({ store }) => store),
        changing: peers.filter(({ role }) => role !== 'voter').map(({ store }) => store),
        pending: peers
          .filter(({ id }) => report.pendingPeers.includes(id))
          .map(({ store }) => store),
        hasDownPeer: report.downPeers.length > 0,
        size: report.approximateSizeBytes / megabyteBytes,
      };
    }),
    operators: [...operators.operators()].map((operator) => ({
      identity: operator,
      description: operator.description,
      region: operator.region,
      timeoutUs: operator.steps.reduce(
        (sum, { timeoutUs = fastStepUs }) => sum + timeoutUs(operator.bytes / megabyteBytes),
        0,
      ),
    })),
  };
}
