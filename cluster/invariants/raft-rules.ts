import type { RaftMessage } from '../raft/index.ts';
import type { RaftStanding, RaftWitness, WitnessedPeer } from '../tikv/index.ts';
import { LEASE_US } from '../tikv/lease.ts';
import type { RegionInfo } from '../tikv/request.ts';
import type { Fail, InvariantName } from './invariant-names.ts';
import { duration } from './invariant-words.ts';

/** Logs begin at this index, as in TiKV. */
const INITIAL_INDEX = 5;
/** A peer that has heard its leader within this time refuses votes: 10 ticks, less the margin. */
const LOYAL_US = 8_000_000;
const NEVER = Number.NEGATIVE_INFINITY;

/** The steps of one peer that later ones are judged by. */
class PeerRecord {
  /** Last entry on its disk. */
  lastOnDisk = INITIAL_INDEX;
  /** When it last answered its leader. */
  answeredUs = NEVER;
  /** When it last had an order of its leader. An answer to a message is none. */
  ledUs = NEVER;
}

/**
 * The promises on which consensus rests, each judged at the step that breaks it. What follows from
 * a broken one, two leaders or a lost entry, takes a crash at the wrong moment, and few runs have
 * that.
 */
export class RaftRules implements RaftWitness {
  private readonly peers = new Map<number, PeerRecord>();
  /** Term and number of the last night that each peer slept in; a restart forgets it. */
  private readonly nights = new WeakMap<WitnessedPeer, string>();

  constructor(
    private readonly nameOf: (node: number) => string,
    private readonly nowUs: () => number,
    private readonly fail: Fail,
    /** Term of the last entry that any peer of a region has applied. */
    private readonly appliedTermOf: (region: RegionInfo) => number,
  ) {}

  saved({ peer, log }: WitnessedPeer['storage']): void {
    this.of(peer).lastOnDisk = log.lastIndex;
  }

  sent(peer: WitnessedPeer, { kind, reject, term, to, index }: RaftMessage<unknown>): void {
    if (reject) return;
    const { hardState, log } = peer.storage;
    if (kind === 'vote-response' && hardState.term <= term) {
      if (hardState.term === term && hardState.vote === to) return;
      this.blame(peer, 'raft.durable', `gave its vote of term ${term} before that was on disk`);
    }
    if (kind === 'append-response' && hardState.term === term && index > log.lastIndex) {
      this.blame(peer, 'raft.durable', `acknowledged entry ${index} before it was on disk`);
    }
  }

  applies(peer: WitnessedPeer, index: number): void {
    if (index <= peer.storage.log.lastIndex) return;
    this.blame(peer, 'raft.durable', `applied entry ${index} before it was on disk`);
  }

  readConfirmed(peer: WitnessedPeer, askedUs: number): void {
    if (!peer.isLeader) return;
    if (!peer.raft.committedInTerm) {
      this.blame(peer, 'raft.fresh-read', 'read before it had committed anything in its term');
    }
    if (this.isFollowed(peer, askedUs)) return;
    this.blame(peer, 'raft.lease', 'served a read without the consent of a majority');
  }

  readLocally(peer: WitnessedPeer): void {
    const { raft, region } = peer;
    const read = 'served a read by its lease';
    if (raft.transferee !== 0) this.blame(peer, 'raft.lease', `${read} while it handed over`);
    const appliedTerm = this.appliedTermOf(region);
    if (appliedTerm > raft.term) {
      const after = `as leader of term ${raft.term}, after that of term ${appliedTerm} had committed`;
      this.blame(peer, 'raft.lease', `${read} ${after}`);
    }
    const nowUs = this.nowUs();
    if (peer.lease.isValid(nowUs) && this.isFollowed(peer, nowUs - LEASE_US)) return;
    this.blame(peer, 'raft.lease', `${read} after it was over`);
  }

  restores({ region, applied }: WitnessedPeer['storage'], index: number): void {
    if (index >= applied) return;
    this.fail('raft', `a peer of region ${region.id} went back from entry ${applied} to ${index}`);
  }

  stepped(peer: WitnessedPeer, before: RaftStanding, message: RaftMessage<unknown>): void {
    const { raft } = peer;
    switch (message.kind) {
      case 'append-response':
      case 'heartbeat-response':
        if (message.term === raft.term) this.of(message.from).answeredUs = this.nowUs();
        if (raft.commit > before.commit) this.committed(peer);
        break;
      case 'append':
        this.led(peer, message);
        this.appended(peer, before, message);
        break;
      case 'heartbeat':
        this.led(peer, message);
        if (raft.hibernated && !before.hibernated) this.fellAsleep(peer, message);
        break;
      case 'pre-vote':
        if (raft.term === before.term) return;
        this.blame(peer, 'raft.term', `entered term ${raft.term} though nobody stood for election`);
        break;
      case 'vote':
        if (raft.vote === message.from) this.voted(peer, before, message);
    }
  }

