import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import {
  type ArmedFault,
  integerParameter,
  stringParameter,
} from '../../../../nemesis/inject/handler.ts';
import { type PdApi, PdError, type PdRegion, votersOf } from '../../connect/pd-api.ts';
import { RetriedRequest } from './retried-request.ts';

/** A key in the region that tipocket works on: the first one of a cluster with tables. */
const KEY = '0';

/** A plan may give an operation a fraction of a second, but a real one waits for heartbeats. */
const LEAST_MS = 8000;

/** The errors of a PD that cannot decide at present. All others refuse the operator. */
const UNAVAILABLE = /redirect|no leader|not bootstrapped/i;

/**
 * Has PD start one operator. It is idle if PD refuses it, or if the region does not change.
 *
 * @param regionId the region of an event
 */
export function regionOperation(pd: PdApi, planned: PlannedFault, regionId?: string): ArmedFault {
  const operation = stringParameter(planned, 'operation');
  const beganMs = performance.now();
  let pick = integerParameter(planned, 'pick', 0);
  let effect = '';
  let refusal: string | undefined;
  let hasEnded = false;
  let region = 0;
  let before = '';
  const change = new RetriedRequest(async () => {
    if (stateOf(await pd.regionById(region)) === before)
      throw new Error('the region did not change');
  });
  const request = new RetriedRequest(async () => {
    const aim = await regionFor(pd, planned, regionId);
    // PD refuses a store that has just restarted, so each attempt takes the next one.
    const operator = aim && (await operatorFor(pd, aim, operation, pick++));
    if (!operator) {
      refusal = 'no store or region was eligible for the operation';
      throw new Error(refusal);
    }
    region = operator.region_id ?? operator.source_region_id;
    before = stateOf(await pd.regionById(region));
    await pd.addOperator(operator).catch((error: Error) => {
      if (error instanceof PdError && !UNAVAILABLE.test(error.message)) refusal = error.message;
      throw error;
    });
    refusal = undefined;
    effect = `${operator.name} of region ${region}`;
    void change.start();
  });
  return {
    hit: planned.target,
    needsCluster: true,
    inject: () => void request.start(),
    heal() {
      request.cancel();
      const mayChange = request.hasSucceeded && !change.hasSucceeded;
      hasEnded = !request.isPending && !(mayChange && performance.now() < beganMs + LEAST_MS);
      if (hasEnded) change.cancel();
    },
    isActive: () => request.hasSucceeded,
    whyRefused: () => refusal,
    isOver: () => hasEnded,
    trouble: () => request.error,
    whyIdle: () =>
      change.hasSucceeded
        ? undefined
        : 'PD accepted the operator, but the region was not seen to change',
    effect: () => effect,
  };
}

/** Undefined if the region of an event has been merged since. */
async function regionFor(
  pd: PdApi,
  { parameters: { region: nth } }: PlannedFault,
  regionId: string | undefined,
): Promise<PdRegion | undefined> {
  if (regionId !== undefined) return pd.regionById(Number(regionId));
  if (typeof nth !== 'number') return pd.regionOf(KEY);
  const regions = await pd.regionsIn(['', '']);
  return regions[nth % regions.length];
}

function stateOf(region: PdRegion | undefined): string {
  return JSON.stringify([region?.epoch, region?.leader?.store_id]);
}

/**
 * The request body for an operation on a region. `pick` selects among the eligible stores
 * or regions; undefined if there is none.
 */
async function operatorFor(pd: PdApi, region: PdRegion, operation: string, pick: number) {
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
    // The policy `approximate` reads only SST files, and a test's data may not be flushed yet.
    return { name: 'split-region', region_id: id, policy: 'scan' };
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
