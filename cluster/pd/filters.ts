/**
 * Which stores may give something, and which may get it. Schedulers choose at random among those
 * that pass. Left out, since no simulated store has them: labels, placement
 * rules, pauses, and reports of being busy, slow or full. Source: PD
 * `server/schedule/filter/filters.go`, `StoreStateFilter`.
 *
 * | | gone | removing | down | silent | limit | pending |
 * |---|---|---|---|---|---|---|
 * | leader source | no | | no | no | | |
 * | leader target | no | no | no | no | | |
 * | region source | | | | | remove | |
 * | region target | no | no | no | no | add | no |
 */

import type { RegionHeartbeat } from './heartbeat.ts';
import { peerOn } from './inventory/region-view.ts';
import type { StoreInfo } from './inventory/store-info.ts';
import type { ScheduleContext } from './schedule-context.ts';

export function leaderSources({ cluster, nowUs }: ScheduleContext): StoreInfo[] {
  return cluster.stores.filter((store) => !store.isDown(nowUs) && !store.isDisconnected(nowUs));
}

export function leaderTargets({ cluster, nowUs }: ScheduleContext): StoreInfo[] {
  return cluster.stores.filter((store) => store.state(nowUs) === 'up');
}

export function regionSources({ cluster, nowUs }: ScheduleContext): StoreInfo[] {
  return cluster.stores.filter((store) => store.removeLimit.isAvailable(nowUs));
}

/** Of those that have no peer of the region yet. */
export function regionTargets(context: ScheduleContext, region: RegionHeartbeat): StoreInfo[] {
  return leaderTargets(context).filter(
    ({ id, addLimit, pending }) =>
      addLimit.isAvailable(context.nowUs) &&
      pending.size <= context.config.maxPendingPeerCount &&
      peerOn(region, id) === undefined,
  );
}

/** The least score first; of equals, the least id. */
export function ranked(stores: StoreInfo[], score: (store: StoreInfo) => number): StoreInfo[] {
  const order = (a: StoreInfo, b: StoreInfo): number => score(a) - score(b) || a.id - b.id;
  // They mostly are ranked already, and to begin a sort costs more than to look.
  const isRanked = stores.every((store, i) => i === 0 || order(stores[i - 1] ?? store, store) < 0);
  return isRanked ? stores : stores.toSorted(order);
}
