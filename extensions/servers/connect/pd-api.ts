import { httpRequest } from './http-request.ts';

interface Peer {
  readonly store_id?: number;
  readonly role_name?: string;
}

export interface PdRegion {
  /** 0 in the empty region that PD returns in place of a missing one. */
  readonly id: number;
  /** Hexadecimal; empty: no bound. */
  readonly start_key?: string;
  readonly end_key?: string;
  readonly epoch?: { readonly conf_ver?: number; readonly version?: number };
  readonly peers?: readonly Peer[];
  /** Without a store while the region has no leader. */
  readonly leader?: Peer;
  readonly pending_peers?: readonly Peer[];
  readonly down_peers?: readonly unknown[];
  /** MiB. */
  readonly approximate_size?: number;
  /** Between its last two heartbeats. */
  readonly read_bytes?: number;
}

export interface PdStore {
  readonly id: number;
  readonly state_name: string;
  readonly address: string;
  readonly status_address?: string;
  readonly version?: string;
  readonly last_heartbeat_ts?: string;
  readonly region_count?: number;
  readonly region_size?: number;
  readonly region_score?: number;
  readonly leader_count?: number;
  readonly leader_score?: number;
  readonly is_busy?: boolean;
  readonly labels?: readonly { readonly key: string; readonly value: string }[];
}

export interface ListedMember {
  readonly name: string;
  readonly client_urls?: readonly string[];
}

/** The table `[schedule]` of PD's configuration. */
export interface PdSchedule {
  readonly [name: string]: unknown;
  readonly 'schedulers-v2'?: readonly { readonly type: string; readonly disable: boolean }[];
}

export type HexRange = readonly [start: string, end: string];

/** Whether its only label is a zone named after its node, which restricts no placement. */
export function isOwnZone({ labels = [] }: PdStore, node: string | undefined): boolean {
  return labels.length === 1 && labels[0]?.key === 'zone' && labels[0].value === node;
}

/** The stores of a region's voters. A peer that is being added is still a learner. */
export function votersOf({ peers = [] }: PdRegion): number[] {
  return peers.flatMap((peer) => (peer.role_name === 'Learner' ? [] : (peer.store_id ?? [])));
}

/** PD's own limit for one response. */
const MAX_REGIONS = 10_240;
const TIMEOUT_MS = 5_000;
const NOT_FOUND = 404;
const EVICTION = 'evict-leader-scheduler';
export const PD_ROOT = '/pd/api/v1';

/** Records the schedulers that Wavetank has to remove, so that the next start can after a kill. */
export interface SchedulerJournal {
  /** Called before PD is asked to add it. */
  adding(name: string): void | Promise<void>;
  removed(name: string): void | Promise<void>;
}

export class PdError extends Error {
  constructor(
    readonly status: number,
    body: string,
  ) {
    super(`PD responded with ${status}: ${body.trim()}`);
  }
}

function ignoreNotFound(error: unknown): undefined {
  if (error instanceof PdError && error.status === NOT_FOUND) return undefined;
  throw error;
}

/** A client of PD's HTTP API. Any member will do: followers forward requests to the leader. */
export class PdApi {
  /** By id, of the stores that PD has listed so far. */
  readonly storeAddresses = new Map<number, string>();
  /** Only these schedulers are ever removed. */
  private readonly added = new Set<string>();
  private readonly preexisting = new Set<string>();
  private readonly additions = new Set<Promise<void>>();
  private evictedStore = 0;
  /** Asked first, because a member that is paused or cut off costs a timeout. */
  private responsive: readonly string[] = [];

  /** @param addresses `host:port` of each member, separated by commas */
  constructor(
    private readonly addresses: string,
    private readonly journal?: SchedulerJournal,
  ) {}

  async leader(): Promise<ListedMember> {
    const { leader } = await this.request<{ leader?: ListedMember }>('GET', '/members');
    if (leader === undefined) throw new Error('PD has no leader');
    return leader;
  }

  /** As `pd-ctl member leader resign` does. */
  async resignLeader(): Promise<void> {
    await this.request('POST', '/leader/resign');
  }

