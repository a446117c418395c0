import type { PeerInfo, RegionEpoch, RegionInfo } from '../request.ts';

/**
 * Regions and peers are read on every request. A spread would give each copy another shape, and V8
 * would recompile the whole request path after the first split, merge and change of members.
 */

/** A copy of a region with a new epoch and other changes. */
export function changedRegion(
  region: RegionInfo,
  { confVer, version }: RegionEpoch,
  changes: Partial<RegionInfo> = {},
): RegionInfo {
  const { id, startKey, endKey, peers } = { ...region, ...changes };
  return { id, startKey, endKey, epoch: { confVer, version }, peers };
}

/** A copy of a peer with changes. */
export function changedPeer(peer: PeerInfo, changes: Partial<PeerInfo>): PeerInfo {
  const { id, store, role } = { ...peer, ...changes };
  return { id, store, role };
}
