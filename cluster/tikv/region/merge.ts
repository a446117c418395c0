/**
 * Merging two neighbours (TiKV `raftstore::store::fsm::peer`, "merge"):
 *
 * ```
 *   source  ── prepare-merge ──▶ frozen ─────────────────────────▶ gone
 *                                  │  every 2 s, at its leader's side:
 *                                  │  propose to the local target
 *   target  ─────────────────── commit-merge ──▶ owns both ranges
 *                                  │
 *                  target changed meanwhile: rollback-merge ──▶ source resumes
 * ```
 *
 * Both regions have peers on the same stores, so no data moves. The invariant: when a peer of the
 * target applies commit-merge, the source's peer on that store has applied everything up to
 * prepare-merge. The command therefore carries the tail of the source's log. A rollback must also
 * exclude a commit: commit-merge names the target's epoch at the time of prepare-merge, so it can
 * no longer be applied once that epoch has changed.
 */

import { reach } from '../../shared/rare-paths.ts';
import type { ApplyOutcome } from '../apply.ts';
import type { RaftCommand } from '../command.ts';
import type { Peer } from '../peer.ts';
import { IGNORE_OUTCOME } from '../proposer.ts';
import type { RegionEpoch, RegionError, RegionInfo } from '../request.ts';
import { isOlder } from './epoch.ts';
import { changedRegion } from './region-info.ts';

type PrepareMerge = Extract<RaftCommand, { kind: 'prepare-merge' }>;
type CommitMerge = Extract<RaftCommand, { kind: 'commit-merge' }>;
type RollbackMerge = Extract<RaftCommand, { kind: 'rollback-merge' }>;

/** How far a peer of the source may lag behind its leader (`merge-max-log-gap`). */
const MAX_LOG_GAP = 10;

/** Entries that neither change the region nor compact its log. */
const PLAIN_COMMANDS: readonly RaftCommand['kind'][] = ['write', 'gc', 'ingest-sst'];

/**
 * Starts to merge `source` into `target` for PD. Returns an error if that is not possible. Source:
 * TiKV `check_merge_proposal`.
 */
export function proposeMerge(source: Peer, target: RegionInfo): RegionError | undefined {
  const { region, store } = source;
  const local = store.peers.get(target.id);
  if (local === undefined || !areNeighbours(region, local.region)) return not('no such neighbour');
  if (!sameEpoch(local.region.epoch, target.epoch)) return not('the target has changed');
  if (!sameStores(region, local.region)) return not('peers on different stores');
  if (local.storage.merging !== undefined) return not('the target merges');
  const minIndex = leastOf(source, 'match');
  const problem = logProblem(source, minIndex);
  if (problem !== undefined) return not(problem);
  source.withLocksProposed(() => {
    const { epoch } = source.region;
    store.observer.leaves(source.region, source.locks.toPropose());
    source.propose(
      { kind: 'prepare-merge', epoch, target, minIndex: minIndex + 1 },
      IGNORE_OUTCOME,
    );
  });
  return undefined;
}

/** The lowest matched or committed index among the peers, as far as the leader knows. */
function leastOf({ id: own, region, raft }: Peer, index: 'match' | 'commit'): number {
  const ofLeader = index === 'match' ? raft.lastIndex : raft.commit;
  const all = region.peers.map(({ id }) => (id === own ? ofLeader : raft.progress(id)?.[index]));
  return Math.min(...all.map((each) => each ?? 0));
}

/**
 * Why a lagging peer could not catch up from the entries of commit-merge alone. Source: TiKV
 * `pre_propose_prepare_merge`.
 */
function logProblem(source: Peer, matched: number): string | undefined {
  const { region, raft, storage, lastSnapshotIndex } = source;
  const committed = leastOf(source, 'commit');
  if (region.peers.some(({ id }) => raft.progress(id)?.state === 'snapshot')) {
    return 'a peer needs a snapshot';
  }
  if (matched === 0 || raft.lastIndex - matched > MAX_LOG_GAP) return 'a peer lags behind';
  if (committed === 0 || raft.lastIndex - committed > 2 * MAX_LOG_GAP) return 'a peer lags behind';
  // Any peer may have to pass the entries after `matched` to a lagging one.
  if (matched < lastSnapshotIndex) return 'a peer lags behind the snapshot of another';
  const known = Math.min(matched, committed);
  if (known < storage.log.truncatedIndex) return 'entries are compacted';
  for (let index = known + 1; index <= raft.lastIndex; index++) {
    const kind = raft.log.at(index)?.payload?.kind ?? 'write';
    if (!PLAIN_COMMANDS.includes(kind)) return `a peer may not have applied a ${kind}`;
  }
  return undefined;
}

/** Freezes the source: from now on it accepts no proposals and serves no reads. */
export function applyPrepareMerge(source: Peer, command: PrepareMerge, index: number): void {
  const { storage, store } = source;
  const { version, confVer } = storage.region.epoch;
  const epoch = { version: version + 1, confVer: confVer + 1 };
  storage.region = changedRegion(storage.region, epoch);
  storage.merging = { target: command.target, commit: index, minIndex: command.minIndex };
  source.lease.suspect(store.nowUs);
  if (source.isLeader) store.pd.reportRegion(source);
  store.checkMergeSoon(source);
}

