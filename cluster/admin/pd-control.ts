import type { AdminRequest } from '../pd/admin.ts';
import {
  type Coordinator,
  type PdMember,
  type RegionHeartbeat,
  whyNoScheduler,
} from '../pd/index.ts';
import { leaderStore, voterStores } from '../pd/inventory/region-view.ts';
import type {
  PdControl,
  PdView,
  Refusal,
  RegionOperation,
  RegionOperationProgress,
} from '../surface.ts';

/** The refusal while PD has no leader. */
const NO_LEADER: Refusal = 'PD has no leader';

/**
 * An administrator with `pd-ctl`, who sends requests to PD's leader. Schedulers are stored in etcd,
 * so that a later leader runs them too; operations on regions end with the leader that started
 * them.
 */
export class PdAdmin implements PdControl {
  /** @param leader the member that leads PD now */
  constructor(
    private readonly leader: () => PdMember | undefined,
    private readonly nowUs: () => number,
  ) {}

  addScheduler(name: string): Refusal | undefined {
    return this.changeSchedulers((coordinator) =>
      coordinator.scheduling.add(name, this.nowUs())
        ? undefined
        : (whyNoScheduler(name) ?? `${name} is already running`),
    );
  }

  /** Succeeds even if it is not running, because an earlier removal may not have been persisted. */
  removeScheduler(name: string): Refusal | undefined {
    return this.changeSchedulers((coordinator) => {
      coordinator.scheduling.remove(name);
      return undefined;
    });
  }

  schedulers(): readonly string[] | undefined {
    const member = this.leader();
    const running = member?.placement?.coordinator.scheduling.names();
    if (member === undefined || running === undefined) return undefined;
    return [...new Set([...running, ...member.savedSchedulers, ...member.pendingSchedulers])];
  }

  operate(
    operation: RegionOperation,
    key: string,
    pick: number,
  ): RegionOperationProgress | Refusal {
    const placement = this.leader()?.placement;
    if (placement === undefined) return NO_LEADER;
    const { coordinator } = placement;
    const request = requestFor(coordinator, operation, key, pick, this.nowUs());
    if (typeof request === 'string') return refused(operation, request);
    const refusal = placement.addOperator(request);
    if (refusal !== undefined) return refused(operation, refusal);
    const operator = coordinator.operators.operatorOf(request.region);
    const description = operator?.description ?? request.kind;
    return {
      description: `${description} of region ${request.region}`,
      status: () => operator?.status ?? 'started',
    };
  }

  request(request: AdminRequest): Refusal | undefined {
    const placement = this.leader()?.placement;
    return placement === undefined ? NO_LEADER : placement.addOperator(request);
  }

  transferLeader(member: number): void {
    this.leader()?.transferLeader(member);
  }

  movableLeaders(store: number): number | undefined {
    if (!this.leader()?.placement?.coordinator.isPrepared) return undefined;
    const isMovable = (region: RegionHeartbeat): boolean =>
      leaderStore(region) === store && voterStores(region).length > 1;
    return this.view()?.regions.filter(isMovable).length;
  }

  view(): PdView | undefined {
    const cluster = this.leader()?.placement?.coordinator.cluster;
    if (cluster === undefined) return undefined;
    const stores = cluster.stores.map((store) => ({
      id: store.id,
      state: store.state(this.nowUs()),
      regions: store.regionCount,
      leaders: store.leaders.size,
    }));
    return { regions: cluster.scanRegions('', cluster.regionCount), stores };
  }

  private changeSchedulers(
    change: (coordinator: Coordinator) => Refusal | undefined,
  ): Refusal | undefined {
    const member = this.leader();
    const placement = member?.placement;
    if (member === undefined || placement === undefined) return NO_LEADER;
    const refusal = change(placement.coordinator);
    if (refusal !== undefined) return refusal;
    member.setSchedulers(placement.coordinator.scheduling.names());
    placement.arm();
    return undefined;
  }
}

/** PD has a leader, but the operation is impossible. */
function refused(operation: RegionOperation, why: Refusal): RegionOperationProgress {
  return { description: operation, status: () => `refused: ${why}` };
}

/**
 * The request to PD, with stores and regions picked from the eligible ones; or why there is none.
 */
function requestFor(
  { cluster }: Coordinator,
  operation: RegionOperation,
  key: string,
  pick: number,
  nowUs: number,
): AdminRequest | Refusal {
  const region = cluster.regionByKey(key);
  if (region === undefined) return 'no region contains that key';
  const { id, peers } = region.region;
  const picked = <T>(candidates: readonly T[]): T | undefined =>
    candidates[pick % candidates.length];
  const hasPeer = (store: number): boolean => peers.some((peer) => peer.store === store);
  const up = cluster.stores.filter((store) => store.state(nowUs) === 'up').map((store) => store.id);
  switch (operation) {
    case 'transfer-leader': {
      const store = picked(peers.filter((peer) => peer.id !== region.leader))?.store;
      return store === undefined ? 'no other peer' : { kind: operation, region: id, store };
    }
    case 'move-region': {
      const to = picked(up.filter((store) => !hasPeer(store)));
      const from = picked(peers)?.store;
      if (to === undefined || from === undefined) return 'every store already has a peer of it';
      return { kind: 'move-peer', region: id, from, to };
    }
    case 'move-neighbour-in':
      return moveIn(cluster.neighbours(region), region, pick);
    case 'merge-with-sibling': {
      const target = picked(neighboursOf(cluster.neighbours(region)))?.region.id;
      return target === undefined ? 'no sibling' : { kind: 'merge-region', region: id, target };
    }
    case 'split':
      return { kind: 'split-region', region: id };
  }
}

type Neighbours = readonly (RegionHeartbeat | undefined)[];

function neighboursOf(neighbours: Neighbours): RegionHeartbeat[] {
  return neighbours.filter((neighbour) => neighbour !== undefined);
}

/** Moves a peer of a neighbouring region to a store that has a peer of this region. */
function moveIn(
  neighbours: Neighbours,
  { region }: RegionHeartbeat,
  pick: number,
): AdminRequest | Refusal {
  for (const { region: other } of neighboursOf(neighbours)) {
    const to = region.peers.find(({ store }) => !other.peers.some((peer) => peer.store === store));
    const from = other.peers[pick % other.peers.length];
    if (to === undefined || from === undefined) continue;
    return { kind: 'move-peer', region: other.id, from: from.store, to: to.store };
  }
  return 'the neighbours are already on the same stores';
}
