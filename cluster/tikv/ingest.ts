/**
 * Physical import: a region ingests externally sorted records in one log entry, without locks,
 * latches or checks of single keys. TiDB Lightning and IMPORT INTO load empty tables this way.
 * Source: TiKV `sst_importer`, `IngestSst` in `raftstore::store::fsm::apply`.
 */
import type { Engine } from './columns/engine.ts';
import type { SortedRun } from './columns/sorted-run.ts';
import { boundsIn } from './region/snapshot.ts';
import type { RegionInfo } from './request.ts';

/**
 * Either every peer ingests the run, or none does because a write or a duplicate request added
 * records first. The client then retries, and that response gives the reason.
 */
export function ingest(engine: Engine, region: RegionInfo, run: SortedRun): boolean {
  if (recordsIn(engine, region, run) > 0) return false;
  const tree = engine.tree(run.space);
  tree.replace(...boundsIn(tree, region), run.leaves);
  return true;
}

/** Records that a region has in the space of a run. */
export function recordsIn(engine: Engine, region: RegionInfo, { space }: SortedRun): number {
  const tree = engine.tree(space);
  return tree.countRecords(...boundsIn(tree, region));
}
