import type { MemoryUsage } from '../checks/memory/memory-record.ts';
import { isFaultPoint } from '../shared/fault-points.ts';
import type { RarePath } from '../shared/rare-paths.ts';
import type { SimWorld } from '../sim/index.ts';
import type { Reached } from '../surface.ts';

/** The rare paths that the memory record counts, by the name of their action. */
const MEMORY_PATHS: Readonly<Record<string, RarePath>> = {
  'rate-limit': 'memory.rate-limit',
  delegate: 'memory.delegate',
  spill: 'memory.spill',
  'sort-spill': 'memory.sort-spill',
  'agg-spill': 'memory.agg-spill',
  log: 'memory.log',
  cancel: 'memory.cancel',
  'server-kill': 'memory.server-kill',
};

/** The rare paths that a run has taken and the fault points that have fired, sorted by name. */
export function reachedIn({ points }: SimWorld, memory: MemoryUsage): Reached {
  const counts = [...points.counts];
  for (const [action, path] of Object.entries(MEMORY_PATHS)) {
    const times = memory.counts[action];
    if (times !== undefined) counts.push([path, times]);
  }
  counts.sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    rarePaths: Object.fromEntries(counts.filter(([name]) => !isFaultPoint(name))),
    faultPoints: Object.fromEntries(counts.filter(([name]) => isFaultPoint(name))),
  };
}
