import type { RegionChanges, StoreShare } from '../../../../reports/model/real-cluster.ts';
import { type PdRegion, votersOf } from '../../connect/pd-api.ts';

const NO_CHANGES: RegionChanges = { leaderChanges: 0, peerMoves: 0, splits: 0, merges: 0 };

/** The regions of the case's tables, and their changes from one view of PD to the next. */
export class WorkloadRegions {
  changes = NO_CHANGES;
  /** The number of views so far. */
  views = 0;
  private regions = new Map<number, PdRegion>();

  get size(): number {
    return this.regions.size;
  }

  /** A region that only enters or leaves the view, as with a new table, is no change. */
  update(view: readonly PdRegion[]): void {
    const before = this.regions;
    const after = new Map(view.map((region) => [region.id, region]));
    const changes = { ...this.changes };
    for (const region of after.values()) {
      const old = before.get(region.id);
      if (old === undefined) {
        if (isWithinAny(region, before)) changes.splits++;
        continue;
      }
      const [from, to] = [old.leader?.store_id, region.leader?.store_id];
      if (from && to && from !== to) changes.leaderChanges++;
      changes.peerMoves += votersOf(region).filter(
        (store) => !votersOf(old).includes(store),
      ).length;
    }
    for (const old of before.values()) {
      if (!after.has(old.id) && isWithinAny(old, after)) changes.merges++;
    }
    this.regions = after;
    this.changes = changes;
    this.views++;
  }

  shareOf(store: number): StoreShare {
    const all = [...this.regions.values()];
    return {
      leaders: all.filter(({ leader }) => leader?.store_id === store).length,
      regions: all.filter((region) => votersOf(region).includes(store)).length,
    };
  }

  changesSince(earlier: RegionChanges): RegionChanges {
    const { leaderChanges, peerMoves, splits, merges } = this.changes;
    return {
      leaderChanges: leaderChanges - earlier.leaderChanges,
      peerMoves: peerMoves - earlier.peerMoves,
      splits: splits - earlier.splits,
      merges: merges - earlier.merges,
    };
  }
}

/** Sorts after every hexadecimal key. */
const NO_END = 'Z';

function isWithinAny(inner: PdRegion, others: ReadonlyMap<number, PdRegion>): boolean {
  for (const { start_key: start = '', end_key: end } of others.values()) {
    if (start <= (inner.start_key ?? '') && (inner.end_key || NO_END) <= (end || NO_END))
      return true;
  }
  return false;
}
