import type { PeerChangeRequest } from '../../cluster/pd/heartbeat.ts';
import type { BugName } from '../../cluster/shared/bugs.ts';
import type { PeerInfo, RegionInfo } from '../../cluster/tikv/request.ts';
import { keyOf } from '../mvcc/mvcc-world.ts';
import { TikvClient } from './tikv-client.ts';
import { TikvOracle } from './tikv-oracle.ts';
import { copiesOf } from './tikv-replicas.ts';
import { PD, TikvWorld } from './tikv-world.ts';

/** One event: its kind, and two numbers to choose with. */
export type TikvStep = readonly [kind: number, target: number, choice: number];

/** Upper bound of a step's `kind`, exclusive. */
export const TIKV_KINDS = 100;

const STORES = 4;
const KEYS = ['a', 'd', 'g', 'j', 'm', 'p', 's', 'v'];
const MS = 1000;
const SECOND = 1_000_000;
/** Time from the end of all faults until everything must work again, µs. */
const RECOVERY_US = 240 * SECOND;
/** Time from then until the copies must agree, µs. */
const REST_US = 300 * SECOND;

/**
 * Plays a random schedule on real stores: reads, writes, splits, merges and moves, while stores
 * die, lose power, are partitioned and have disks that stall. Then everything is healed, the
 * cluster must recover, and its replicas must agree. Returns the violations.
 */
export function playTikvChaos(
  seed: number,
  steps: readonly TikvStep[],
  bugs: readonly BugName[] = [],
): readonly string[] {
  const chaos = new Chaos(seed, new Set(bugs));
  for (const step of steps) {
    chaos.play(step);
    if (chaos.violations.length > 0) return chaos.violations;
  }
  chaos.settle();
  return chaos.violations;
}

class Chaos {
  private readonly world: TikvWorld;
  private readonly client: TikvClient;
  private readonly oracle = new TikvOracle();
  private readonly stalled = new Set<number>();

  constructor(seed: number, bugs: ReadonlySet<BugName>) {
    this.world = new TikvWorld(
      {
        stores: STORES,
        replicas: 3,
        splitAt: ['h', 'n'],
        profile: 'v8.5.0',
        // Logs are compacted after a few entries, so that snapshots are common.
        splitKeys: 800,
        seed: `${seed}`,
        tailUs: 300,
      },
      bugs,
    );
    this.client = new TikvClient(this.world);
  }

  get violations(): readonly string[] {
    const violated = this.world.events.filter(({ text }) => text.startsWith('VIOLATED'));
    return [...this.oracle.violations, ...violated.map(({ text }) => text)];
  }

  play([kind, target, choice]: TikvStep): void {
    const { world } = this;
    const node = (target % STORES) + 1;
    const key = KEYS[choice % KEYS.length] ?? '';
    if (kind < 20) this.put(key, choice % 9 === 0 ? node : undefined);
    else if (kind < 28) for (let i = 0; i < 30; i++) this.put(key, undefined);
    else if (kind < 42) this.get(key, choice % 5 === 0 ? node : undefined);
    else if (kind < 56) world.pass((choice % 20) * SECOND);
    else if (kind < 60) this.end(node, 'kill');
    else if (kind < 62) this.end(node, 'power-cut');
    else if (kind < 68) this.restart(node);
    else if (kind < 71) this.isolate(node, choice);
    else if (kind < 74) this.heal();
    else if (kind < 76) this.stall(node);
    else if (kind < 80) this.split(key, choice);
    else if (kind < 84) this.transfer(choice, target);
    else if (kind < 92) this.changeMembers(choice, target);
    else if (kind < 99) this.merge(choice);
    else for (let other = 1; other <= STORES; other++) this.end(other, 'power-cut');
    world.pass((choice % 7) * 3 * MS);
  }

  /** Heals everything, and demands that the cluster works again. */
  settle(): void {
    const { world } = this;
    this.heal();
    for (let node = 1; node <= STORES; node++) this.restart(node);
    const until = world.world.nowUs + RECOVERY_US;
    const served = new Set<string>();
    while (served.size < KEYS.length && world.world.nowUs < until) {
      for (const key of KEYS) {
        if (!served.has(key)) this.put(key, undefined, () => served.add(key));
      }
      world.pass(SECOND);
    }
    const unserved = KEYS.filter((key) => !served.has(key));
    if (unserved.length > 0) this.oracle.violations.push(`no store serves ${unserved.join(' ')}`);
    for (const key of KEYS) this.get(key, undefined);
    world.pass(REST_US);
    this.oracle.violations.push(...copiesOf(world));
  }

