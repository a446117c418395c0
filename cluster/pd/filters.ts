/**
 * Which stores may be the source or the target of a leader or a peer. Schedulers choose among those
 * that pass. Not simulated: labels, placement rules, pauses, and stores that report being busy,
 * slow or full. Source: PD `server/schedule/filter/filters.go`, `StoreStateFilter`.
 *
 * | | gone | removing | down | silent | limit | pending | evicted |
 * |---|---|---|---|---|---|---|---|
 * | leader source | no | | no | no | | | |
 * | leader target | no | no | no | no | | | no |
 * | region source | | | | | remove | | |
 * | region target | no | no | no | no | add | no | |
 */

import type { RegionHeartbeat } from './heartbeat.ts';
import { peerOn } from './inventory/region-view.ts';
import type { StoreInfo } from './inventory/store-info.ts';
import type { ScheduleContext } from './schedule-context.ts';

export function leaderSources({ cluster, nowUs }: ScheduleContext): StoreInfo[] {
  return cluster.stores.filter((store) => !store.isDown(nowUs) && !store.isDisconnected(nowUs));
}

export function leaderTargets(context: ScheduleContext): StoreInfo[] {
  return storesUp(context).filter((store) => !context.isEvicted(store));
}

function storesUp({ cluster, nowUs }: ScheduleContext): StoreInfo[] {
  return cluster.stores.filter((store) => store.state(nowUs) === 'up');
}

export function regionSources({ cluster, nowUs }: ScheduleContext): StoreInfo[] {
  return cluster.stores.filter((store) => store.removeLimit.isAvailable(nowUs));
}

/** Only stores that have no peer of the region yet. */
export function regionTargets(context: ScheduleContext, region: RegionHeartbeat): StoreInfo[] {
  return storesUp(context).filter(
    ({ id, addLimit, pending }) =>
      addLimit.isAvailable(context.nowUs) &&
      pending.size <= context.config.maxPendingPeerCount &&
      peerOn(region, id) === undefined,
  );
}

/** Sorts by ascending score, then by id. */
export function ranked(stores: StoreInfo[], score: (store: StoreInfo) => number): StoreInfo[] {
  const order = (a: StoreInfo, b: StoreInfo): number => score(a) - score(b) || a.id - b.id;
  // They are usually sorted already, and checking is cheaper than starting a sort.
  const isRanked = stores.every((store, i) => i === 0 || order(stores[i - 1] ?? store, store) < 0);
  return isRanked ? stores : stores.toSorted(order);
}
