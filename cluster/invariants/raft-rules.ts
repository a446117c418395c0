import type { RaftMessage } from '../raft/index.ts';
import { cached } from '../shared/cached.ts';
import type { ObservedPeer, RaftObserver, RaftStatus } from '../tikv/index.ts';
import { LEASE_US } from '../tikv/lease.ts';
import type { RegionInfo } from '../tikv/request.ts';
import type { Fail, InvariantName } from './invariant-names.ts';
import { duration } from './message-parts.ts';

/** Logs begin at this index, as in TiKV. */
const INITIAL_INDEX = 5;
/** A peer rejects votes for this long after a message from its leader: 10 ticks, less a margin. */
const VOTE_LEASE_US = 8_000_000;
const NEVER = Number.NEGATIVE_INFINITY;

/** A peer's history, against which its later steps are checked. */
class PeerRecord {
  /** Last entry on its disk. */
  lastOnDisk = INITIAL_INDEX;
  /** When it last responded to its leader. */
  respondedUs = NEVER;
  /** When it last received an append or a heartbeat from its leader. Responses do not count. */
  ledUs = NEVER;
}

/**
 * The invariants that Raft's safety rests on, each checked at the step that violates it. Their
 * consequences, such as two leaders or a lost entry, also need a crash at the wrong moment, which
 * few runs have.
 */
export class RaftRules implements RaftObserver {
  private readonly peers = new Map<number, PeerRecord>();
  /** Term and number of each peer's last hibernation; a restart forgets it. */
  private readonly hibernations = new WeakMap<ObservedPeer, string>();

  constructor(
    private readonly nameOf: (node: number) => string,
    private readonly nowUs: () => number,
    private readonly fail: Fail,
    /** Term of the last entry that any peer of a region has applied. */
    private readonly appliedTermOf: (region: RegionInfo) => number,
  ) {}

  saved({ peer, log }: ObservedPeer['storage']): void {
    this.of(peer).lastOnDisk = log.lastIndex;
  }

  sent(peer: ObservedPeer, { kind, reject, term, to, index }: RaftMessage<unknown>): void {
    if (reject) return;
    const { hardState, log } = peer.storage;
    if (kind === 'vote-response' && hardState.term <= term) {
      if (hardState.term === term && hardState.vote === to) return;
      this.blame(peer, 'raft.durable', `granted a vote in term ${term} before persisting it`);
    }
    if (kind === 'append-response' && hardState.term === term && index > log.lastIndex) {
      this.blame(peer, 'raft.durable', `acknowledged entry ${index} before persisting it`);
    }
  }

  applies(peer: ObservedPeer, index: number): void {
    if (index <= peer.storage.log.lastIndex) return;
    this.blame(peer, 'raft.durable', `applied entry ${index} before persisting it`);
  }

  readConfirmed(peer: ObservedPeer, requestedUs: number): void {
    if (!peer.isLeader) return;
    if (!peer.raft.committedInTerm) {
      this.blame(
        peer,
        'raft.fresh-read',
        `served a read before committing an entry of its term ${peer.raft.term}`,
      );
    }
    if (this.isFollowed(peer, requestedUs)) return;
    this.blame(peer, 'raft.lease', 'served a read without confirming its leadership with a quorum');
  }

  readLocally(peer: ObservedPeer): void {
    const { raft, region } = peer;
    const read = 'served a lease read';
    if (raft.transferee !== 0) this.blame(peer, 'raft.lease', `${read} during a leader transfer`);
    const appliedTerm = this.appliedTermOf(region);
    if (appliedTerm > raft.term) {
      const after = `as leader of term ${raft.term}, after the leader of term ${appliedTerm} had committed`;
      this.blame(peer, 'raft.lease', `${read} ${after}`);
    }
    const nowUs = this.nowUs();
    if (peer.lease.isValid(nowUs) && this.isFollowed(peer, nowUs - LEASE_US)) return;
    this.blame(peer, 'raft.lease', `${read} after its lease had expired`);
  }

  restores({ region, applied }: ObservedPeer['storage'], index: number): void {
    if (index >= applied) return;
    const rolledBack = `rolled its state back from entry ${applied} to entry ${index}`;
    this.fail('raft', `a peer of region ${region.id} ${rolledBack} by installing a stale snapshot`);
  }

  stepped(peer: ObservedPeer, before: RaftStatus, message: RaftMessage<unknown>): void {
    const { raft } = peer;
    switch (message.kind) {
      case 'append-response':
      case 'heartbeat-response':
        if (message.term === raft.term) this.of(message.from).respondedUs = this.nowUs();
        if (raft.commit > before.commit) this.committed(peer);
        break;
      case 'append':
        this.led(peer, message);
        this.appended(peer, before, message);
        break;
      case 'heartbeat':
        this.led(peer, message);
        if (raft.hibernated && !before.hibernated) this.hibernated(peer, message);
        break;
      case 'pre-vote':
        if (raft.term === before.term) return;
        this.blame(peer, 'raft.term', `moved to term ${raft.term} on a pre-vote request`);
        break;
      case 'vote':
        if (raft.vote === message.from) this.voted(peer, before, message);
    }
  }

