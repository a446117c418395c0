import { afterEach, beforeEach, expect, test } from 'vitest';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import type { ArmedFault } from '../../../../nemesis/inject/index.ts';
import { PdApi } from '../../connect/pd-api.ts';
import { MockPd } from '../../testing/mock-pd.ts';
import { armPdFault, inspectPd } from './pd-faults.ts';

const POLLING = { interval: 10 };

let pd: MockPd;
let api: PdApi;
beforeEach(async () => {
  pd = await MockPd.start();
  api = new PdApi(pd.address);
});
afterEach(() => pd.stop());

function planned(parameters: PlannedFault['parameters']): PlannedFault {
  const fault = 'scheduler' in parameters ? 'scheduler' : 'region_operation';
  return { nemesis: 'by-hand', fault, target: 'pd', parameters, atUs: 0, untilUs: 1 };
}

/** Injects a fault, and heals it at once. */
async function injectAndHeal(parameters: PlannedFault['parameters']): Promise<ArmedFault> {
  const fault = armPdFault(api, planned(parameters)) as ArmedFault;
  fault.inject();
  const heal = (): boolean => {
    // An operator's heal waits for a change of its region.
    if (fault.isActive()) pd.epoch++;
    fault.heal();
    return fault.isOver();
  };
  await expect.poll(heal, POLLING).toBe(true);
  return fault;
}

test.each([
  ['merge-with-sibling', { name: 'merge-region', source_region_id: 2, target_region_id: 8 }],
  ['move-neighbour-in', { name: 'transfer-peer', region_id: 8, from_store_id: 2, to_store_id: 1 }],
  ['move-region', { name: 'transfer-peer', region_id: 2, from_store_id: 1, to_store_id: 4 }],
])('%s ignores the missing left sibling and the TiFlash store', async (operation, operator) => {
  expect((await injectAndHeal({ operation, pick: 0 })).isActive()).toBe(true);
  expect(pd.operators).toEqual([operator]);
});

test.each([
  { operation: 'split', pick: 0 },
  { operation: 'transfer-leader', pick: 0 },
])('$operation takes no effect if PD refuses it or is unreachable', async (parameters) => {
  pd.hasLeader = false;
  const refused = await injectAndHeal(parameters);
  expect([refused.isActive(), refused.trouble?.()]).toEqual([false, expect.stringMatching(/500/)]);
  pd.stop();
  const unheard = await injectAndHeal(parameters);
  expect(unheard.isActive()).toBe(false);
  expect(unheard.trouble?.()).toContain(`cannot reach PD at ${pd.address}`);
});

test('a region operation is repeated until PD has a leader again', async () => {
  pd.hasLeader = false;
  const fault = armPdFault(api, planned({ operation: 'split', pick: 0 })) as ArmedFault;
  fault.inject();
  await expect.poll(() => fault.trouble?.(), POLLING).not.toBe('');
  pd.hasLeader = true;
  await expect.poll(() => fault.isActive(), POLLING).toBe(true);
});

test('a scheduler is observed and removed, however short its fault is', async () => {
  const before = [...pd.schedulers];
  expect((await injectAndHeal({ scheduler: 'shuffle-leader-scheduler' })).isActive()).toBe(true);
  expect([...pd.schedulers]).toEqual(before);
});

test('a scheduler that PD already ran takes no effect, and is never removed', async () => {
  const fault = await injectAndHeal({ scheduler: 'balance-leader-scheduler' });
  await api.restore();
  expect([fault.isActive(), fault.trouble?.()]).toEqual([
    false,
    'PD already ran balance-leader-scheduler',
  ]);
  expect(pd.schedulers).toContain('balance-leader-scheduler');
});

test('before the run, such a scheduler is a warning, and an unreachable PD a failure', async () => {
  const plan = { faults: [planned({ scheduler: 'balance-leader-scheduler' })] };
  const statuses = async () => (await inspectPd(api, plan)).map(({ status }) => status);
  expect(await statuses()).toEqual(['ok', 'warning']);
  pd.stop();
  expect(await statuses()).toEqual(['failed']);
});

test('a leader transfer tries another store, and is idle until its region changes', async () => {
  pd.restarted = 2;
  const fault = armPdFault(api, planned({ operation: 'transfer-leader', pick: 0 })) as ArmedFault;
  fault.inject();
  await expect.poll(() => fault.isActive(), POLLING).toBe(true);
  expect(pd.operators).toMatchObject([{ to_store_id: 3 }]);
  expect(fault.whyIdle?.()).toContain('the region was not seen to change');
  pd.firstRegion = [3, 1, 2];
  await expect.poll(() => fault.whyIdle?.(), POLLING).toBeUndefined();
});

test('an operator that PD declines is refused, but not one that finds no leader', async () => {
  const transfer = { operation: 'transfer-leader', pick: 0 };
  pd.restarted = 2;
  expect((await injectAndHeal(transfer)).whyRefused?.()).toContain('is not allowed');
  pd.hasLeader = false;
  expect((await injectAndHeal(transfer)).whyRefused?.()).toBeUndefined();
});

test('without a spare store, shuffling regions gets a warning with its remedy', async () => {
  const plan = { faults: [planned({ scheduler: 'shuffle-region-scheduler' })] };
  expect(await inspectPd(api, plan)).toHaveLength(1);
  pd.maxReplicas = 4;
  expect((await inspectPd(api, plan))[1]?.detail).toContain('--tikv-replicas=5');
});
