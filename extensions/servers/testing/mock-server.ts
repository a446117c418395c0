import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { PdRegion } from '../connect/pd-api.ts';
import { serveFailpoints, serveSql } from './mock-tidb.ts';
import { recorded, recordedOfPd, recordedRegions } from './recordings.ts';
import { configProblems } from './release-configs.ts';

const [component, ...flags] = process.argv.slice(2);
const flag = (name: string): string | undefined =>
  flags.find((each) => each.startsWith(`${name}=`))?.slice(name.length + 1);

const schedulers = new Set<string>();
let isShuffled = false;
let isAudited = false;
/** By region, after a leader transfer. */
const leaders = new Map<number, object>();

/** PD responds before it has a leader. Here it gets one after the first request to its API. */
const HAS_LEADER = '../pd-0/has-leader';

function respond(method: string, path: string, body: string): unknown {
  const route = path.replace('/pd/api/v1/', '');
  if (route.startsWith('schedulers')) {
    if (method === 'POST') schedulers.add(JSON.parse(body).name);
    if (method === 'DELETE') schedulers.delete(route.replace('schedulers/', ''));
    isShuffled ||= schedulers.has('shuffle-leader-scheduler');
    return [...schedulers];
  }
  if (route === 'members')
    return { leader: { name: flag('--name'), client_urls: [flag('--advertise-client-urls')] } };
  if (route === 'operators') {
    if (method === 'GET') return [];
    const { region_id: region, to_store_id: store } = JSON.parse(body);
    leaders.set(region, { store_id: store });
  }
  if (route === 'config/region-label/rules') return [];
  if (route === 'config') isAudited = JSON.parse(body)['merge-schedule-limit'] === 0;
  if (route !== 'regions/key') return recordedOfPd(route) ?? {};
  const regions = recordedRegions(isShuffled ? 'regions, shuffled' : route);
  return {
    regions: regions.map((each) => ({
      ...each,
      ...(isAudited && repaired(each)),
      leader: leaders.get(each.id) ?? each.leader,
    })),
  };
}

/** The regions were recorded while peers moved. */
function repaired({ peers = [] }: PdRegion): Partial<PdRegion> {
  const kept = peers.filter(({ role_name: role }) => role === 'Voter' || role === 'IncomingVoter');
  return { peers: kept.map((peer) => ({ ...peer, role_name: 'Voter' })), pending_peers: [] };
}

const RELEASE = 'v8.5.5';
const { MOCK_COMMIT = 'None', MOCK_COVERAGE, GOCOVERDIR } = process.env;

if (flags.includes('--version') || flags.includes('-V')) {
  process.stdout.write(`Release Version: ${RELEASE}\nGit Commit Hash: ${MOCK_COMMIT}\n`);
} else {
  const config = readFileSync(flag('--config') as string, 'utf8');
  const [problem] = configProblems(String(component), RELEASE, config);
  if (problem !== undefined) throw new Error(problem);
  if (component === 'tikv' && !existsSync(HAS_LEADER))
    throw new Error('failed to get timestamp from PD');
  const time = new Date()
    .toISOString()
    .replaceAll('-', '/')
    .replace('T', ' ')
    .replace('Z', ' +00:00');
  appendFileSync(
    flag('--log-file') as string,
    `[${time}] [INFO] [main.go:1] ["Welcome to ${component}"]\n`,
  );
  const address = flag('--client-urls') ?? flag('--status-addr') ?? flag('--status') ?? '';
  let scrapes = 0;
  let dateMs = 0;
  createServer(async (request, response) => {
    const [path = ''] = String(request.url).split('?');
    const body = (await request.toArray()).join('');
    // As in TiKV's HTTP library, the date never goes back.
    dateMs = Math.max(dateMs, Date.now());
    response.setHeader('Date', new Date(dateMs).toUTCString());
    if (path.startsWith('/pd/') && !existsSync(HAS_LEADER)) {
      appendFileSync(HAS_LEADER, '');
      response.writeHead(503).end('no leader');
    } else if (path === '/metrics')
      response.end(recorded(`metrics-${scrapes++ === 0 ? 1 : 2}.txt`));
    else response.end(JSON.stringify(respond(String(request.method), path, body)));
  }).listen(Number(address.split(':').at(-1)), '127.0.0.1');
  // As in a Go program, only an exit by itself saves the counters. They are a profile here.
  if (MOCK_COVERAGE && GOCOVERDIR) {
    appendFileSync(`${GOCOVERDIR}/covmeta.1`, '');
    process.on('SIGTERM', () => {
      appendFileSync(`${GOCOVERDIR}/covcounters.1.${process.pid}`, `${MOCK_COVERAGE}\n`);
      process.exit(0);
    });
  }
  const { GO_FAILPOINTS_HTTP } = process.env;
  if (GO_FAILPOINTS_HTTP) serveFailpoints(GO_FAILPOINTS_HTTP);
  const socket = flags.includes('--initialize-secure') ? flag('--socket') : undefined;
  if (component === 'tidb')
    await serveSql(Number(flag('-P')), flag('--log-file') as string, socket);
}
