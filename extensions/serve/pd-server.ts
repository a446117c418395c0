import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { unescape as percentDecoded } from 'node:querystring';
import { ifPossible } from '../../base/if-possible.ts';
import { UsageError } from '../../base/usage-error.ts';
import type { AdminRequest } from '../../cluster/pd/admin.ts';
import type { PdControl, PdView, SimulatedCluster } from '../../cluster/surface.ts';
import type { HostAndPort } from '../../runner/settings/address.ts';

/**
 * The part of PD's HTTP API that `pd-ctl`, tipocket and Wavetank's own faults use: members, stores,
 * regions, schedulers and operators of the simulated PD, in the JSON of the real one.
 */

type Body = Readonly<Record<string, unknown>>;

const ROOT = '/pd/api/v1';
const SCHEDULER_EXISTS = '[PD:scheduler:ErrSchedulerExisted]scheduler existed';
const SCHEDULER_NOT_FOUND = '[PD:scheduler:ErrSchedulerNotFound]scheduler not found';
/** PD returns this in place of the missing sibling of the first or last region. */
const NO_REGION = { id: 0, start_key: '', end_key: '', leader: { role_name: 'Voter' } };

export interface PdServer {
  readonly port: number;
  stop(): void;
}

/** Lets virtual time pass until a request has its response. */
type During = (request: Promise<PdResponse>) => Promise<PdResponse>;

/**
 * Opens PD's HTTP port on a cluster. Throws a `UsageError` if it cannot listen there.
 *
 * @param during needed for a cluster that is paused between requests
 */
export async function servePd(
  cluster: SimulatedCluster,
  where: HostAndPort,
  during: During = (request) => request,
): Promise<PdServer> {
  const { host, port } = where;
  const server = createServer(async (request, response) => {
    const [status, body] = await respond(cluster, request, during);
    response.writeHead(status, { 'content-type': 'application/json; charset=UTF-8' });
    response.end(`${JSON.stringify(body)}\n`);
  });
  await once(server.listen(port, host), 'listening').catch(({ message }: Error) => {
    throw new UsageError(`--pd-port: cannot listen on ${host}:${port}: ${message}`);
  });
  return {
    port: (server.address() as AddressInfo).port,
    stop() {
      server.close();
      server.closeAllConnections();
    },
  };
}

async function respond(
  cluster: SimulatedCluster,
  request: IncomingMessage,
  during: During,
): Promise<PdResponse> {
  const { method = '', url = '' } = request;
  const [path = ''] = url.split('?');
  let text = '';
  for await (const chunk of request) text += String(chunk);
  if (!path.startsWith(ROOT)) return [404, `expected a path below ${ROOT}`];
  const body = parsed(text);
  if (body === undefined) return [400, 'expected a JSON object'];
  const endpoint = `${method} ${path.slice(ROOT.length)}`;
  // A read takes no virtual time, so that it does not change a paused cluster.
  if (method === 'GET') return dispatch(cluster, endpoint, body);
  // A change happens inside an event, like the requests of PD's own clients.
  return during(
    new Promise((resolve) => {
      cluster.at(cluster.nowUs(), () => resolve(dispatch(cluster, endpoint, body)));
    }),
  );
}

function parsed(text: string): Body | undefined {
  if (text === '') return {};
  const value = ifPossible((): unknown => JSON.parse(text));
  return typeof value === 'object' && value !== null ? { ...value } : undefined;
}

type PdResponse = readonly [status: number, body: unknown];

function dispatch(cluster: SimulatedCluster, endpoint: string, body: Body): PdResponse {
  for (const [pattern, route] of Object.entries(routesOf(cluster, body))) {
    const match = new RegExp(`^${pattern}$`).exec(endpoint);
    if (match !== null) return route(percentDecoded(match[1] ?? ''));
  }
  return [404, `Wavetank does not simulate ${endpoint} of PD`];
}

type Route = (argument: string) => PdResponse;

