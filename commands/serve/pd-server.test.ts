import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { FaultName } from '../../nemesis/fault-kinds.ts';
import { REGION_OPERATIONS } from '../../nemesis/fault-kinds.ts';
import type { ArmedFault } from '../../nemesis/inject/index.ts';
import { PdApi } from '../../runner/target/pd/pd-api.ts';
import { PD_FAULTS } from '../../runner/target/pd/pd-faults.ts';
import { HURRY_US } from './hurry.ts';
import { type PdServer, servePd } from './pd-server.ts';
import { liveWorld, type Serving, serve } from './serve.ts';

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

async function ask(path: string, request: RequestInit = {}): Promise<[number, unknown]> {
  const answer = await fetch(`http://${HOST}:${pd.port}/pd/api/v1${path}`, request);
  return [answer.status, await answer.json()];
}

describe('PD’s HTTP API of a served cluster', () => {
  test('lists members, stores and regions', async () => {
    const [, members] = await ask('/members');
    expect(members).toMatchObject({ members: [{ name: 'pd-0' }, {}, {}], leader: {} });
    const [, stores] = await ask('/stores');
    expect(stores).toMatchObject({
      count: 4,
      stores: new Array(4).fill({ store: { state_name: 'Up' } }),
    });
    const [, region] = await ask('/region/key/0');
    const [, regions] = await ask('/regions');
    expect(region).toMatchObject({ start_key: '', peers: [{ role_name: 'Voter' }, {}, {}] });
    expect(regions).toMatchObject({ regions: expect.arrayContaining([region]) });
  });

  test('accepts a key whose bytes are not UTF-8', async () => {
    expect(await ask('/region/key/t%80%')).toMatchObject([200, { id: expect.any(Number) }]);
  });

  test('refuses the requests that PD refuses, and names those not simulated', async () => {
    const body = JSON.stringify({ name: 'transfer-leader', region_id: 999_999, to_store_id: 1 });
    expect(await ask('/operators', { method: 'POST', body })).toEqual([500, 'no region 999999']);
    expect(await ask('/hotspot/stores')).toEqual([
      404,
      'Wavetank does not simulate GET /hotspot/stores of PD',
    ]);
    expect(await ask('/operators', { method: 'POST', body: '{' })).toEqual([
      400,
      'expected a JSON object',
    ]);
  });
});

/** A fault injected through PD's API. */
function armed(fault: FaultName, parameters: Record<string, string | number>): ArmedFault {
  const planned = { nemesis: 'hand', fault, target: 'pd', parameters, atUs: 0, untilUs: 1 };
  return PD_FAULTS[fault]?.(api, planned) as ArmedFault;
}

describe('faults that PD carries out are requested through that API', () => {
  test('a scheduler runs until it is removed', async () => {
    const fault = armed('scheduler', { scheduler: 'shuffle-leader-scheduler' });
    expect(fault.inForce()).toBe(false);
    fault.inject();
    await expect.poll(() => fault.inForce()).toBe(true);
    expect(await api.schedulers()).toContain('shuffle-leader-scheduler');
    fault.heal();
    await expect.poll(() => fault.isOver()).toBe(true);
    expect(await api.schedulers()).not.toContain('shuffle-leader-scheduler');
  });

  test.each(REGION_OPERATIONS)(
    '%s is started on the first region, or refused',
    async (operation) => {
      const fault = armed('region_operation', { operation, pick: 1 });
      fault.inject();
      await expect.poll(() => fault.inForce()).toBe(true);
      expect(fault.effect?.()).toMatch(/^[\w-]+ (of region \d+|refused: .+)$/);
    },
  );
});
