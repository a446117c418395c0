import { countBefore } from '../../shared/binary-search.ts';
import type { RegionInfo } from '../../tikv/request.ts';
import type { RegionRoute } from '../request.ts';
import { isOlder } from './region-view.ts';

/**
 * The latest report of each region, by id and in order of keys; ranges do not overlap, but there
 * may be gaps while PD has not heard of everything. Two rules keep it sane. A report whose epoch is
 * older than the known one is refused, since messages overtake each other. And where two regions
 * claim the same keys, the one with the larger version is right, since every split and every merge
 * raises the version of all whose range it changes.
 *
 * A report that leaves the range alone replaces one element; only a split or a merge moves the
 * elements behind it, and moving ten thousand references takes microseconds. Source: PD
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
    const found = this.regions[this.firstEndingBehind(key)];
    return found !== undefined && found.region.startKey <= key ? found : undefined;
  }

  /** Regions that have keys in `[startKey, endKey)`, in order; `endKey` '' is no bound. */
  overlapping(startKey: string, endKey: string, limit = Number.POSITIVE_INFINITY): Report[] {
    const found: Report[] = [];
    for (let at = this.firstEndingBehind(startKey); found.length < limit; at++) {
      const region = this.regions[at];
      if (region === undefined) break;
      if (endKey !== '' && region.region.startKey >= endKey) break;
      found.push(region);
    }
    return found;
  }

  /** Takes a report in. Returns those that it replaces, or undefined: "region is stale". */
  put(report: Report): readonly Report[] | undefined {
    const { id, epoch, startKey, endKey } = report.region;
    const known = this.byId.get(id);
    if (known !== undefined && isOlder(epoch, known.region.epoch)) return undefined;
    const replaced = this.overlapping(startKey, endKey);
    if (replaced.some(({ region }) => region.epoch.version > epoch.version)) return undefined;
    this.regions.splice(this.firstEndingBehind(startKey), replaced.length, report);
    if (known !== undefined && !replaced.includes(known)) {
      this.regions.splice(this.regions.indexOf(known), 1);
      replaced.push(known);
    }
    for (const { region } of replaced) if (region.id !== id) this.byId.delete(region.id);
    this.byId.set(id, report);
    return replaced;
  }

  /** The regions that meet this one to the left and to the right. */
  neighbours({ region }: Report): [before: Report | undefined, after: Report | undefined] {
    const at = this.firstEndingBehind(region.startKey);
    const before = this.regions[at - 1];
    const after = this.regions[at + 1];
    return [
      before?.region.endKey === region.startKey ? before : undefined,
      region.endKey !== '' && after?.region.startKey === region.endKey ? after : undefined,
    ];
  }

  /** How many regions end at `key` or before it. */
  private firstEndingBehind(key: string): number {
    return countBefore(this.regions, ({ region }) => region.endKey !== '' && region.endKey <= key);
  }
}

/**
 * A PD member's knowledge of the regions. It is on the member's own disk and thus outlives its
 * incarnations; the leader learns from heartbeats and passes news on to the others (PD's region
 * syncer), so that a new leader can tell clients at once where to go. An outdated entry does
 * no harm: stores check every request.
 */
export class RegionStorage extends RegionTree<RegionRoute> {}