  async schedulers(): Promise<readonly string[]> {
    const names = (await this.request<string[] | null>('GET', '/schedulers')) ?? [];
    if (!Array.isArray(names)) throw new Error(`${this.addresses} is not the HTTP API of PD`);
    return names;
  }

  /**
   * The schedulers that PD has run without Wavetank. They are remembered, because a new leader
   * lists them only after it has loaded them.
   */
  async preexistingSchedulers(): Promise<ReadonlySet<string>> {
    const ours = new Set(this.added);
    for (const name of await this.schedulers()) {
      if (!ours.has(name) && !this.added.has(name)) this.preexisting.add(name);
    }
    return this.preexisting;
  }

  /** Rejects for a scheduler that PD ran before: it is the user's, and must not be removed. */
  async addScheduler(name: string, settings: object = {}): Promise<void> {
    const addition = this.addUnlessPreexisting(name, settings);
    this.additions.add(addition);
    await addition.finally(() => this.additions.delete(addition));
  }

  /** Moves all leaders off a store, and keeps them away until `removeEviction` or `restore`. */
  async evictLeaders(store: number): Promise<void> {
    this.evictedStore = store;
    await this.addScheduler(EVICTION, { store_id: store });
  }

  async removeEviction(): Promise<void> {
    if (!this.added.has(EVICTION)) return;
    // This is TiUP's request. If it fails halfway, it leaves a scheduler without stores.
    await this.request('DELETE', `/schedulers/${EVICTION}-${this.evictedStore}`).catch(() => {});
    await this.removeScheduler(EVICTION);
  }

  /** Takes responsibility for a scheduler that a killed run added. */
  adoptScheduler(name: string): void {
    this.added.add(name);
    this.preexisting.delete(name);
  }

  /** Does nothing unless Wavetank added the scheduler. */
  async removeScheduler(name: string): Promise<void> {
    if (!this.added.has(name)) return;
    await this.request('DELETE', `/schedulers/${encodeURIComponent(name)}`).catch(ignoreNotFound);
    if ((await this.schedulers()).includes(name)) throw new Error(`PD still runs ${name}`);
    if (await this.isSaved(name)) throw new Error(`PD has not loaded ${name} yet`);
    this.added.delete(name);
    await this.journal?.removed(name);
  }

  /** Removes all schedulers that Wavetank added; resolves to those that are still there. */
  async restore(): Promise<readonly string[]> {
    await Promise.allSettled(this.additions);
    for (const name of this.added) await this.removeScheduler(name).catch(() => undefined);
    return [...this.added];
  }

  async regionOf(key: string): Promise<PdRegion> {
    const path = `/region/key/${encodeURIComponent(key)}`;
    const region = await this.request<PdRegion | null>('GET', path);
    if (!region?.id) throw new Error(`PD knows no region for key "${key}"`);
    return region;
  }

  async siblings({ id }: PdRegion): Promise<readonly PdRegion[]> {
    const path = `/regions/sibling/${id}`;
    const { regions } = await this.request<{ regions: (PdRegion | null)[] | null }>('GET', path);
    return (regions ?? []).filter((region): region is PdRegion => Boolean(region?.id));
  }

  /** Undefined once it has been merged into another. */
  async regionById(id: number): Promise<PdRegion | undefined> {
    const path = `/region/id/${id}`;
    const region = await this.request<PdRegion | null>('GET', path).catch(ignoreNotFound);
    return region?.id ? region : undefined;
  }

  /** The regions that overlap a range of hexadecimal keys. */
  async regionsIn([start, end]: HexRange): Promise<readonly PdRegion[]> {
    // Older versions accept only raw keys.
    const raw = (key: string): string => key.replaceAll(/../g, '%$&');
    const path = `/regions/key?key=${raw(start)}&end_key=${raw(end)}&limit=${MAX_REGIONS}`;
    return (await this.request<{ regions: PdRegion[] | null }>('GET', path)).regions ?? [];
  }

  async version(): Promise<string> {
    return (await this.request<{ version: string }>('GET', '/version')).version;
  }

  async maxReplicas(): Promise<number> {
    return (await this.request<{ 'max-replicas': number }>('GET', '/config/replicate'))[
      'max-replicas'
    ];
  }

