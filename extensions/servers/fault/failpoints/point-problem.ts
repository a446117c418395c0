import { CLIENT_POINTS } from '../../../../nemesis/faults/client-failpoints.ts';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import { REGION_LEADER, THERE } from '../../../../nemesis/faults/trigger-events.ts';

/** Why the point of a fault, or the event that it waits for, exists only in the simulation. */
export function pointProblem({ fault, target, after }: PlannedFault): string | undefined {
  const point = after && CLIENT_POINTS.get(after.event);
  if (after && !point) return 'real servers do not report the awaited event';
  if (fault === 'point' && !CLIENT_POINTS.has(target))
    return 'an ordinary tidb-server has no such failpoint';
  const needsRegion =
    target === REGION_LEADER || (target === THERE && fault === 'region_operation');
  return needsRegion && !point?.namesRegion
    ? 'TiDB does not log the region of the awaited event'
    : undefined;
}
