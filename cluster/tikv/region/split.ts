import { reach } from '../../shared/rare-paths.ts';
import type { RaftCommand } from '../command.ts';
import type { Peer } from '../peer.ts';
import { PeerStorage } from '../peer-storage.ts';
import type { RegionInfo } from '../request.ts';
import { changedPeer, changedRegion } from './region-info.ts';

type BatchSplit = Extract<RaftCommand, { kind: 'batch-split' }>;

/**
 * Splits a region: each key ends a new region, and the old id keeps the range from the last key on
 * (`right-derive-when-split`). No data moves, because all parts are in the same engine. Each peer
 * of the old region creates the local peers of the new ones as it applies the command; those on the
 * leader's store campaign at once.
 */
export function applySplit(peer: Peer, command: BatchSplit): void {
  const { store, storage } = peer;
  const before = storage.region;
  const epoch = {
    confVer: before.epoch.confVer - (store.bugs.has('split.losesConfVer') ? 1 : 0),
    version: before.epoch.version + command.keys.length,
  };
  const parts = newRegions(before, command, epoch);
  const keepsKeys = store.bugs.has('split.keepsItsKeys');
  const startKey = keepsKeys ? before.startKey : (command.keys.at(-1) as string);
  storage.region = changedRegion(before, epoch, { startKey });
  // The sizes are not known yet, so the parts are assumed to be equal.
  peer.approximateRecords = Math.floor(peer.approximateRecords / (parts.length + 1));
  for (const region of parts) {
    const part = createPart(peer, region);
    if (part === undefined) continue;
    part.approximateRecords = peer.approximateRecords;
    if (!peer.isLeader) continue;
    peer.locks.handOver(region, part.locks);
    store.campaign(part);
  }
  store.observer.split(before, [...parts, storage.region], peer.isLeader);
  if (peer.isLeader) store.pd.reportRegion(peer);
}

function newRegions(
  parent: RegionInfo,
  { keys, ids }: BatchSplit,
  epoch: RegionInfo['epoch'],
): RegionInfo[] {
  return keys.map((endKey, at) => {
    const id = ids[at] as (typeof ids)[number];
    return changedRegion(parent, epoch, {
      id: id.region,
      startKey: at === 0 ? parent.startKey : (keys[at - 1] as string),
      endKey,
      peers: parent.peers.map((peer, i) => changedPeer(peer, { id: id.peers[i] as number })),
    });
  });
}

/**
 * The local peer of a new region, which may already exist. A faster store's messages may have
 * created it uninitialized, and its vote must not be forgotten (tikv#9579). Or a snapshot has
 * initialized it, and is newer than this split.
 */
function createPart({ store }: Peer, region: RegionInfo): Peer | undefined {
  const own = region.peers.find((peer) => peer.store === store.node);
  if (own === undefined || store.storage.tombstones.has(region.id)) return undefined;
  const early = store.storage.peers.get(region.id);
  if (early !== undefined && (early.initialised || early.hardState.vote !== 0)) {
    reach(store.world, 'tikv.split-finds-peer', region.startKey);
  }
  if (early?.initialised === true) return undefined;
  const storage = PeerStorage.created(own.id, region);
  if (early !== undefined) {
    const { term, vote } = early.hardState;
    const { hardState } = storage;
    if (term > hardState.term) storage.hardState = { ...hardState, term, vote };
  }
  return store.adopt(storage);
}
