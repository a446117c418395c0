/** The fault points of a store that need more than a line; see `shared/fault-points.ts`. */
import { fire, fires } from '../shared/fault-points.ts';
import type { Peer } from './peer.ts';
import { IGNORE_OUTCOME } from './proposer.ts';
import type { RaftStore } from './raft-store.ts';
import type { KvRequest, RegionError } from './request.ts';

/** A store with this many peers gets no more splits, because every region costs CPU time. */
const MAX_PEERS = 16;

/** A region error without a cause, if its point fires. The request must not be executed. */
export function spuriousError(store: RaftStore, request: KvRequest): RegionError | undefined {
  const { world } = store;
  if (fires(world, 'tikv.server-busy')) return { kind: 'ServerIsBusy', reason: 'fault point' };
  const point = fire(world, 'tikv.region-error');
  const peer = point && store.peers.get(request.region);
  if (point === undefined || peer?.storage.initialised !== true) return undefined;
  const { peers } = peer.region;
  const errors: readonly RegionError[] = [
    { kind: 'NotLeader', leaderStore: undefined },
    { kind: 'NotLeader', leaderStore: peers[point.rng.nextInt(peers.length)]?.store },
    store.epochNotMatch(peer.region),
    { kind: 'RegionNotFound' },
    { kind: 'KeyNotInRegion' },
    { kind: 'StoreNotMatch' },
    { kind: 'StaleCommand' },
    { kind: 'MaxTimestampNotSynced' },
    { kind: 'ReadIndexNotReady' },
    { kind: 'DataIsNotReady', safeTs: 0 },
    { kind: 'ProposalInMergingMode' },
  ];
  return errors[point.rng.nextInt(errors.length)];
}

/** Changes a region or its leader just after a write was proposed, so that the two race. */
export function raceWithWrite(peer: Peer): void {
  const { store, region, raft } = peer;
  const { world } = store;
  if (store.peers.size < MAX_PEERS && fires(world, 'tikv.split')) {
    store.splitCheck.splitInTheMiddle(peer);
  }
  if (canCompact(peer) && fires(world, 'raft.early-compaction')) {
    const index = peer.storage.applied - 1;
    peer.propose({ kind: 'compact-log', epoch: region.epoch, index }, IGNORE_OUTCOME);
  }
  const transfer = fire(world, 'raft.leader-transfer');
  if (transfer !== undefined) {
    const others = raft.conf.voters.filter((id) => id !== peer.id);
    const successor = others[transfer.rng.nextInt(others.length)];
    if (successor !== undefined) peer.transferLeader(successor);
  } else if (fires(world, 'raft.re-election')) {
    // In an event of its own, because the caller may be in the middle of a Ready.
    store.process.after(0, () => reelect(peer));
  }
}

/** A merge that has begun may need the log for its lagging peers. */
function canCompact({ raft, locks, storage }: Peer): boolean {
  for (let index = storage.applied + 1; index <= raft.lastIndex; index++) {
    if (raft.log.at(index)?.payload?.kind === 'prepare-merge') return false;
  }
  return locks.open;
}

function reelect(peer: Peer): void {
  if (peer.destroyed || !peer.isLeader) return;
  peer.raft.reelect();
  peer.noteRole();
  peer.store.notify(peer);
}
