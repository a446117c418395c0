import { countBefore } from '../../../base/binary-search.ts';
import type { RegionInfo } from '../../tikv/request.ts';
import type { RegionRoute } from '../request.ts';
import { isOlder } from './region-view.ts';

/**
 * The latest report of each region, by id and in key order. Ranges do not overlap, but there may be
 * gaps until all regions have reported. A report with an older epoch than the known one is
 * rejected, because messages can be reordered. If two regions claim the same keys, the one with the
 * larger version wins, because every split and merge raises the version of all regions whose range
 * it changes.
 *
 * A report with an unchanged range replaces one array element. Only a split or a merge shifts the
 * later elements, and moving ten thousand references takes microseconds. Source: PD
 * `core.regionTree`, which is a B-tree.
 */
export class RegionTree<Report extends { readonly region: RegionInfo }> {
  private readonly byId = new Map<number, Report>();
  private readonly regions: Report[] = [];

  all(): readonly Report[] {
    return this.regions;
  }

  get(id: number): Report | undefined {
    return this.byId.get(id);
  }

  locate(key: string): Report | undefined {
    const found = this.regions[this.firstEndingAfter(key)];
    return found !== undefined && found.region.startKey <= key ? found : undefined;
  }

  /** Regions that have keys in `[startKey, endKey)`, in order; `endKey` '' is no bound. */
  overlapping(startKey: string, endKey: string, limit = Number.POSITIVE_INFINITY): Report[] {
    const found: Report[] = [];
    for (let at = this.firstEndingAfter(startKey); found.length < limit; at++) {
      const region = this.regions[at];
      if (region === undefined) break;
      if (endKey !== '' && region.region.startKey >= endKey) break;
      found.push(region);
    }
    return found;
  }

  /** Stores a report. Returns those that it replaces, or undefined if the region is stale. */
  put(report: Report): readonly Report[] | undefined {
    const { id, epoch, startKey, endKey } = report.region;
    const known = this.byId.get(id);
    if (known !== undefined && isOlder(epoch, known.region.epoch)) return undefined;
    const replaced = this.overlapping(startKey, endKey);
    if (replaced.some(({ region }) => region.epoch.version > epoch.version)) return undefined;
    this.regions.splice(this.firstEndingAfter(startKey), replaced.length, report);
    if (known !== undefined && !replaced.includes(known)) {
      this.regions.splice(this.regions.indexOf(known), 1);
      replaced.push(known);
    }
    for (const { region } of replaced) if (region.id !== id) this.byId.delete(region.id);
    this.byId.set(id, report);
    return replaced;
  }

  /** The adjacent regions on the left and on the right. */
  neighbours({ region }: Report): [before: Report | undefined, after: Report | undefined] {
    const at = this.firstEndingAfter(region.startKey);
    const before = this.regions[at - 1];
    const after = this.regions[at + 1];
    return [
      before?.region.endKey === region.startKey ? before : undefined,
      region.endKey !== '' && after?.region.startKey === region.endKey ? after : undefined,
    ];
  }

  /** How many regions end at `key` or before it. */
  private firstEndingAfter(key: string): number {
    return countBefore(this.regions, ({ region }) => region.endKey !== '' && region.endKey <= key);
  }
}

/**
 * A PD member's copy of the regions. It is on the member's disk, so it outlives its incarnations.
 * The leader learns from heartbeats and forwards changes to the others (PD's region syncer), so
 * that a new leader can route clients at once. A stale entry does no harm, because stores check
 * every request.
 */
export class RegionStorage extends RegionTree<RegionRoute> {}
