/** The fault points of a store that need more than a line; see `shared/fault-points.ts`. */
import type { Entry } from '../raft/index.ts';
import { fire, fires } from '../shared/fault-points.ts';
import type { ActivePoint } from '../sim/index.ts';
import type { RaftCommand } from './command.ts';
import type { Peer } from './peer.ts';
import { IGNORE_OUTCOME } from './proposer.ts';
import type { RaftStore } from './raft-store.ts';
import type { KvRequest, RegionError } from './request.ts';

/** A store with this many peers gets few more splits, because every region costs CPU time. */
const MAX_PEERS = 16;
/** Entries that an early compaction removes at least. */
const MIN_COMPACTED = 8;

const REGION_CHANGES: readonly RaftCommand['kind'][] = [
  'batch-split',
  'prepare-merge',
  'commit-merge',
  'rollback-merge',
  'change-peer',
];

export function changesRegion({ payload }: Entry<RaftCommand>): boolean {
  return payload !== undefined && REGION_CHANGES.includes(payload.kind);
}

/** A region error without a cause, if its point fires. The request must not be executed. */
export function spuriousError(store: RaftStore, request: KvRequest): RegionError | undefined {
  const { world } = store;
  if (fires(world, 'tikv.server-busy', request.region))
    return { kind: 'ServerIsBusy', reason: 'fault point' };
  const point = fire(world, 'tikv.region-error', request.region);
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
  store.pd.maybeReportEarly();
  const maySplit = store.peers.size < MAX_PEERS || store.extraSplits.isAvailable(world.nowUs);
  if (maySplit && fires(world, 'tikv.split', region.id)) {
    if (store.peers.size >= MAX_PEERS) store.extraSplits.spend(world.nowUs, 1);
    store.splitCheck.splitInTheMiddle(peer);
  }
  if (canCompact(peer) && fires(world, 'raft.early-compaction', region.id)) {
    const index = peer.storage.applied - 1;
    peer.propose({ kind: 'compact-log', epoch: region.epoch, index }, IGNORE_OUTCOME);
  }
  const others = raft.conf.voters.filter((id) => id !== peer.id);
  const successor = (point: ActivePoint): number => others[point.rng.nextInt(others.length)] ?? 0;
  const transfer = fire(world, 'raft.leader-transfer', region.id);
  if (transfer !== undefined) peer.transferLeader(successor(transfer));
  const abdication = fire(world, 'raft.abdication', region.id);
  if (abdication !== undefined) stepDown(peer, () => raft.abdicate(successor(abdication)));
  if (fires(world, 'raft.re-election', region.id)) stepDown(peer, () => raft.reelect());
}

/** Only if a peer lags, and not during a merge, which may need the log for that peer. */
function canCompact({ raft, locks, storage, region }: Peer): boolean {
  const { applied, log } = storage;
  if (!locks.open || applied - log.truncatedIndex < MIN_COMPACTED) return false;
  for (let index = applied + 1; index <= raft.lastIndex; index++) {
    if (raft.log.at(index)?.payload?.kind === 'prepare-merge') return false;
  }
  return region.peers.some(({ id }) => (raft.progress(id)?.match ?? applied) < applied - 1);
}

/** Runs in an event of its own, because the caller may be in the middle of a Ready. */
function stepDown(peer: Peer, how: () => void): void {
  peer.store.process.after(0, () => {
    if (peer.destroyed || !peer.isLeader) return;
    how();
    peer.noteRole();
    peer.store.notify(peer);
  });
}
