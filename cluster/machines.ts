/** The nodes of a cluster, and the storage that outlives each incarnation of a node. */
import { cached } from '../base/cached.ts';
import { bootstrapCluster, oneRange } from './bootstrap.ts';
import type { Invariants, TrueCauses } from './checks/index.ts';
import type { MemoryRecord } from './checks/memory/memory-record.ts';
import type { PdLeaders } from './inspect/leadership.ts';
import { TsoOutages } from './inspect/tso-outages.ts';
import {
  EtcdStorage,
  PdMember,
  RegionStorage,
  type ScheduleConfig,
  scheduleConfig,
} from './pd/index.ts';
import type { Bugs } from './shared/bugs.ts';
import { Dictionary } from './shared/columns/dictionary.ts';
import type { Costs } from './shared/costs.ts';
import type { Log } from './shared/log.ts';
import type { NodeKind } from './shared/node-kind.ts';
import type { Profile } from './shared/profiles.ts';
import { Disk, type Process, type SimWorld } from './sim/index.ts';
import type { ClusterOptions } from './surface.ts';
import { bootTidb, type ClusterFiles, type TidbShared } from './tidb/index.ts';
import { Store, StoreStorage } from './tikv/index.ts';
import { FlatCopies } from './tikv/reading/flat-copies.ts';

interface Node {
  readonly id: number;
  readonly name: string;
  readonly kind: NodeKind;
}

/** What every node is started with. */
interface Parts {
  readonly world: SimWorld;
  readonly profile: Profile;
  readonly costs: Costs;
  readonly bugs: Bugs;
  readonly shared: TidbShared;
  readonly replicas: number;
  readonly tidbFiles: ClusterFiles;
  readonly observer: Invariants;
  readonly pdLeaders: PdLeaders;
  readonly memoryRecord: MemoryRecord;
  readonly causeOf: TrueCauses['ofAttempt'];
  logOf(process: Process): Log;
}

export class Machines {
  list: readonly Node[];
  readonly dictionary = new Dictionary();
  readonly disks = new Map<number, Disk>();
  readonly stores = new Map<number, StoreStorage>();
  readonly regions = new Map<number, RegionStorage>();
  readonly etcd = new Map<number, EtcdStorage>();
  /** The latest incarnation of each store, and of each member of PD. */
  readonly running = new Map<number, Store>();
  readonly members = new Map<number, PdMember>();
  readonly outages = new TsoOutages();
  private lastId: number;
  private readonly tombstones = new Set<number>();
  private readonly flatCopies: FlatCopies | undefined;
  private readonly schedule: ScheduleConfig;
  private readonly peerDownUs: number | undefined;

  /** Creates the storage of a new cluster, but starts no node. */
  constructor(
    options: ClusterOptions,
    private readonly parts: Parts,
  ) {
    const { gcLifeTimeUs: _, ...delays } = options.background ?? {};
    const rules = { maxReplicas: parts.replicas, ...delays };
    this.schedule = scheduleConfig(options.scaleDenominator, rules, parts.profile.regions.mergeMib);
    this.peerDownUs = delays.maxStoreDownTimeUs;
    this.flatCopies = options.fastPath === false ? undefined : new FlatCopies();
    this.list = nodesOf(options);
    this.lastId = this.list.length;
    for (const id of this.ids('tikv')) this.stores.set(id, new StoreStorage(this.dictionary));
    for (const id of this.ids('pd')) {
      this.regions.set(id, new RegionStorage());
      this.etcd.set(id, new EtcdStorage());
    }
    bootstrapCluster(this.stores, this.regions.values(), oneRange(this.stores, parts.replicas));
  }

  ids(kind: NodeKind): number[] {
    return this.list.filter((node) => node.kind === kind).map((node) => node.id);
  }

  nextId(): number {
    return ++this.lastId;
  }

  startAll(): void {
    for (const node of this.list) this.boot(node);
  }

  start(id: number): void {
    this.boot(this.node(id));
  }

  kill(id: number): void {
    const { world, observer, shared } = this.parts;
    world.kill(id);
    const { kind } = this.node(id);
    if (kind === 'pd') this.outages.serving(id, false, world.nowUs);
    if (kind === 'tikv') observer.storeDied(id);
    if (kind === 'tidb') shared.rowLocks?.nodeDied();
  }

  join(kind: NodeKind, name: string): number {
    const node = { id: this.nextId(), name, kind };
    this.list = [...this.list, node];
    if (kind === 'tikv') this.stores.set(node.id, new StoreStorage(this.dictionary));
    this.boot(node);
    return node.id;
  }

  /** A long run retires hundreds of stores, which every audit would otherwise visit. */
  leave(id: number): void {
    this.stores.delete(id);
    this.running.delete(id);
    this.parts.shared.lockWaits.delete(id);
    this.list = this.list.filter((node) => node.id !== id);
  }

  private boot(node: Node): void {
    const process = this.parts.world.start(node.id, node.name);
    if (node.kind === 'pd') this.bootPd(process);
    else if (node.kind === 'tikv') this.bootStore(process);
    else {
      bootTidb({
        process,
        pdNodes: this.ids('pd'),
        shared: this.parts.shared,
        profile: this.parts.profile,
        costs: this.parts.costs,
        bugs: this.parts.bugs,
        log: this.parts.logOf(process),
        memoryObserver: this.parts.memoryRecord,
        clientObserver: this.parts.observer.clientObserver(this.parts.causeOf),
        ...this.parts.tidbFiles.of(node.name),
      });
    }
  }

  private bootPd(process: Process): void {
    const member = new PdMember({
      process,
      storage: this.etcd.get(process.node) as EtcdStorage,
      disk: this.diskOf(process.node),
      regions: this.regions.get(process.node) as RegionStorage,
      tombstones: this.tombstones,
      members: this.ids('pd'),
      observer: this.parts.pdLeaders,
      config: this.schedule,
      bugs: this.parts.bugs,
      onServing: (id, serving) => this.outages.serving(id, serving, this.parts.world.nowUs),
    });
    this.members.set(process.node, member);
  }

  private bootStore(process: Process): void {
    const store = new Store({
      process,
      storage: this.stores.get(process.node) as StoreStorage,
      disk: this.diskOf(process.node),
      costs: this.parts.costs,
      profile: this.parts.profile,
      bugs: this.parts.bugs,
      pdNodes: this.ids('pd'),
      observer: this.parts.observer,
      peerDownUs: this.peerDownUs,
      flatCopies: this.flatCopies,
    });
    this.running.set(process.node, store);
    this.parts.shared.lockWaits.set(process.node, store.locks);
  }

  private diskOf(id: number): Disk {
    const { syncMinUs: minUs, syncTailUs: tailUs } = this.parts.costs;
    return cached(this.disks, id, () => new Disk(this.parts.world, id, { minUs, tailUs }));
  }

  private node(id: number): Node {
    const node = this.list.find((other) => other.id === id);
    if (node === undefined) throw new Error(`there is no node ${id}`);
    return node;
  }
}

function nodesOf(options: ClusterOptions): Node[] {
  const kinds: readonly (readonly [NodeKind, number])[] = [
    ['pd', options.pd],
    ['tikv', options.tikv],
    ['tidb', options.tidb],
  ];
  const nodes: Node[] = [];
  for (const [kind, count] of kinds) {
    for (let i = 0; i < count; i++) {
      nodes.push({ id: nodes.length + 1, name: `${kind}-${i}`, kind });
    }
  }
  return nodes;
}
