/**
 * The checks' own definitions. The nodes have theirs, and a mistake in a shared one would hide
 * itself.
 */
import type { RegionEpoch, RegionInfo } from '../tikv/request.ts';

/** Whether `a` lacks a split, a merge or a membership change that `b` has. */
export function isOlder(a: RegionEpoch, b: RegionEpoch): boolean {
  return !(a.version >= b.version && a.confVer >= b.confVer);
}

export function overlaps(a: RegionInfo, b: RegionInfo): boolean {
  return contains(a, b.startKey) || contains(b, a.startKey);
}

export function contains({ startKey, endKey }: RegionInfo, key: string): boolean {
  return startKey <= key && (endKey === '' || key < endKey);
}

/** Whether the region has this many voters, and no other peer. */
export function hasOnlyVoters({ peers }: RegionInfo, count: number): boolean {
  return peers.length === count && peers.every(({ role }) => role === 'voter');
}
