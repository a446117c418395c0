export interface PdRegion {
  readonly id: number;
  readonly peers: readonly { readonly store_id: number }[];
  readonly leader: { readonly store_id: number };
}

const ANSWER_LIMIT_MS = 5_000;
export const PD_ROOT = '/pd/api/v1';

/** PD's HTTP API for faults. Any member will do: one that does not lead hands requests on. */
export class PdApi {
  private readonly added = new Set<string>();

  /** @param addresses `host:port` of each member, with commas between them */
  constructor(private readonly addresses: string) {}

  async leader(): Promise<string> {
    const { leader } = await this.ask<{ leader?: { name: string } }>('GET', '/members');
    if (leader === undefined) throw new Error('PD has no leader');
    return leader.name;
  }

  async schedulers(): Promise<readonly string[]> {
    return this.ask('GET', '/schedulers');
  }

  async addScheduler(name: string): Promise<void> {
    this.added.add(name);
    await this.ask('POST', '/schedulers', { name });
  }

  async removeScheduler(name: string): Promise<void> {
    await this.ask('DELETE', `/schedulers/${name}`);
    this.added.delete(name);
  }

  /** Removes the schedulers that were added here and are still there; answers whether it could. */
  async restore(): Promise<boolean> {
    for (const name of this.added) await this.removeScheduler(name).catch(() => undefined);
    return this.added.size === 0;
  }

  async regionOf(key: string): Promise<PdRegion> {
    return this.ask('GET', `/region/key/${encodeURIComponent(key)}`);
  }

  async siblings({ id }: PdRegion): Promise<readonly PdRegion[]> {
    const found = await this.ask<{ regions: PdRegion[] | null }>('GET', `/regions/sibling/${id}`);
    return found.regions ?? [];
  }

  async storesUp(): Promise<readonly number[]> {
    type Store = { readonly store: { id: number; state_name: string } };
    const { stores } = await this.ask<{ stores: Store[] }>('GET', '/stores');
    return stores.filter(({ store }) => store.state_name === 'Up').map(({ store }) => store.id);
  }

  /** Has PD do something to a region, as `pd-ctl operator add` does. */
  async operate(operator: object): Promise<void> {
    await this.ask('POST', '/operators', operator);
  }

  private async ask<Answer>(method: string, path: string, json?: object): Promise<Answer> {
    const body = json === undefined ? null : JSON.stringify(json);
    let trouble: unknown;
    for (const member of this.addresses.split(',')) {
      try {
        const signal = AbortSignal.timeout(ANSWER_LIMIT_MS);
        const answer = await fetch(`http://${member}${PD_ROOT}${path}`, { method, signal, body });
        const text = await answer.text();
        if (answer.ok) return JSON.parse(text || 'null');
        trouble = new Error(`PD answers ${answer.status}: ${text.trim()}`);
      } catch (error) {
        trouble = error;
      }
    }
    throw trouble;
  }
}
