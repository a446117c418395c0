/**
 * Predicates on a region as PD knows it from the latest heartbeat of its leader. Source: PD
 * `server/core/region.go`, `server/schedule/filter/healthy.go`.
 */

import type { PeerInfo, RegionEpoch, RegionInfo } from '../../tikv/request.ts';
import type { RegionHeartbeat } from '../heartbeat.ts';

export function peerOn({ region }: RegionHeartbeat, store: number): PeerInfo | undefined {
  return region.peers.find((peer) => peer.store === store);
}

/** The peer that leads the region. A heartbeat without one is not accepted. */
export function leaderPeer({ region, leader }: RegionHeartbeat): PeerInfo {
  return region.peers.find(({ id }) => id === leader) as PeerInfo;
}

export function leaderStore(region: RegionHeartbeat): number {
  return leaderPeer(region).store;
}

/** Whether the peer has a vote, in either half of a joint configuration. */
export function isVoter(peer: PeerInfo): boolean {
  return peer.role !== 'learner';
}

export function voterStores({ region }: RegionHeartbeat): number[] {
  return region.peers.filter(isVoter).map(({ store }) => store);
}

/** Whether a joint change is under way. */
export function isInJointState({ region }: RegionHeartbeat): boolean {
  return region.peers.some(({ role }) => role === 'incoming-voter' || role === 'demoting-voter');
}

/** Whether the leader reported the peer as lagging. */
export function isPending(region: RegionHeartbeat, peer: number): boolean {
  return region.pendingPeers.includes(peer);
}

export function isDownOrPending(region: RegionHeartbeat, peer: number): boolean {
  return region.downPeers.includes(peer) || isPending(region, peer);
}

/** No peer is down, none lags behind. */
export function isHealthy({ downPeers, pendingPeers }: RegionHeartbeat): boolean {
  return downPeers.length === 0 && pendingPeers.length === 0;
}

/** The region has all the voters it should have, and nothing else. */
export function isReplicated({ region }: RegionHeartbeat, maxReplicas: number): boolean {
  return region.peers.length === maxReplicas && region.peers.every(({ role }) => role === 'voter');
}

/** Healthy and replicated: it may be moved or merged. */
export function isIntact(region: RegionHeartbeat, maxReplicas: number): boolean {
  return isHealthy(region) && isReplicated(region, maxReplicas);
}

export function sameRange(a: RegionInfo, b: RegionInfo): boolean {
  return a.startKey === b.startKey && a.endKey === b.endKey;
}

export function sameEpoch(a: RegionEpoch, b: RegionEpoch): boolean {
  return a.version === b.version && a.confVer === b.confVer;
}

/** Whether `a` is older than `b` in any part. */
export function isOlder(a: RegionEpoch, b: RegionEpoch): boolean {
  return a.version < b.version || a.confVer < b.confVer;
}
