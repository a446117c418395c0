interface Peer {
  readonly store_id?: number;
}

export interface PdRegion {
  /** 0 in the empty region that PD returns in place of a missing one. */
  readonly id: number;
  readonly peers?: readonly Peer[];
  /** Without a store while the region has no leader. */
  readonly leader?: Peer;
}

const TIMEOUT_MS = 5_000;
const NOT_FOUND = 404;
export const PD_ROOT = '/pd/api/v1';

/** Records the schedulers that Wavetank has to remove, so that the next start can after a kill. */
export interface SchedulerJournal {
  /** Called before PD is asked to add it. */
  adding(name: string): void | Promise<void>;
  removed(name: string): void | Promise<void>;
}

class PdError extends Error {
  constructor(
    readonly status: number,
    body: string,
  ) {
    super(`PD responded with ${status}: ${body.trim()}`);
  }
}

/** A client of PD's HTTP API. Any member will do: followers forward requests to the leader. */
export class PdApi {
  /** Only these schedulers are ever removed. */
  private readonly added = new Set<string>();
  private readonly preexisting = new Set<string>();
  private readonly additions = new Set<Promise<void>>();

  /** @param addresses `host:port` of each member, separated by commas */
  constructor(
    private readonly addresses: string,
    private readonly journal?: SchedulerJournal,
  ) {}

  async leader(): Promise<string> {
    const { leader } = await this.request<{ leader?: { name: string } }>('GET', '/members');
    if (leader === undefined) throw new Error('PD has no leader');
    return leader.name;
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
  async addScheduler(name: string): Promise<void> {
    const addition = this.addUnlessPreexisting(name);
    this.additions.add(addition);
    await addition.finally(() => this.additions.delete(addition));
  }

  /** Takes responsibility for a scheduler that a killed run added. */
  adoptScheduler(name: string): void {
    this.added.add(name);
    this.preexisting.delete(name);
  }

  /** Does nothing unless Wavetank added the scheduler. */
  async removeScheduler(name: string): Promise<void> {
    if (!this.added.has(name)) return;
    try {
      await this.request('DELETE', `/schedulers/${encodeURIComponent(name)}`);
    } catch (error) {
      if (!(error instanceof PdError && error.status === NOT_FOUND)) throw error;
    }
    if ((await this.schedulers()).includes(name)) throw new Error(`PD still runs ${name}`);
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

  /** The TiKV stores that are up. TiFlash stores cannot hold voters. */
  async storesUp(): Promise<readonly number[]> {
    interface Store {
      readonly id: number;
      readonly state_name: string;
      readonly labels?: readonly { readonly key: string; readonly value: string }[];
    }
    const { stores } = await this.request<{ stores: { store: Store }[] }>('GET', '/stores');
    const isTiFlash = ({ labels = [] }: Store): boolean =>
      labels.some(({ key, value }) => key === 'engine' && value.startsWith('tiflash'));
    return stores
      .filter(({ store }) => store.state_name === 'Up' && !isTiFlash(store))
      .map(({ store }) => store.id);
  }

  /** As `pd-ctl operator add` does. */
  async addOperator(operator: object): Promise<void> {
    await this.request('POST', '/operators', operator);
  }

  private async addUnlessPreexisting(name: string): Promise<void> {
    if ((await this.preexistingSchedulers()).has(name)) throw new Error(`PD already ran ${name}`);
    await this.journal?.adding(name);
    this.added.add(name);
    const error = await this.request('POST', '/schedulers', { name }).then(
      () => new Error(`PD accepted ${name}, but does not list it`),
      (refusal: unknown) => refusal,
    );
    // The list decides: a request that failed may have been applied, or an earlier one.
    if (!(await this.schedulers()).includes(name)) throw error;
  }

  private async request<Result>(method: string, path: string, json?: object): Promise<Result> {
    const body = json === undefined ? null : JSON.stringify(json);
    let failure: Error | undefined;
    for (const member of this.addresses.split(',')) {
      try {
        const signal = AbortSignal.timeout(TIMEOUT_MS);
        const response = await fetch(`http://${member}${PD_ROOT}${path}`, { method, signal, body });
        const text = await response.text();
        if (response.ok) return JSON.parse(text || 'null');
        failure = new PdError(response.status, text);
      } catch (error) {
        // The response of another member says more than the silence of this one.
        const { message, cause } = error as Error;
        const reason = cause instanceof Error ? cause.message : message;
        failure ??= new Error(`cannot reach PD at ${member}: ${reason}`);
      }
    }
    throw failure;
  }
}
