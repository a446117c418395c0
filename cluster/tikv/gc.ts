import type { Engine } from './columns/engine.ts';
import { boundsIn } from './region/snapshot.ts';
import type { RegionInfo, RegionRange } from './request.ts';

/**
 * Drops a region's records that no reader at or after `safePoint` needs. Returns how many.
 *
 * Every peer of a region does this at the same log index. A record that is rewritten afterwards (to
 * set the overlapped-rollback flag) therefore finds the same state everywhere, and needs no GC
 * fence, unlike in TiKV, whose stores run GC independently.
 */
export function collectGarbage(engine: Engine, region: RegionRange, safePoint: number): number {
  engine.safePoint = Math.max(engine.safePoint, safePoint);
  let dropped = 0;
  for (const tree of engine.allTrees()) dropped += tree.gc(...boundsIn(tree, region), safePoint);
  return dropped;
}

/** Whether GC at this safe point would drop a deleted row of the region. */
export function holdsOldDelete(engine: Engine, region: RegionInfo, safePoint: number): boolean {
  let isFound = false;
  for (const tree of engine.allTrees()) {
    tree.eachLeaf(...boundsIn(tree, region), (leaf) => {
      isFound ||= leaf.hasDeleteUpTo(safePoint);
      return !isFound;
    });
  }
  return isFound;
}