  proposedMembers(peer: ObservedPeer, index: number): void {
    const { log, applied } = peer.raft;
    for (let at = applied + 1; at < index; at++) {
      if (log.at(at)?.kind !== 'conf-change') continue;
      const changes = `at index ${index} before applying the one at index ${at}`;
      this.blame(peer, 'raft.members', `proposed a membership change ${changes}`);
    }
  }

  changedMembers(peer: ObservedPeer): void {
    const passing = peer.region.peers.some(({ role }) => role === 'incoming-voter');
    if (!passing || peer.raft.conf.outgoing.length > 0) return;
    this.blame(
      peer,
      'raft.members',
      'replaced several voters in one step, without joint consensus',
    );
  }

  /** Whether a quorum has responded to the leader since then. */
  private isFollowed(peer: ObservedPeer, sinceUs: number): boolean {
    const { voters, outgoing } = peer.raft.conf;
    // In a joint state an election needs both halves, so a lease from one half is enough.
    return this.isMajority(voters, peer, sinceUs) || this.isMajority(outgoing, peer, sinceUs);
  }

  private isMajority(half: readonly number[], leader: ObservedPeer, sinceUs: number): boolean {
    let count = 0;
    for (const id of half) if (id === leader.id || this.of(id).respondedUs >= sinceUs) count++;
    return count * 2 > half.length;
  }

  /** Log matching: entries are appended only if the previous entry is the same in both logs. */
  private appended(
    peer: ObservedPeer,
    { commit, lastIndex, lastTerm }: RaftStatus,
    { term, index, logTerm, entries }: RaftMessage<unknown>,
  ): void {
    const { raft } = peer;
    const last = entries.at(-1);
    if (last === undefined || raft.term !== term || index < commit) return;
    const { log } = raft;
    if (lastTerm === term && log.lastIndex < lastIndex) {
      const dropped = 'dropping entries from the current leader';
      this.blame(
        peer,
        'raft.append',
        `truncated its Raft log after index ${log.lastIndex}, ${dropped}`,
      );
    }
    if (log.term(last.index) !== last.term || log.term(index) === logTerm) return;
    const terms = `term ${log.term(index)} in its log, but term ${logTerm} in the leader's`;
    this.blame(peer, 'raft.append', `appended entries after index ${index}, which has ${terms}`);
  }

  /** A hibernate message may be a late duplicate, so it does not count as a sign of life. */
  private led(peer: ObservedPeer, { term, mark }: RaftMessage<unknown>): void {
    if (term === peer.raft.term && mark !== 'hibernate') this.of(peer.id).ledUs = this.nowUs();
  }

  private hibernated(peer: ObservedPeer, { term, context }: RaftMessage<unknown>): void {
    const hibernation = `${term} ${context}`;
    if (this.hibernations.get(peer) === hibernation) {
      this.blame(peer, 'raft.sleep', 'hibernated on a stale message from before it was woken');
    }
    this.hibernations.set(peer, hibernation);
  }

  private voted(peer: ObservedPeer, before: RaftStatus, message: RaftMessage<unknown>): void {
    const { raft } = peer;
    const sameTerm = raft.term === before.term;
    if (sameTerm && before.vote === message.from) return;
    if (sameTerm && before.vote !== 0) {
      this.blame(peer, 'raft.vote', `voted twice in term ${raft.term}`);
    }
    if (!raft.log.isUpToDate(message.index, message.logTerm)) {
      const log = `(last index ${message.index}, term ${message.logTerm})`;
      this.blame(peer, 'raft.vote', `voted for a candidate whose log ${log} is behind its own`);
    }
    const silentUs = this.nowUs() - this.of(peer.id).ledUs;
    if (message.mark === 'transfer' || before.leader === 0 || silentUs >= VOTE_LEASE_US) return;
    const heard = `only ${duration(silentUs)} after hearing from its leader`;
    this.blame(peer, 'raft.vote', `voted for another candidate ${heard}`);
  }

  /** Checks a commit index that a leader advanced by counting responses. */
  private committed(peer: ObservedPeer): void {
    const { commit, term, log, conf } = peer.raft;
    if (log.term(commit) !== term) {
      this.blame(
        peer,
        'raft.quorum',
        `committed entry ${commit} of an earlier term by counting replicas`,
      );
    }
    for (const half of [conf.voters, conf.outgoing]) {
      let count = 0;
      for (const id of half) if (this.of(id).lastOnDisk >= commit) count++;
      if (half.length === 0 || count * 2 > half.length) continue;
      const on = `only ${count} of ${half.length} voters had persisted`;
      this.blame(peer, 'raft.quorum', `committed entry ${commit}, which ${on}`);
    }
  }

  private of(peer: number): PeerRecord {
    return cached(this.peers, peer, () => new PeerRecord());
  }

  private blame({ store, region }: ObservedPeer, invariant: InvariantName, what: string): never {
    this.fail(invariant, `${this.nameOf(store.node)} ${what} (region ${region.id})`);
  }
}
