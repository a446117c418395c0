/** The schedulers that act at random, to create churn. */

import type { Rng } from '../../sim/index.ts';
import { leaderTargets, regionSources, regionTargets } from '../filters.ts';
import type { RegionHeartbeat } from '../heartbeat.ts';
import { isIntact } from '../inventory/region-view.ts';
import { pick } from '../inventory/store-info.ts';
import {
  mergeOperators,
  movePeerOperator,
  transferLeaderOperator,
  unlessRefused,
} from '../operators/create-operator.ts';
import { OperatorKind, Priority, type RegionOperator } from '../operators/operator.ts';
import type { ScheduleContext } from '../schedule-context.ts';

const priority = Priority.high;

/**
 * Transfers the leadership of a random healthy region to a random eligible store that follows it.
 * These count as admin operators, so the leader limit does not slow the scheduler down. Source: PD
 * `schedulers/shuffle_leader.go`.
 */
export function shuffleLeader(context: ScheduleContext): readonly RegionOperator[] {
  const { cluster, rng } = context;
  const target = pick(rng, leaderTargets(context));
  if (target === undefined) return [];
  const region = cluster.randomRegion(target, 'followers', rng);
  if (region === undefined) return [];
  const purpose = { description: 'shuffle-leader', kind: OperatorKind.admin, priority };
  return unlessRefused(transferLeaderOperator(context, purpose, region, target.id));
}

/**
 * Visits the stores in random order until one follows, or else leads, a healthy and fully
 * replicated region. That peer moves to a random store without a peer of the region. Each move
 * copies the region, so the store limits throttle it. Source: PD `schedulers/shuffle_region.go`.
 */
export function shuffleRegion(context: ScheduleContext): readonly RegionOperator[] {
  const { cluster, config, rng } = context;
  const accept = (region: RegionHeartbeat): boolean => isIntact(region, config.maxReplicas);
  for (const source of shuffle(rng, regionSources(context))) {
    const region =
      cluster.randomRegion(source, 'followers', rng, accept) ??
      cluster.randomRegion(source, 'leaders', rng, accept);
    if (region === undefined) continue;
    const target = pick(rng, regionTargets(context, region));
    if (target === undefined) return [];
    const purpose = { description: 'shuffle-region', kind: OperatorKind.region, priority };
    return unlessRefused(movePeerOperator(context, purpose, region, source.id, target.id));
  }
  return [];
}

/**
 * Merges a random region that a random store leads with the next or the previous region. Unlike the
 * merge checker it ignores sizes and recent splits, so the next split check may split the result
 * again. Source: PD `schedulers/random_merge.go`.
 */
export function randomMerge(context: ScheduleContext): readonly RegionOperator[] {
  const { cluster, rng } = context;
  const store = pick(rng, regionSources(context));
  const region = store && cluster.randomRegion(store, 'leaders', rng);
  if (region === undefined) return [];
  const [before, behind] = cluster.neighbours(region);
  const target = rng.chance(1, 2) ? (before ?? behind) : (behind ?? before);
  if (target === undefined) return [];
  const purpose = { description: 'random-merge', kind: 0, priority };
  return unlessRefused(mergeOperators(context, purpose, region, target));
}

/** Fisher-Yates shuffle, in place. */
function shuffle<T>(rng: Rng, items: T[]): T[] {
  for (let last = items.length - 1; last > 0; last--) {
    const other = rng.nextInt(last + 1);
    [items[last], items[other]] = [items[other] as T, items[last] as T];
  }
  return items;
}
