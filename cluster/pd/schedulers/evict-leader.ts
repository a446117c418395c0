import { leaderTargets } from '../filters.ts';
import { peerOn } from '../inventory/region-view.ts';
import { pick } from '../inventory/store-info.ts';
import { transferLeaderOperator, unlessRefused } from '../operators/create-operator.ts';
import { OperatorKind, Priority, type RegionOperator } from '../operators/operator.ts';
import type { ScheduleContext } from '../schedule-context.ts';

/** The id of the store follows, as in the request that removes an eviction from PD. */
export const EVICTION_PREFIX = 'evict-leader-scheduler-';

const PURPOSE = { description: 'evict-leader', kind: OperatorKind.leader, priority: Priority.high };

/**
 * Transfers a random leader of an evicted store to a random eligible follower, even if another peer
 * of the region is unhealthy. Source: PD `schedulers/evict_leader.go`.
 */
export function evictLeader(context: ScheduleContext): readonly RegionOperator[] {
  const { cluster, rng, isEvicted } = context;
  const source = pick(rng, cluster.stores.filter(isEvicted));
  const region = source && cluster.randomRegion(source, 'leaders', rng, () => true);
  if (region === undefined) return [];
  const followers = leaderTargets(context).filter(({ id }) => peerOn(region, id) !== undefined);
  const target = pick(rng, followers);
  return target ? unlessRefused(transferLeaderOperator(context, PURPOSE, region, target.id)) : [];
}