  private put(key: string, node: number | undefined, done: () => void = () => {}): void {
    const value = this.oracle.writes(key);
    const body = this.client.put([[key, `${value}`]]);
    this.client.request(
      body,
      at(key),
      node === undefined ? {} : { store: node },
      (reply, error) => {
        if (this.oracle.wrote(key, value, reply, error)) done();
      },
    );
    this.world.pass(MS);
  }

  private get(key: string, node: number | undefined): void {
    const least = this.oracle.reads(key);
    const to = node === undefined ? {} : { store: node };
    this.client.request(this.client.get(key), at(key), to, (reply) => {
      const { body } = reply ?? {};
      if (body?.kind !== 'get' || body.locked !== undefined) return;
      this.oracle.saw(key, least, body.value === undefined ? undefined : Number(body.value[0]));
    });
    this.world.pass(MS);
  }

  private end(node: number, how: 'kill' | 'power-cut'): void {
    if (this.world.store(node) !== undefined) this.world.end(node, how);
  }

  private restart(node: number): void {
    if (this.stalled.delete(node)) this.world.disk(node).lift('script');
    if (this.world.store(node) === undefined) this.world.start(node);
  }

  private stall(node: number): void {
    if (this.stalled.has(node)) return;
    this.stalled.add(node);
    this.world.disk(node).impose('script', { kind: 'stall' });
  }

  private isolate(node: number, choice: number): void {
    this.heal();
    const others = [1, 2, 3, 4, PD].filter((other) => other !== node);
    for (const other of others) {
      if (choice % 4 === 0 && other !== 1 + (choice % STORES)) continue;
      if (choice % 3 !== 0) this.world.cut(node, other);
      if (choice % 3 !== 1) this.world.cut(other, node);
    }
  }

  private heal(): void {
    for (const node of this.stalled) this.world.disk(node).lift('script');
    this.stalled.clear();
    this.world.heal();
  }

  private split(key: string, choice: number): void {
    const name = choice % 2 === 0 ? key : `${key}b`;
    const body = { kind: 'split-region', keys: [at(name)] } as const;
    this.client.request(body, at(name), {}, () => {});
  }

  private transfer(choice: number, target: number): void {
    const region = this.region(choice);
    const peer = region?.peers[target % region.peers.length];
    if (region === undefined || peer?.role !== 'voter') return;
    this.world.pd.push(region.id, { kind: 'transfer-leader', peer: peer.id });
  }

  private merge(choice: number): void {
    const all = this.world.pd.regions.all().map(({ region }) => region);
    const source = all[choice % all.length];
    const target = all[(choice % all.length) + (choice % 2 === 0 ? 1 : -1)];
    if (source === undefined || target === undefined) return;
    this.world.pd.push(source.id, { kind: 'merge', target });
  }

  /** The next step of moving some peer to another store. */
  private changeMembers(choice: number, target: number): void {
    const region = this.region(choice);
    if (region === undefined) return;
    const requests = changesFor(region, target, () => this.world.pd.allocate());
    if (requests !== undefined) this.world.pd.push(region.id, { kind: 'change-peer', requests });
  }

  private region(choice: number): RegionInfo | undefined {
    const all = this.world.pd.regions.all();
    return all[choice % all.length]?.region;
  }
}

function changesFor(
  { peers }: RegionInfo,
  target: number,
  allocate: () => number,
): PeerChangeRequest[] | undefined {
  const of = (role: PeerInfo['role']): PeerInfo[] => peers.filter((peer) => peer.role === role);
  if (of('incoming-voter').length + of('demoting-voter').length > 0) return [];
  const [learner] = of('learner');
  const voters = of('voter');
  const voter = voters[target % voters.length];
  if (voter === undefined) return undefined;
  if (learner === undefined) {
    const free = [1, 2, 3, 4].find((store) => !peers.some((peer) => peer.store === store));
    if (voters.length > 3 || free === undefined) return [{ kind: 'remove', peer: voter }];
    return [{ kind: 'add-learner', peer: { id: allocate(), store: free } }];
  }
  if (target % 4 === 0) return [{ kind: 'remove', peer: learner }];
  const promote: PeerChangeRequest = { kind: 'add-voter', peer: learner };
  return target % 4 === 1 ? [promote] : [promote, { kind: 'add-learner', peer: voter }];
}

function at(name: string): string {
  return keyOf(name).encoded;
}
