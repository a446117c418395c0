import type { Channel, Wait } from '../../sim/index.ts';
import type { KeyRange } from '../../tikv/request.ts';
import type { CachedRegion, RegionCache } from '../txn/region-cache.ts';
import type { CopResponse } from './cop-scan.ts';

/** Maximum ranges per task. Source: TiDB `rangesPerTask`. */
const RANGES_PER_TASK = 25_000;

/** The part of a scan that one region serves. */
export interface CopTask {
  readonly region: CachedRegion;
  readonly ranges: readonly KeyRange[];
  /** Receives the task's responses. An ordered scan has one channel per task. */
  readonly channel: Channel<CopResponse>;
  /** Rows in the next page; undefined if paging is off. */
  readonly pageSize: number | undefined;
}

/** The ranges of a scan that fall in one region. */
export type LocatedRanges = Pick<CopTask, 'region' | 'ranges'>;

/**
 * Splits ranges at region boundaries, from the cache or from PD, and returns them in scan order.
 * Source: TiDB `buildCopTasks`.
 */
export function* locateRanges(
  regions: RegionCache,
  ranges: readonly KeyRange[],
  descending: boolean,
  rangesPerTask = RANGES_PER_TASK,
): Wait<LocatedRanges[]> {
  const tasks: { readonly region: CachedRegion; readonly ranges: KeyRange[] }[] = [];
  for (const range of ranges) {
    let { start } = range;
    while (start < range.end) {
      const region = regions.find(start) ?? (yield* regions.locate(start));
      const { endKey } = region.info;
      const end = endKey === '' || endKey > range.end ? range.end : endKey;
      const last = tasks.at(-1);
      const part = { space: range.space, start, end };
      const fits = last?.region === region && last.ranges.length < rangesPerTask;
      if (fits) last.ranges.push(part);
      else tasks.push({ region, ranges: [part] });
      start = end;
    }
  }
  return descending ? tasks.reverse() : tasks;
}

/** The ranges left to scan when the next page starts at `resumeAt`. */
export function remainingRanges(
  ranges: readonly KeyRange[],
  resumeAt: string,
  descending: boolean,
): KeyRange[] {
  const left: KeyRange[] = [];
  for (const range of ranges) {
    const start = descending || range.start > resumeAt ? range.start : resumeAt;
    const end = descending && range.end > resumeAt ? resumeAt : range.end;
    if (start < end) left.push({ ...range, start, end });
  }
  return left;
}