  proposedMembers(peer: WitnessedPeer, index: number): void {
    const { log, applied } = peer.raft;
    for (let at = applied + 1; at < index; at++) {
      if (log.at(at)?.kind !== 'conf-change') continue;
      this.blame(peer, 'raft.members', 'began a change of members before the last one was over');
    }
  }

  changedMembers(peer: WitnessedPeer): void {
    const passing = peer.region.peers.some(({ role }) => role === 'incoming-voter');
    if (!passing || peer.raft.conf.outgoing.length > 0) return;
    this.blame(
      peer,
      'raft.members',
      'replaced several voters in one step, without the joint phase',
    );
  }

  /** Whether a majority has answered its leader since then. */
  private isFollowed(peer: WitnessedPeer, sinceUs: number): boolean {
    const { voters, outgoing } = peer.raft.conf;
    // In a joint phase nobody is elected without both halves: one that is loyal is enough.
    return this.isMajority(voters, peer, sinceUs) || this.isMajority(outgoing, peer, sinceUs);
  }

  private isMajority(half: readonly number[], leader: WitnessedPeer, sinceUs: number): boolean {
    let count = 0;
    for (const id of half) if (id === leader.id || this.of(id).answeredUs >= sinceUs) count++;
    return count * 2 > half.length;
  }

  /** The entry before those of the leader is the same in both logs, or none of them is taken. */
  private appended(
    peer: WitnessedPeer,
    { commit, lastIndex, lastTerm }: RaftStanding,
    { term, index, logTerm, entries }: RaftMessage<unknown>,
  ): void {
    const { raft } = peer;
    const last = entries.at(-1);
    if (last === undefined || raft.term !== term || index < commit) return;
    const { log } = raft;
    if (lastTerm === term && log.lastIndex < lastIndex) {
      this.blame(peer, 'raft.append', `cut off entries behind ${log.lastIndex} of the same leader`);
    }
    if (log.term(last.index) !== last.term || log.term(index) === logTerm) return;
    this.blame(peer, 'raft.append', `took over entries behind entry ${index}, which is another`);
  }

  /** A good night may be a late copy, and so is no sign of life. */
  private led(peer: WitnessedPeer, { term, mark }: RaftMessage<unknown>): void {
    if (term === peer.raft.term && mark !== 'hibernate') this.of(peer.id).ledUs = this.nowUs();
  }

  private fellAsleep(peer: WitnessedPeer, { term, context }: RaftMessage<unknown>): void {
    const night = `${term} ${context}`;
    if (this.nights.get(peer) === night) {
      this.blame(peer, 'raft.sleep', 'fell asleep again by a good night of before it was woken');
    }
    this.nights.set(peer, night);
  }

  private voted(peer: WitnessedPeer, before: RaftStanding, message: RaftMessage<unknown>): void {
    const { raft } = peer;
    const sameTerm = raft.term === before.term;
    if (sameTerm && before.vote === message.from) return;
    if (sameTerm && before.vote !== 0) {
      this.blame(peer, 'raft.vote', `voted twice in term ${raft.term}`);
    }
    if (!raft.log.isUpToDate(message.index, message.logTerm)) {
      this.blame(peer, 'raft.vote', 'voted for a peer that lacks entries which it has');
    }
    const silentUs = this.nowUs() - this.of(peer.id).ledUs;
    if (message.mark === 'transfer' || before.leader === 0 || silentUs >= LOYAL_US) return;
    const heard = `had heard its leader ${duration(silentUs)} before`;
    this.blame(peer, 'raft.vote', `voted for another leader, though it ${heard}`);
  }

  /** A leader has counted the answers of its followers. */
  private committed(peer: WitnessedPeer): void {
    const { commit, term, log, conf } = peer.raft;
    if (log.term(commit) !== term) {
      this.blame(peer, 'raft.quorum', `committed entry ${commit} of an earlier term by counting`);
    }
    for (const half of [conf.voters, conf.outgoing]) {
      let count = 0;
      for (const id of half) if (this.of(id).lastOnDisk >= commit) count++;
      if (half.length === 0 || count * 2 > half.length) continue;
      const on = `on ${count} of ${half.length} disks`;
      this.blame(peer, 'raft.quorum', `committed entry ${commit}, which was ${on}`);
    }
  }

  private of(peer: number): PeerRecord {
    return this.peers.get(peer) ?? (this.peers.set(peer, new PeerRecord()).get(peer) as PeerRecord);
  }

  private blame({ store, region }: WitnessedPeer, invariant: InvariantName, what: string): never {
    this.fail(invariant, `${this.nameOf(store.node)} ${what}, in region ${region.id}`);
  }
}
