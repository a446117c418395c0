import { isFaultPoint } from '../shared/fault-points.ts';
import type { World } from '../sim/index.ts';
import type { ClusterCounters } from '../surface.ts';

/** The rare paths that a run has taken and the fault points that have fired, sorted by name. */
export function reachedIn({ points }: World): Pick<ClusterCounters, 'rarePaths' | 'faultPoints'> {
  const counts = [...points.counts].sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    rarePaths: Object.fromEntries(counts.filter(([name]) => !isFaultPoint(name))),
    faultPoints: Object.fromEntries(counts.filter(([name]) => isFaultPoint(name))),
  };
}
