import type { PeerChangeRequest } from '../../pd/heartbeat.ts';
import type { ConfChange, Entry, PeerChange } from '../../raft/index.ts';
import { reach } from '../../shared/rare-paths.ts';
import type { RaftCommand } from '../command.ts';
import type { Peer } from '../peer.ts';
import { confStateOf } from '../peer-storage.ts';
import type { Proposer } from '../proposer.ts';
import type { PeerInfo, RegionError, RegionInfo } from '../request.ts';
import { changedPeer, changedRegion } from './region-info.ts';

/**
 * Membership changes of a region (TiKV `ChangePeer`, `ChangePeerV2`). A single requested change is
 * a simple one; several enter a joint state, which PD also ends. The entry carries the resulting
 * list of peers, so that all peers agree on it, and Raft is updated when the entry is applied.
 */

/**
 * Proposes a change; an empty list leaves the joint state. Returns an error if it is not allowed: a
 * leader must not remove itself, and a quorum must stay alive.
 */
export function proposeMembers(
  peer: Peer,
  requests: readonly PeerChangeRequest[],
  proposer: Proposer,
): RegionError | undefined {
  const { region, raft } = peer;
  const peers = requests.length === 0 ? settled(region) : changed(region, requests);
  const command: RaftCommand = {
    kind: 'change-peer',
    epoch: region.epoch,
    peers,
    changes: requests.length === 0 ? inTransition(region).length : requests.length,
  };
  const error =
    peer.leaderError() ??
    peer.refusal(command) ??
    checkNoOp(region, peers) ??
    checkSafety(peer, peers);
  if (error !== undefined) return error;
  const index = raft.proposeConfChange(confChangeOf(requests), command);
  if (index !== undefined) peer.store.observer.raft.proposedMembers(peer, index);
  return peer.register(index, proposer);
}

/** Applies a membership change; false if the region has changed since it was proposed. */
export function applyMembers(
  peer: Peer,
  entry: Entry<RaftCommand>,
  command: RaftCommand,
  fits: boolean,
): boolean {
  const { storage, store, raft } = peer;
  if (!fits || command.kind !== 'change-peer') return false;
  storage.conf = raft.applyConfChange(entry);
  if (storage.conf.outgoing.length > 0) reach(store.world, 'raft.joint-consensus', peer.region.id);
  const before = storage.region;
  if (store.bugs.has('raft.confNotSaved')) storage.conf = confStateOf(before);
  const { confVer, version } = before.epoch;
  const epoch = { version, confVer: confVer + command.changes };
  storage.region = changedRegion(before, epoch, { peers: command.peers });
  store.observer.membersChanged(before, storage.region, peer.isLeader);
  store.observer.raft.changedMembers(peer);
  if (peer.isLeader) store.pd.reportRegion(peer);
  if (!command.peers.some(({ id }) => id === peer.id)) store.destroy(peer, undefined);
  return true;
}

function confChangeOf(requests: readonly PeerChangeRequest[]): ConfChange {
  const changes: PeerChange[] = requests.map(({ kind, peer }) => ({ kind, id: peer.id }));
  const [change] = changes;
  if (change === undefined) return { kind: 'leave-joint' };
  if (changes.length === 1) return { kind: 'simple', change };
  return { kind: 'enter-joint', changes, leave: 'explicit' };
}

/** Peers in a role that exists only in a joint state. */
function inTransition({ peers }: RegionInfo): readonly PeerInfo[] {
  return peers.filter(({ role }) => role === 'incoming-voter' || role === 'demoting-voter');
}

/** A command that was already executed may be sent again. */
function checkNoOp({ peers }: RegionInfo, next: readonly PeerInfo[]): RegionError | undefined {
  const same = (peer: PeerInfo): boolean =>
    peers.some(({ id, role }) => id === peer.id && role === peer.role);
  if (next.length !== peers.length || !next.every(same)) return undefined;
  return { kind: 'ServerIsBusy', reason: 'the change changes nothing' };
}

/** The peers after leaving the joint state. */
function settled({ peers }: RegionInfo): PeerInfo[] {
  return peers.map((peer) => {
    if (peer.role === 'incoming-voter') return changedPeer(peer, { role: 'voter' });
    return peer.role === 'demoting-voter' ? changedPeer(peer, { role: 'learner' }) : peer;
  });
}

function changed(region: RegionInfo, requests: readonly PeerChangeRequest[]): PeerInfo[] {
  const joint = requests.length > 1;
  const peers = [...region.peers];
  for (const { kind, peer } of requests) {
    const at = peers.findIndex(({ id }) => id === peer.id);
    const wasVoter = at >= 0 && (peers[at] as PeerInfo).role === 'voter';
    if (kind === 'remove') {
      if (at >= 0) peers.splice(at, 1);
      continue;
    }
    const voter = joint && !wasVoter ? 'incoming-voter' : 'voter';
    const learner = joint && wasVoter ? 'demoting-voter' : 'learner';
    const role = kind === 'add-voter' ? voter : learner;
    const next: PeerInfo = { id: peer.id, store: peer.store, role };
    if (at >= 0) peers[at] = next;
    else peers.push(next);
  }
  return peers;
}

/** Source: TiKV `Peer::check_conf_change`. */
function checkSafety(peer: Peer, peers: readonly PeerInfo[]): RegionError | undefined {
  const busy = (reason: string): RegionError => ({ kind: 'ServerIsBusy', reason });
  const own = peers.find(({ id }) => id === peer.id);
  if (own === undefined || own.role === 'learner') return busy('the leader cannot leave');
  const { voters, outgoing } = confStateOf({ ...peer.region, peers });
  const alive = (id: number): boolean =>
    id === peer.id || peer.raft.progress(id)?.recentActive !== false;
  for (const half of [voters, outgoing]) {
    if (half.length > 0 && half.filter(alive).length * 2 <= half.length) {
      return busy('too few voters are alive');
    }
  }
  return undefined;
}
