import { countBefore } from '../../../base/binary-search.ts';
import type { RegionRange } from '../../tikv/request.ts';

/** The keys from `startKey` to the start of the next segment. */
interface Segment {
  readonly startKey: string;
  scannedTs: number;
}

/**
 * The timestamp up to which GC has scanned the locks of each key. It is kept by key rather than by
 * region, because regions split and merge between the scan and the collection.
 */
export class ScannedLocks {
  /** In key order. */
  private segments: Segment[] = [{ startKey: '', scannedTs: 0 }];

  scanned(range: RegionRange, maxVersion: number): void {
    for (const segment of this.segmentsOf(range)) {
      segment.scannedTs = Math.max(segment.scannedTs, maxVersion);
    }
    this.segments = this.segments.filter(
      (one, at, all) => one.scannedTs !== all[at - 1]?.scannedTs,
    );
  }

  scannedTsAt(key: string): number {
    return (this.segments[this.splitAt(key)] as Segment).scannedTs;
  }

  /** The timestamp up to which all keys of the range have been scanned. */
  scannedTs(range: RegionRange): number {
    return this.segmentsOf(range).reduce((ts, { scannedTs }) => Math.min(ts, scannedTs), Infinity);
  }

  private segmentsOf({ startKey, endKey }: RegionRange): Segment[] {
    const first = this.splitAt(startKey);
    return this.segments.slice(first, endKey === '' ? undefined : this.splitAt(endKey));
  }

  /** Makes a segment start at the key, and returns its index. */
  private splitAt(key: string): number {
    const next = countBefore(this.segments, ({ startKey }) => startKey <= key);
    const { startKey, scannedTs } = this.segments[next - 1] as Segment;
    if (startKey === key) return next - 1;
    this.segments.splice(next, 0, { startKey: key, scannedTs });
    return next;
  }
}
