import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { REGION_OPERATIONS } from '../../../nemesis/faults/fault-kinds.ts';
import type { ArmedFault } from '../../../nemesis/inject/index.ts';
import { HURRY_US } from '../../serve/hurry.ts';
import { type PdServer, servePd } from '../../serve/pd-server.ts';
import { liveWorld, type Serving, serve } from '../../serve/serve.ts';
import { sampleFault } from '../fault/fault-support.ts';
import { armPdFault } from '../fault/pd/pd-faults.ts';
import { PdApi } from './pd-api.ts';

const HOST = '127.0.0.1';

let serving: Serving;
let pd: PdServer;
let api: PdApi;
beforeAll(async () => {
  const cluster = { seed: '1', tidb: 1, tikv: 4, pd: 3, profile: 'v8.5.0', bugs: [] } as const;
  serving = await serve({
    world: () => liveWorld({ ...cluster, scaleDenominator: 1 }),
    port: 0,
    host: HOST,
    hurryUs: HURRY_US,
    account: { user: 'root', password: '', plugin: 'mysql_native_password' },
    log: () => {},
    record: () => {},
    say: () => {},
  });
  pd = await servePd(serving.cluster, { host: HOST, port: 0 });
  api = new PdApi(`${HOST}:${pd.port}`);
});
afterAll(async () => {
  pd.stop();
  await serving.stop();
});

async function send(path: string, request: RequestInit = {}): Promise<[number, unknown]> {
  const response = await fetch(`http://${HOST}:${pd.port}/pd/api/v1${path}`, request);
  return [response.status, await response.json()];
}

describe('PD’s HTTP API of a served cluster', () => {
  test('lists members, stores and regions', async () => {
    const [, members] = await send('/members');
    expect(members).toMatchObject({ members: [{ name: 'pd-0' }, {}, {}], leader: {} });
    const [, stores] = await send('/stores');
    expect(stores).toMatchObject({
      count: 4,
      stores: new Array(4).fill({ store: { state_name: 'Up' } }),
    });
    const [, region] = await send('/region/key/0');
    const [, regions] = await send('/regions');
    expect(region).toMatchObject({ start_key: '', peers: [{ role_name: 'Voter' }, {}, {}] });
    expect(regions).toMatchObject({ regions: expect.arrayContaining([region]) });
  });

  test('returns an empty region for the missing left sibling of the first region', async () => {
    const { id } = await api.regionOf('0');
    const [, siblings] = await send(`/regions/sibling/${id}`);
    expect(siblings).toMatchObject({ count: 2, regions: [{ id: 0 }, {}] });
  });

  test('refuses to add a scheduler that runs, and to remove one that does not', async () => {
    const body = JSON.stringify({ name: (await api.schedulers())[0] });
    const [, added] = await send('/schedulers', { method: 'POST', body });
    const [removed] = await send('/schedulers/random-merge-scheduler', { method: 'DELETE' });
    expect([added, removed]).toEqual([expect.stringContaining('scheduler existed'), 404]);
  });

  test('accepts a key whose bytes are not UTF-8', async () => {
    expect(await send('/region/key/t%80%')).toMatchObject([200, { id: expect.any(Number) }]);
  });

  test('refuses the requests that PD refuses, and names those not simulated', async () => {
    const body = JSON.stringify({ name: 'transfer-leader', region_id: 999_999, to_store_id: 1 });
    expect(await send('/operators', { method: 'POST', body })).toEqual([500, 'no region 999999']);
    expect(await send('/hotspot/stores')).toEqual([
      404,
      'Wavetank does not simulate GET /hotspot/stores of PD',
    ]);
    expect(await send('/operators', { method: 'POST', body: '{' })).toEqual([
      400,
      'expected a JSON object',
    ]);
  });
});

function armed(fault: 'scheduler' | 'region_operation', parameters = {}): ArmedFault {
  const sample = sampleFault(fault, 'pd');
  const planned = { ...sample, parameters: { ...sample.parameters, ...parameters } };
  return armPdFault(api, planned) as ArmedFault;
}

describe('faults through that API', () => {
  const POLLING = { timeout: 20_000 };

  test('a scheduler runs until its fault is healed', async () => {
    const fault = armed('scheduler');
    fault.inject();
    await expect.poll(() => fault.isActive(), POLLING).toBe(true);
    expect(await api.schedulers()).toContain('shuffle-leader-scheduler');
    fault.heal();
    await expect.poll(() => fault.isOver(), POLLING).toBe(true);
    expect(await api.schedulers()).not.toContain('shuffle-leader-scheduler');
  });

  test('a leader transfer takes effect, and moves the leader of the first region', async () => {
    const leader = async () => (await api.regionOf('0')).leader?.store_id;
    const before = await leader();
    const fault = armed('region_operation');
    fault.inject();
    await expect.poll(() => fault.isActive(), POLLING).toBe(true);
    expect(fault.effect?.()).toMatch(/^transfer-leader of region \d+$/);
    await expect.poll(leader, POLLING).not.toBe(before);
  });

  test.each(REGION_OPERATIONS)('%s takes effect only if PD accepts it', async (operation) => {
    const fault = armed('region_operation', { operation, pick: 1 });
    fault.inject();
    await expect.poll(() => fault.isActive() || fault.trouble?.(), POLLING).toBeTruthy();
    fault.heal();
    const expected = fault.isActive()
      ? /^$/
      : /^PD responded with 500|^no store or region was eligible/;
    expect(fault.trouble?.()).toMatch(expected);
  });
});
