import type { PlannedFault } from '../../../nemesis/fault.ts';
import {
  type ArmedFault,
  integerParameter,
  stringParameter,
} from '../../../nemesis/inject/handler.ts';
import { type PdApi, type PdRegion, votersOf } from './pd-api.ts';
import { RetriedRequest } from './retried-request.ts';

/** A key in the region that tipocket works on: the first one of a cluster with tables. */
const KEY = '0';

export const FIRST_REGION_ONLY = 'only the first region is supported: use --nemesis=leader-shuffle';

/** Has PD start one operator on the first region. It is idle unless that region then changes. */
export function regionOperation(pd: PdApi, planned: PlannedFault): ArmedFault {
  const operation = stringParameter(planned, 'operation');
  let pick = integerParameter(planned, 'pick', 0);
  let effect = '';
  let hasEnded = false;
  let region = 0;
  let before = '';
  const change = new RetriedRequest(async () => {
    if (stateOf(await pd.regionById(region)) === before)
      throw new Error('the region did not change');
  });
  const request = new RetriedRequest(async () => {
    if ('region' in planned.parameters) throw new Error(FIRST_REGION_ONLY);
    // PD refuses a store that has just restarted, so each attempt takes the next one.
    const operator = await operatorFor(pd, operation, pick++);
    if (!operator) throw new Error(`no store or region is eligible for ${operation}`);
    region = operator.region_id ?? operator.source_region_id;
    before = stateOf(await pd.regionById(region));
    await pd.addOperator(operator);
    effect = `${operator.name} of region ${region}`;
    void change.start();
  });
  return {
    hit: planned.target,
    inject: () => void request.start(),
    heal() {
      request.cancel();
      change.cancel();
      hasEnded = !request.isPending;
    },
    isActive: () => request.hasSucceeded,
    isOver: () => hasEnded,
    trouble: () => request.error,
    whyIdle: () =>
      change.hasSucceeded
        ? undefined
        : 'PD accepted the operator, but the region was not seen to change',
    effect: () => effect,
  };
}

function stateOf(region: PdRegion | undefined): string {
  return JSON.stringify([region?.epoch, region?.leader?.store_id]);
}

/**
 * The request body for an operation on the first region. `pick` selects among the eligible stores
 * or regions; undefined if there is none.
 */
async function operatorFor(pd: PdApi, operation: string, pick: number) {
  const region = await pd.regionOf(KEY);
  const { id, leader } = region;
  const picked = <T>(choices: readonly T[]): T | undefined => choices[pick % choices.length];
  if (operation === 'transfer-leader') {
    const to = picked(votersOf(region).filter((store) => store !== leader?.store_id));
    return to === undefined ? undefined : { name: operation, region_id: id, to_store_id: to };
  }
  if (operation === 'merge-with-sibling') {
    const target = picked(await pd.siblings(region));
    return target && { name: 'merge-region', source_region_id: id, target_region_id: target.id };
  }
  if (operation !== 'move-region' && operation !== 'move-neighbour-in') {
    return { name: 'split-region', region_id: id, policy: 'approximate' };
  }
  for (const moved of operation === 'move-region' ? [region] : await pd.siblings(region)) {
    const current = votersOf(moved);
    const isNew = (store: number): boolean => !current.includes(store);
    const from = picked(current);
    const to =
      moved === region ? picked((await pd.storesUp()).filter(isNew)) : votersOf(region).find(isNew);
    if (from === undefined || to === undefined) continue;
    return { name: 'transfer-peer', region_id: moved.id, from_store_id: from, to_store_id: to };
  }
  return undefined;
}
