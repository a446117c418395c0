/**
 * The balancing schedulers. A move must exceed a tolerance, or small differences would be moved
 * back and forth forever; running operators are taken into account in both directions. Source: PD
 * `schedulers/balance_leader.go`, `balance_region.go`, `balancePlan.shouldBalance`.
 */

import { leaderSources, leaderTargets, ranked, regionSources, regionTargets } from '../filters.ts';
import type { RegionHeartbeat } from '../heartbeat.ts';
import type { RoleOnStore } from '../inventory/basic-cluster.ts';
import { isHealthy, isReplicated, leaderStore } from '../inventory/region-view.ts';
import type { StoreInfo } from '../inventory/store-info.ts';
import {
  movePeerOperator,
  transferLeaderOperator,
  unlessRefused,
} from '../operators/create-operator.ts';
import { Influence, OperatorKind, type RegionOperator } from '../operators/operator.ts';
import type { ScheduleContext } from '../schedule-context.ts';

const BALANCE_LEADER = { description: 'balance-leader', kind: OperatorKind.leader };
const BALANCE_REGION = { description: 'balance-region', kind: OperatorKind.region };
/** Transfers in one run. */
const BATCH = 4;
/** Tolerance in leaders, applied to both the source and the target. */
const TOLERANCE = 5;
/** With fewer regions than this, empty ones are worth moving too. */
const SMALL_CLUSTER = 100;

/** One attempt to find an operator for a store. */
type Search = (store: StoreInfo) => RegionOperator | undefined;

/**
 * How many attempts a balancer makes for a store. After a failure the number is halved, down to
 * one; after a success it is reset to ten. Source: PD `retryQuota`.
 */
export class RetryQuota {
  private readonly limits = new Map<number, number>();

  attempt(store: StoreInfo, search: Search): RegionOperator | undefined {
    const limit = this.limits.get(store.id) ?? 10;
    for (let tries = 0; tries < limit; tries++) {
      const operator = search(store);
      if (operator === undefined) continue;
      this.limits.delete(store.id);
      return operator;
    }
    this.limits.set(store.id, Math.max(1, Math.floor(limit / 2)));
    return undefined;
  }
}

/**
 * Alternately transfers a leader away from the store with the most leaders, and to the store with
 * the fewest. The source must have over ten leaders more than the target.
 */
export function balanceLeader(context: ScheduleContext, quota: RetryQuota): RegionOperator[] {
  const { cluster, operators, rng, bugs } = context;
  if (bugs.has('pd.leadersNotBalanced')) return [];
  const influence = Influence.of(operators.operators());
  const found: RegionOperator[] = [];
  const underWay = (store: StoreInfo): number => influence.on(store.id).leaderCount;
  const score = (store: StoreInfo): number => store.leaders.size + underWay(store);
  const isFree = (one: RegionHeartbeat): boolean =>
    isHealthy(one) && !found.some(({ region }) => region === one.region.id);

  const transfer = (region: RegionHeartbeat, source: StoreInfo, target: StoreInfo) => {
    const left = source.leaders.size - Math.abs(underWay(source)) - TOLERANCE;
    if (left <= target.leaders.size + Math.abs(underWay(target)) + TOLERANCE) return undefined;
    return unlessRefused(transferLeaderOperator(context, BALANCE_LEADER, region, target.id))[0];
  };
  const give: Search = (source) => {
    const region = cluster.randomRegion(source, 'leaders', rng, isFree);
    if (region === undefined) return undefined;
    if (source.leaders.size <= 2 * TOLERANCE) return undefined;
    for (const target of ranked(leaderTargets(context), score)) {
      const operator = transfer(region, source, target);
      if (operator !== undefined) return operator;
    }
    return undefined;
  };
  const take: Search = (target) => {
    const region = cluster.randomRegion(target, 'followers', rng, isFree);
    const source = region && cluster.store(leaderStore(region));
    return source && transfer(region, source, target);
  };
  /** Tries the first of the stores. Returns those that are still worth trying. */
  const serve = (stores: StoreInfo[], search: Search): StoreInfo[] => {
    const operator = stores[0] && quota.attempt(stores[0], search);
    if (operator === undefined) return stores.slice(1);
    operator.influence(influence);
    found.push(operator);
    return stores;
  };

  let sources = leaderSources(context);
  let targets = leaderTargets(context);
  while (found.length < BATCH && sources.length + targets.length > 0) {
    const richestFirst = ranked(sources, (store) => -score(store));
    sources = serve(richestFirst, give);
    if (found.length < BATCH) targets = serve(ranked(targets, score), take);
  }
  return found;
}

/**
 * Looks for a movable peer, starting with the fullest store. It moves to the emptiest store that
 * has no peer of the region, if the source then still has more than the target. A store's score is
 * the total size of its regions; PD adjusts that for nearly full disks, which are not simulated.
 */
export function balanceRegion(context: ScheduleContext, quota: RetryQuota): RegionOperator[] {
  const { cluster, operators, bugs } = context;
  if (bugs.has('pd.peersNotBalanced')) return [];
  const influence = Influence.of(operators.operators());
  const underWay = (store: StoreInfo): number => influence.on(store.id).regionBytes;
  const score = (store: StoreInfo): number => store.regionBytes + underWay(store);
  // In regions: half a percent of those on the fullest store, but at least one.
  const tolerance = Math.max(1, ...cluster.stores.map(({ regionCount }) => regionCount / 200));

  const moveFrom: Search = (source) => {
    const region = movableRegion(context, source);
    if (region === undefined) return undefined;
    const tolerated = Math.max(region.approximateSizeBytes, cluster.averageRegionBytes) * tolerance;
    const left = source.regionBytes - Math.abs(underWay(source)) - tolerated;
    for (const target of ranked(regionTargets(context, region), score)) {
      if (left <= target.regionBytes + Math.abs(underWay(target)) + tolerated) continue;
      const operator = movePeerOperator(context, BALANCE_REGION, region, source.id, target.id);
      if (typeof operator !== 'string') return operator;
    }
    return undefined;
  };

  for (const source of ranked(regionSources(context), (store) => -score(store))) {
    const operator = quota.attempt(source, moveFrom);
    if (operator !== undefined) return [operator];
  }
  return [];
}

/** Pending peers come first, because they may mean that the store is overloaded. */
function movableRegion(context: ScheduleContext, source: StoreInfo): RegionHeartbeat | undefined {
  const { cluster, rng, config } = context;
  const isSmall = cluster.regionCount < SMALL_CLUSTER;
  const draw = (role: RoleOnStore) =>
    cluster.randomRegion(source, role, rng, (one) => {
      const isHealthyEnough = role === 'pending' ? one.downPeers.length === 0 : isHealthy(one);
      const isLargeEnough = isSmall || one.approximateSizeBytes > config.emptyRegionBytes;
      return isHealthyEnough && isLargeEnough && isReplicated(one, config.maxReplicas);
    });
  return draw('pending') ?? draw('followers') ?? draw('leaders');
}