  /** The TiKV stores. TiFlash stores cannot hold voters. */
  async stores(): Promise<readonly PdStore[]> {
    const { stores } = await this.request<{ stores: { store: PdStore; status?: object }[] }>(
      'GET',
      '/stores',
    );
    for (const { store } of stores) this.storeAddresses.set(store.id, store.address);
    const isTiFlash = ({ labels = [] }: PdStore): boolean =>
      labels.some(({ key, value }) => key === 'engine' && value.startsWith('tiflash'));
    return stores
      .map(({ store, status }) => ({ ...status, ...store }))
      .filter((store) => !isTiFlash(store));
  }

  async storesUp(): Promise<readonly number[]> {
    return (await this.stores()).filter((store) => store.state_name === 'Up').map(({ id }) => id);
  }

  /** PD moves its peers away, and then no longer lists it. */
  async removeStore(id: number): Promise<void> {
    await this.request('DELETE', `/store/${id}`);
  }

  schedule(): Promise<PdSchedule> {
    return this.request('GET', '/config/schedule');
  }

  /** As `pd-ctl config set` does. */
  async configure(values: Readonly<Record<string, unknown>>): Promise<void> {
    await this.request('POST', '/config', values);
  }

  async pausedSchedulers(): Promise<readonly string[]> {
    return (await this.request<string[] | null>('GET', '/schedulers?status=paused')) ?? [];
  }

  /** ADD INDEX pauses the scheduling of a key range, which outlasts a TiDB node that is killed. */
  async hasPausedRange(): Promise<boolean> {
    const path = '/config/region-label/rules';
    const rules = (await this.request<Pick<PdStore, 'labels'>[] | null>('GET', path)) ?? [];
    return rules.some(({ labels }) => labels?.some(({ key }) => key === 'schedule'));
  }

  /** The running ones, as `pd-ctl operator show` prints them. */
  async operators(): Promise<readonly string[]> {
    return (await this.request<string[] | null>('GET', '/operators')) ?? [];
  }

  /** As `pd-ctl operator add` does. */
  async addOperator(operator: object): Promise<void> {
    await this.request('POST', '/operators', operator);
  }

  moveLeader(region: number, store: number): Promise<void> {
    return this.addOperator({ name: 'transfer-leader', region_id: region, to_store_id: store });
  }

  /** As `pd-ctl operator remove` does. Rejects if the region has none. */
  async removeOperator(region: number): Promise<void> {
    await this.request('DELETE', `/operators/${region}`);
  }

  /** A new leader neither lists nor removes a saved scheduler until it has loaded it. */
  private async isSaved(name: string): Promise<boolean> {
    // The PD of `wavetank serve` has no such configuration, and its new leader loads nothing.
    const config = await this.schedule().catch(ignoreNotFound);
    const saved = config?.['schedulers-v2'] ?? [];
    // A default scheduler stays in this list after its removal, as disabled.
    return saved.some(({ type, disable }) => name === `${type}-scheduler` && !disable);
  }

  private async addUnlessPreexisting(name: string, settings: object): Promise<void> {
    if ((await this.preexistingSchedulers()).has(name)) throw new Error(`PD already ran ${name}`);
    await this.journal?.adding(name);
    this.added.add(name);
    const error = await this.request('POST', '/schedulers', { name, ...settings }).then(
      () => new Error(`PD accepted ${name}, but does not list it`),
      (refusal: unknown) => refusal,
    );
    // The list decides: a request that failed may have been applied, or an earlier one.
    if (!(await this.schedulers()).includes(name)) throw error;
  }

  private async request<Result>(method: string, path: string, json?: object): Promise<Result> {
    const body = json && JSON.stringify(json);
    let failure: Error | undefined;
    for (const member of new Set([...this.responsive, ...this.addresses.split(',')])) {
      try {
        const response = await httpRequest(
          `http://${member}${PD_ROOT}${path}`,
          TIMEOUT_MS,
          method,
          body,
        );
        const text = response.body.toString();
        if (response.isOk) {
          this.responsive = [member];
          return JSON.parse(text || 'null');
        }
        failure = new PdError(response.status, text);
      } catch (error) {
        // The response of another member says more than the silence of this one.
        failure ??= new Error(`cannot reach PD at ${member}: ${(error as Error).message}`);
      }
    }
    throw failure;
  }
}
