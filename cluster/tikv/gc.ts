import type { Engine } from './columns/engine.ts';
import { boundsIn } from './region/snapshot.ts';
import type { RegionInfo, RegionRange } from './request.ts';

/** A region is collected once it has this many versions per key or put (`gc.ratio-threshold`). */
const RATIO_THRESHOLD = 1.1;
/** Unlike in TiKV, a region with fewer records is always collected, so that short runs test GC. */
const ALWAYS_COLLECTED = 5000;

/**
 * Drops a region's records that no reader at or after `safePoint` needs. Returns how many.
 *
 * Every peer of a region does this at the same log index. A record that is rewritten afterwards (to
 * set the overlapped-rollback flag) therefore finds the same state everywhere, and needs no GC
 * fence, unlike in TiKV, whose stores run GC independently.
 */
export function collectGarbage(engine: Engine, region: RegionRange, safePoint: number): number {
  engine.safePoint = Math.max(engine.safePoint, safePoint);
  if (!needsGc(engine, region)) return 0;
  let dropped = 0;
  for (const tree of engine.treesIn(region))
    dropped += tree.gc(...boundsIn(tree, region), safePoint);
  return dropped;
}

/**
 * Rewriting every region in every round would cost more the larger a table is. All replicas have
 * the same records, so they decide alike. Source: TiKV `check_need_gc`.
 */
function needsGc(engine: Engine, region: RegionRange): boolean {
  const counts = { versions: 0, repeats: 0, nonPuts: 0 };
  for (const tree of engine.treesIn(region)) tree.countInto(counts, ...boundsIn(tree, region));
  const { versions, repeats, nonPuts } = counts;
  const useful = versions - Math.max(repeats, nonPuts);
  return versions < ALWAYS_COLLECTED || versions > RATIO_THRESHOLD * useful;
}

/** Whether GC at this safe point would drop a deleted row of the region. */
export function holdsOldDelete(engine: Engine, region: RegionInfo, safePoint: number): boolean {
  let isFound = false;
  for (const tree of engine.treesIn(region)) {
    tree.eachLeaf(...boundsIn(tree, region), (leaf) => {
      isFound ||= leaf.hasDeleteUpTo(safePoint);
      return !isFound;
    });
  }
  return isFound;
}