/** Keyed by a pattern of method and path. */
function routesOf(cluster: SimulatedCluster, body: Body): Record<string, Route> {
  const { pdControl: pd } = cluster;
  const { name } = body;
  const done = (refusal: string | undefined, text: string): PdResponse =>
    refusal === undefined ? [200, text] : [500, refusal];
  const viewed = (read: (view: PdView) => unknown): PdResponse => {
    const view = pd.view();
    return view === undefined ? [503, 'no leader'] : [200, read(view)];
  };
  const list = (regions: readonly (Region | undefined)[]) => ({
    count: regions.length,
    regions: regions.map((region) => (region === undefined ? NO_REGION : regionJson(region))),
  });
  const runs = (scheduler: unknown): boolean | undefined =>
    pd.schedulers()?.includes(String(scheduler));
  const one = (isWanted: (region: Region['region']) => boolean): PdResponse =>
    viewed(
      ({ regions }) => regions.filter(({ region }) => isWanted(region)).map(regionJson)[0] ?? null,
    );
  return {
    'GET /members': () => [200, members(cluster)],
    'GET /schedulers': () => viewed(() => pd.schedulers()),
    'POST /schedulers': () =>
      done(
        runs(name) ? SCHEDULER_EXISTS : pd.addScheduler(String(name)),
        'The scheduler is created.',
      ),
    'DELETE /schedulers/([\\w-]+)': (it) =>
      runs(it) === false
        ? [404, SCHEDULER_NOT_FOUND]
        : done(pd.removeScheduler(it), 'The scheduler is removed.'),
    'GET /stores': () => viewed((view) => stores(view, cluster)),
    'GET /regions': () => viewed(({ regions }) => list(regions)),
    'GET /regions/sibling/(\\d+)': (id) =>
      viewed(({ regions }) => {
        const at = regions.findIndex(({ region }) => region.id === Number(id));
        return list(at < 0 ? [] : [regions[at - 1], regions[at + 1]]);
      }),
    'GET /region/id/(\\d+)': (id) => one((region) => region.id === Number(id)),
    'GET /region/key/(.+)': (key) =>
      one(({ startKey, endKey }) => startKey <= key && (endKey === '' || key < endKey)),
    'POST /operators': () => {
      const request = operatorOf(pd, body);
      const refusal = typeof request === 'string' ? request : pd.request(request);
      return done(refusal, 'The operator is created.');
    },
  };
}

function members(cluster: SimulatedCluster) {
  const all = cluster
    .nodes()
    .filter(({ kind }) => kind === 'pd')
    .map(({ id, name }) => ({ name, member_id: id, client_urls: [`http://${name}:2379`] }));
  const leader = all.find(({ member_id: id }) => id === cluster.pdLeader());
  return { members: all, leader, etcd_leader: leader };
}

const STATE_NAMES: Readonly<Record<PdView['stores'][number]['state'], string>> = {
  up: 'Up',
  disconnected: 'Disconnected',
  down: 'Down',
  offline: 'Offline',
  tombstone: 'Tombstone',
};

function stores({ stores: all }: PdView, cluster: SimulatedCluster) {
  const nodes = new Map(cluster.nodes().map(({ id, name }) => [id, name]));
  const listed = all.map(({ id, state, regions, leaders }) => ({
    store: { id, address: `${nodes.get(id)}:20160`, state_name: STATE_NAMES[state] },
    status: { leader_count: leaders, region_count: regions },
  }));
  return { count: listed.length, stores: listed };
}

type Region = PdView['regions'][number];

function regionJson({ region, leader, approximateSizeBytes, approximateKeys }: Region) {
  const peers = region.peers.map(({ id, store, role }) => ({
    id,
    store_id: store,
    role_name: role === 'learner' ? 'Learner' : 'Voter',
  }));
  return {
    id: region.id,
    start_key: hex(region.startKey),
    end_key: hex(region.endKey),
    epoch: { conf_ver: region.epoch.confVer, version: region.epoch.version },
    peers,
    leader: peers.find(({ id }) => id === leader),
    approximate_size: Math.round(approximateSizeBytes / 2 ** 20),
    approximate_keys: approximateKeys,
  };
}

/** Simulated keys consist of 16-bit units. */
function hex(key: string): string {
  return [...key]
    .map((unit) => unit.charCodeAt(0).toString(16).padStart(4, '0'))
    .join('')
    .toUpperCase();
}

/** Parses an operator of PD's API, or returns why it is not supported. */
function operatorOf(pd: PdControl, body: Body): AdminRequest | string {
  const { name, to_store_ids: wanted } = body;
  const id = (field: string): number => Number(body[field]);
  const region = id('region_id');
  switch (name) {
    case 'transfer-leader':
      return { kind: name, region, store: id('to_store_id') };
    case 'transfer-peer':
      return { kind: 'move-peer', region, from: id('from_store_id'), to: id('to_store_id') };
    case 'transfer-region':
      return moveTo(pd.view(), region, wanted);
    case 'merge-region':
      return { kind: name, region: id('source_region_id'), target: id('target_region_id') };
    case 'split-region':
      return { kind: name, region };
    default:
      return `unknown operator ${String(name)}`;
  }
}

/** Converts the wanted stores of a region to the move of one peer. */
function moveTo(view: PdView | undefined, id: number, wanted: unknown): AdminRequest | string {
  const to = Array.isArray(wanted) ? wanted.map(Number) : [];
  const peers = view?.regions.find(({ region }) => region.id === id)?.region.peers ?? [];
  const current = peers.map(({ store }) => store);
  const leaving = current.filter((store) => !to.includes(store));
  const joining = to.filter((store) => !current.includes(store));
  const [from, target] = [leaving[0], joining[0]];
  if (from === undefined || target === undefined || leaving.length + joining.length > 2) {
    return 'Wavetank moves one peer at a time';
  }
  return { kind: 'move-peer', region: id, from, to: target };
}
