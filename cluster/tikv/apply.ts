import type { Modify } from '../mvcc/engine.ts';
import type { Lock } from '../mvcc/records.ts';
import type { Entry } from '../raft/index.ts';
import { reach } from '../shared/rare-paths.ts';
import { MAX_TS } from '../shared/timestamp.ts';
import type { RaftCommand } from './command.ts';
import { collectGarbage, holdsOldDelete } from './gc.ts';
import { ingest } from './ingest.ts';
import type { Peer } from './peer.ts';
import { applyMembers } from './region/conf-change.ts';
import { commandFits } from './region/epoch.ts';
import { applyCommitMerge, applyPrepareMerge, applyRollbackMerge } from './region/merge.ts';
import { boundsIn } from './region/snapshot.ts';
import { applySplit } from './region/split.ts';
import type { RegionError } from './request.ts';

/** Outcome of applying an entry: done, rejected because the region changed, or not possible yet. */
export type ApplyOutcome = 'done' | 'wait' | RegionError;

/**
 * Applies one committed entry to a peer's region. The outcome depends only on earlier entries, so
 * it is the same on every peer. Source: TiKV `raftstore::store::fsm::apply`.
 */
export function applyCommand(
  peer: Peer,
  entry: Entry<RaftCommand>,
  released?: Lock[],
): ApplyOutcome {
  const { payload } = entry;
  if (payload === undefined) return 'done';
  const fits = commandFits(payload, peer.region);
  if (entry.kind === 'conf-change') {
    return applyMembers(peer, entry, payload, fits) ? 'done' : outdated(peer, payload);
  }
  if (!fits && !(payload.kind === 'write' && peer.store.bugs.has('raft.applySkipsEpochCheck')))
    return outdated(peer, payload);
  switch (payload.kind) {
    case 'write':
      if (skipsWrite(peer, entry.index, payload.modifies)) return 'done';
      peer.store.engine.apply(payload.modifies, released);
      peer.locks.applied(payload.modifies, released);
      peer.store.splitCheck.wrote(peer, payload.modifies.length);
      return 'done';
    case 'batch-split':
      applySplit(peer, payload);
      return 'done';
    case 'prepare-merge':
      applyPrepareMerge(peer, payload, entry.index);
      return 'done';
    case 'commit-merge':
      return applyCommitMerge(peer, payload);
    case 'rollback-merge':
      applyRollbackMerge(peer, payload);
      return 'done';
    case 'gc':
      peer.store.observer.collecting(peer.storage, peer.store.engine);
      applyGc(peer, payload.safePoint);
      return 'done';
    case 'ingest-sst':
      if (!ingest(peer.store.engine, peer.region, payload.run)) return { kind: 'StaleCommand' };
      peer.store.splitCheck.wrote(peer, payload.run.rows);
      return 'done';
    case 'compact-log':
      compactLog(peer, payload.index);
      return 'done';
    case 'change-peer':
      throw new Error('a membership change must be a conf-change entry');
  }
}

function applyGc({ store, region, isLeader }: Peer, safePoint: number): void {
  const { engine, world } = store;
  const hasOldDelete = isLeader && holdsOldDelete(engine, region, safePoint);
  if (collectGarbage(engine, region, safePoint) > 0) {
    if (hasOldDelete) reach(world, 'gc.drops-delete', region.id);
    reach(world, 'gc.drops-versions', region.id);
  }
  if (store.bugs.has('gc.dropsNewerVersions')) {
    for (const tree of engine.treesIn(region)) tree.gc(...boundsIn(tree, region), MAX_TS);
  }
}

/** Seeded defects. */
function skipsWrite(peer: Peer, index: number, modifies: readonly Modify[]): boolean {
  const { bugs } = peer.store;
  if (index % 50 === 0 && bugs.has('raft.followerSkipsWrite')) return !peer.isLeader;
  if (index % 47 !== 0 || !bugs.has('raft.followerSkipsLock')) return false;
  return !peer.isLeader && modifies.every(({ kind }) => kind === 'put-lock');
}

function outdated(peer: Peer, { kind }: RaftCommand): RegionError {
  if (kind === 'write') reach(peer.store.world, 'tikv.stale-epoch-at-apply', peer.region.id);
  return peer.store.epochNotMatch(peer.region);
}

/** Every peer has the log up to `index`, or lags so far that a snapshot is cheaper. */
function compactLog(peer: Peer, index: number): void {
  if (index <= peer.storage.log.truncatedIndex || peer.detached) return;
  reach(peer.store.world, 'raft.log-compaction', peer.region.id);
  peer.raft.compact(index);
  peer.storage.log.compact(index);
}