/**
 * Called periodically for each peer of a frozen source. It proposes commit-merge to the local
 * target, which succeeds on the target's leader. If the target has changed, it has the source's
 * leader roll back.
 */
export function checkMerge(source: Peer): void {
  const { merging } = source.storage;
  if (merging === undefined || source.destroyed) return;
  const { peers, storage } = source.store;
  const target = peers.get(merging.target.id);
  // A target that is no longer here may have been merged itself, or moved.
  const epoch = (target ?? storage.tombstones.get(merging.target.id))?.region.epoch;
  if (epoch === undefined) return;
  if (!sameEpoch(epoch, merging.target.epoch)) {
    if (isOlder(merging.target.epoch, epoch)) requestRollback(source, merging.commit);
    return;
  }
  if (target?.isLeader !== true) return;
  const { log } = source.storage;
  const entries =
    merging.minIndex > merging.commit
      ? []
      : log.slice(
          Math.max(merging.minIndex, log.truncatedIndex + 1),
          merging.commit,
          Number.POSITIVE_INFINITY,
        );
  target.propose(
    {
      kind: 'commit-merge',
      epoch: merging.target.epoch,
      source: source.region,
      commit: merging.commit,
      entries,
    },
    IGNORE_OUTCOME,
  );
}

/** The leader's store may have lost its peer of the target before that saw the change. */
function requestRollback(source: Peer, commit: number): void {
  const { store, region, raft } = source;
  const leaderStore = source.storeOf(raft.leader);
  if (source.isLeader) rollBackMerge(source, commit);
  else if (leaderStore !== undefined) {
    store.post(leaderStore, { kind: 'want-rollback-merge', region, commit });
    store.flush();
  }
}

/** Proposes the rollback, if the peer leads and is frozen by the prepare-merge at `commit`. */
export function rollBackMerge(source: Peer | undefined, commit: number): void {
  if (source?.isLeader !== true || source.storage.merging?.commit !== commit) return;
  source.propose({ kind: 'rollback-merge', epoch: source.region.epoch, commit }, IGNORE_OUTCOME);
}

/**
 * The target absorbs the source. If the source's local peer lags, it is given the missing entries;
 * if it does not exist yet, the target waits for it.
 */
export function applyCommitMerge(target: Peer, command: CommitMerge): ApplyOutcome {
  const { store, storage } = target;
  const source = store.peers.get(command.source.id);
  if (source === undefined || !catchUp(source, command)) return 'wait';
  const { region } = storage;
  const left = region.startKey === command.source.endKey && region.startKey !== '';
  const before = region.epoch;
  const version = Math.max(before.version, command.source.epoch.version) + 1;
  const epoch = { version, confVer: before.confVer };
  storage.region = changedRegion(region, epoch, {
    startKey: left ? command.source.startKey : region.startKey,
    endKey: left ? region.endKey : command.source.endKey,
  });
  target.approximateRecords = 0;
  target.needsSplitCheck = true;

  reach(store.world, 'tikv.merge', region.id);
  store.destroy(source, storage.region);
  const missing = command.commit - source.storage.applied;
  store.observer.merged(storage.region, command.source, target.isLeader, missing);
  if (target.isLeader) store.tookOver(target);
  return 'done';
}

/**
 * Makes the local source apply everything up to prepare-merge; false if it cannot yet. Entries
 * before those in the command are in its own log, because it had acknowledged them when the merge
 * began. It may not know that they are committed, and no leader is left to notify it.
 */
function catchUp(source: Peer, { commit, entries }: CommitMerge): boolean {
  if (source.store.bugs.has('merge.commitWithoutCatchUp')) return true;
  const { applied, log } = source.storage;
  if (applied >= commit) return true;
  const given = entries[0]?.index ?? commit + 1;
  if (log.lastIndex < given - 1) return false;
  // The prepare-merge alone changes no data.
  if (commit - applied > 1)
    reach(source.store.world, 'tikv.merge-catch-up', source.region.startKey);
  source.applyDetached(log.slice(applied + 1, given - 1, Number.POSITIVE_INFINITY));
  source.applyDetached(entries);
  return true;
}

/** Unfreezes the source. */
export function applyRollbackMerge(source: Peer, command: RollbackMerge): void {
  const { storage, store } = source;
  if (storage.merging?.commit !== command.commit) return;
  reach(store.world, 'tikv.merge-rollback', source.region.id);
  storage.merging = undefined;
  const { version, confVer } = storage.region.epoch;
  storage.region = changedRegion(storage.region, { version: version + 1, confVer });
  if (source.isLeader) store.pd.reportRegion(source);
}

function areNeighbours(a: RegionInfo, b: RegionInfo): boolean {
  return (
    (a.endKey !== '' && a.endKey === b.startKey) || (b.endKey !== '' && b.endKey === a.startKey)
  );
}

function sameStores(a: RegionInfo, b: RegionInfo): boolean {
  if (a.peers.length !== b.peers.length) return false;
  const voterOn = (region: RegionInfo, node: number): boolean =>
    region.peers.some(({ store, role }) => store === node && role === 'voter');
  return a.peers.every(({ store }) => voterOn(a, store) && voterOn(b, store));
}

function sameEpoch(a: RegionEpoch, b: RegionEpoch): boolean {
  return a.version === b.version && a.confVer === b.confVer;
}

function not(reason: string): RegionError {
  return { kind: 'ServerIsBusy', reason };
}
