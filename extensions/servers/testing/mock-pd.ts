import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

type Response = readonly [status: number, body: unknown];

function region(id: number, stores: readonly number[]) {
  const peers = stores.map((store) => ({ store_id: store, role_name: 'Voter' }));
  return { id, peers, leader: peers[0] };
}

/** PD serialises a missing region as an empty one, without `peers`. */
const NO_REGION = { id: 0, start_key: '', end_key: '', leader: { role_name: 'Voter' } };
const TIFLASH = { id: 9, state_name: 'Up', labels: [{ key: 'engine', value: 'tiflash' }] };
const STORES = [TIFLASH, ...[1, 2, 3, 4].map((id) => ({ id, state_name: 'Up' }))];

/** The HTTP API of PD v8.5 for two regions, as in server/api/ and pkg/response/ of its source. */
export class MockPd {
  readonly schedulers = new Set(['balance-leader-scheduler', 'balance-region-scheduler']);
  /** The types of the schedulers that are saved, but that a new leader has not loaded yet. */
  readonly unloaded = new Set<string>();
  readonly operators: unknown[] = [];
  readonly storeAddresses = new Map<number, string>();
  hasLeader = true;
  /** Its stores, the leader's first. */
  firstRegion = [1, 2, 3];
  /** Of the first region. */
  epoch = 1;
  maxReplicas = 3;
  /** A store that has just restarted, and may not lead yet. */
  restarted = 0;
  port = 0;
  private readonly server = createServer(async (request, response) => {
    let text = '';
    for await (const chunk of request) text += String(chunk);
    const route = `${request.method} ${request.url?.replace('/pd/api/v1', '')}`;
    const [status, body] = this.respond(route, JSON.parse(text || '{}'));
    response.writeHead(status).end(JSON.stringify(body));
  });

  static async start(): Promise<MockPd> {
    const pd = new MockPd();
    await once(pd.server.listen(0, '127.0.0.1'), 'listening');
    pd.port = (pd.server.address() as AddressInfo).port;
    return pd;
  }

  get address(): string {
    return `127.0.0.1:${this.port}`;
  }

  stop(): void {
    this.server.close();
    this.server.closeAllConnections();
  }

  private respond(
    route: string,
    body: { name: string; target_region_id?: number; to_store_id?: number },
  ): Response {
    if (!this.hasLeader) return [500, '[PD:apiutil:ErrRedirect]redirect failed'];
    const [, removed] = /^DELETE \/schedulers\/(.+)/.exec(route) ?? [];
    if (removed !== undefined) {
      if (this.schedulers.delete(removed)) return [200, 'The scheduler is removed.'];
      return [404, '[PD:scheduler:ErrSchedulerNotFound]scheduler not found'];
    }
    switch (route) {
      case 'GET /region/key/0':
      case 'GET /region/id/2':
        return [200, { ...region(2, this.firstRegion), epoch: { version: this.epoch } }];
      case 'GET /config/replicate':
        return [200, { 'max-replicas': this.maxReplicas }];
      case 'GET /config/schedule': {
        const saved = [...this.unloaded].map((type) => ({ type }));
        const limits = { 'leader-schedule-limit': 4, 'max-snapshot-count': 64 };
        return [200, { ...limits, ...(saved.length > 0 && { 'schedulers-v2': saved }) }];
      }
      case 'GET /regions/sibling/2':
        return [200, { count: 2, regions: [NO_REGION, region(8, [2, 3, 4])] }];
      case 'GET /regions/key?key=&end_key=&limit=10240':
        return [200, { regions: [region(2, this.firstRegion), region(8, [2, 3, 4])] }];
      case 'GET /stores': {
        const stores = STORES.map((store) => ({
          store: { ...store, address: this.storeAddresses.get(store.id) ?? '' },
        }));
        return [200, { stores }];
      }
      case 'GET /schedulers':
        return [200, [...this.schedulers]];
      case 'POST /schedulers':
        if (this.schedulers.has(body.name)) {
          return [500, '[PD:scheduler:ErrSchedulerExisted]scheduler existed'];
        }
        this.schedulers.add(body.name);
        return [200, 'The scheduler is created.'];
      case 'POST /operators':
        if (body.target_region_id === 0) return [500, 'region 0 not found'];
        if (body.to_store_id === this.restarted)
          return [500, 'cannot create operator: target leader is not allowed'];
        this.operators.push(body);
        return [200, 'The operator is created.'];
      default:
        return [404, '404 page not found'];
    }
  }
}
