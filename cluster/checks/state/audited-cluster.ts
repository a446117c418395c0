import type { EtcdStorage, PdMember, RegionStorage } from '../../pd/index.ts';
import type { SimWorld } from '../../sim/index.ts';
import type { TidbShared } from '../../tidb/index.ts';
import type { PeerStorage, Store, StoreStorage } from '../../tikv/index.ts';
import type { Peer } from '../../tikv/peer.ts';
import type { Invariants } from '../events/invariants.ts';
import type { AuditLog } from './audit-log.ts';

/** The parts of a cluster that audits read. Maps are by node id. */
export interface AuditedCluster {
  readonly world: SimWorld;
  readonly disks: ReadonlyMap<number, StoreStorage>;
  /** The latest incarnations, even if they are dead. */
  readonly stores: ReadonlyMap<number, Store>;
  readonly members: ReadonlyMap<number, PdMember>;
  readonly etcd: ReadonlyMap<number, EtcdStorage>;
  readonly routes: ReadonlyMap<number, RegionStorage>;
  readonly tidb: TidbShared;
  readonly invariants: Invariants;
}

/** The input of every audit. */
export interface Audit {
  readonly cluster: AuditedCluster;
  readonly log: AuditLog;
}

/** An initialized replica of a region. */
export interface Replica {
  readonly store: number;
  readonly name: string;
  readonly disk: StoreStorage;
  readonly storage: PeerStorage;
  /** Undefined while its store is down. */
  readonly peer: Peer | undefined;
}

/** The replicas of one region; the first has applied the most, so its metadata is the region's. */
export type Replicas = readonly [Replica, ...Replica[]];

/** The regions as the disks of the stores have them, bypassing PD. */
export interface Regions {
  /** Includes regions that have been merged away, as long as a replica does not know it. */
  readonly byId: ReadonlyMap<number, Replicas>;
  /** The regions that exist now, in key order. It ends early if there is a gap. */
  readonly current: readonly Replicas[];
}

export function regionsOf(cluster: AuditedCluster): Regions {
  const byId = new Map<number, Replicas>();
  for (const disk of cluster.disks.values()) {
    for (const id of disk.peers.keys()) {
      const replicas = byId.has(id) ? undefined : replicasOf(cluster, id);
      if (replicas !== undefined) byId.set(id, replicas);
    }
  }
  return { byId, current: currentOf([...byId.values()]) };
}

/** Undefined if no store has an initialized replica. */
export function replicasOf(
  { disks, stores, invariants }: AuditedCluster,
  region: number,
): Replicas | undefined {
  let replicas: [Replica, ...Replica[]] | undefined;
  for (const [store, disk] of disks) {
    const storage = disk.peers.get(region);
    if (storage?.initialised !== true) continue;
    const raft = stores.get(store)?.raft;
    const peer = raft?.process.alive === true ? raft.peers.get(region) : undefined;
    const replica = { store, name: invariants.nameOf(store), disk, storage, peer };
    if (replicas === undefined) replicas = [replica];
    else if (storage.applied > replicas[0].storage.applied) replicas.unshift(replica);
    else replicas.push(replica);
  }
  return replicas;
}

/**
 * The only replica that has applied a split may then apply its own removal, which leaves the new
 * regions without their parent's half. Until another replica applies the split, the parent has all
 * of their keys.
 */
export function currentOf(regions: readonly Replicas[]): Replicas[] {
  const current = adjacentRegions(regions);
  if (current.at(-1)?.[0].storage.region.endKey === '') return current;
  const pending = new Set(regions.flatMap(idsOfUnappliedSplits));
  return adjacentRegions(regions.filter(([{ storage }]) => !pending.has(storage.region.id)));
}

/** The new regions of the splits that are in a replica's log, and that no replica has applied. */
function idsOfUnappliedSplits(replicas: Replicas): number[] {
  const ids: number[] = [];
  for (const { storage } of replicas) {
    for (let index = replicas[0].storage.applied + 1; index <= storage.log.lastIndex; index++) {
      const command = storage.log.at(index)?.payload;
      if (command?.kind === 'batch-split') ids.push(...command.ids.map(({ region }) => region));
    }
  }
  return ids;
}

/** Of the regions that start at one key, the one with the highest version owns it. */
function adjacentRegions(regions: readonly Replicas[]): Replicas[] {
  const byStart = new Map<string, Replicas>();
  for (const replicas of regions) {
    const { startKey, epoch } = replicas[0].storage.region;
    const rival = byStart.get(startKey)?.[0].storage.region.epoch.version ?? 0;
    if (epoch.version > rival) byStart.set(startKey, replicas);
  }
  const current: Replicas[] = [];
  for (let next = byStart.get(''); next !== undefined; ) {
    current.push(next);
    const { startKey, endKey } = next[0].storage.region;
    next = endKey > startKey ? byStart.get(endKey) : undefined;
  }
  return current;
}

/** The live peer that leads in the highest term. */
export function leaderOf(replicas: Replicas): Peer | undefined {
  let leader: Peer | undefined;
  for (const { peer } of replicas) {
    if (peer?.isLeader === true && peer.raft.term > (leader?.raft.term ?? 0)) leader = peer;
  }
  return leader;
}

/** The live peers that believe that they lead a region. */
export function claimedLeadersOf({ stores }: AuditedCluster, region: number): Peer[] {
  return [...stores.values()].flatMap(({ raft }) => {
    const peer = raft.peers.get(region);
    return raft.process.alive && peer?.isLeader === true ? peer : [];
  });
}

/** The PD member that holds the leader lease and schedules, if there is one. */
export function pdLeaderOf({ members, routes, world, invariants }: AuditedCluster) {
  for (const [node, { placement }] of members) {
    const isAlive = world.process(node)?.alive === true;
    if (placement === undefined || !isAlive || !invariants.pd.holdsLease(node)) continue;
    const { coordinator } = placement;
    return {
      node,
      name: invariants.nameOf(node),
      placement,
      coordinator,
      routes: routes.get(node) as RegionStorage,
    };
  }
  return undefined;
}

export type PdLeader = NonNullable<ReturnType<typeof pdLeaderOf>>;
