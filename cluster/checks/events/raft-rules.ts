import { cached } from '../../../base/cached.ts';
import type { InvariantId } from '../../../rules/catalogue/index.ts';
import { guardMethods } from '../../../rules/guard.ts';
import { type Message, say } from '../../../rules/message.ts';
import type { RaftMessage } from '../../raft/index.ts';
import type { ObservedPeer, RaftObserver, RaftStatus } from '../../tikv/index.ts';
import type { RegionInfo } from '../../tikv/request.ts';
import type { Assertions } from '../assertions.ts';
import type { Facts } from '../facts.ts';
import { duration } from '../message-parts.ts';
import { ElectionRules } from './election-rules.ts';
import type { ChangeListener } from './state-change.ts';

/** Logs begin at this index, as in TiKV. */
const INITIAL_INDEX = 5;
/** A peer rejects votes for this long after a message from its leader: 10 ticks, less a margin. */
const VOTE_LEASE_US = 8_000_000;
/**
 * TiKV's `raft-store-max-leader-lease`. The value is copied here, not imported, so that a longer
 * lease in the simulated store fails the check.
 */
const LEASE_US = 9_000_000;
const NEVER = Number.NEGATIVE_INFINITY;

/** A peer's history, against which its later steps are checked. */
class PeerRecord {
  /** Last entry on its disk. */
  lastOnDisk = INITIAL_INDEX;
  /** The term and the vote on its disk. */
  term = 0;
  vote = 0;
  /** When it last responded to its leader. */
  respondedUs = NEVER;
  /** When it last received an append or a heartbeat from its leader. Responses do not count. */
  ledUs = NEVER;
  /** The term of that leader. */
  ledTerm = 0;
}

/**
 * The invariants that Raft's safety rests on, each checked at the step that violates it. Their
 * consequences, such as two leaders or a lost entry, also need a crash at the wrong moment, which
 * few runs have.
 */
export class RaftRules implements RaftObserver {
  static {
    guardMethods(RaftRules, ({ rules }, error) => rules.abort(error));
  }

  private isRestoring = false;
  private readonly peers = new Map<number, PeerRecord>();
  private readonly elections: ElectionRules;
  /** The incarnations that have heard from a leader. Weak, because each refers to its store. */
  private readonly wereLed = new WeakSet<ObservedPeer>();
  /** Term and number of each peer's last hibernation; a restart forgets it. */
  private readonly hibernations = new WeakMap<ObservedPeer, string>();

  constructor(
    private readonly nameOf: (node: number) => string,
    private readonly nowUs: () => number,
    private readonly rules: Assertions,
    /** Term of the last entry that any peer of a region has applied. */
    private readonly appliedTermOf: (region: RegionInfo) => number,
    private readonly onChange: ChangeListener = () => {},
  ) {
    this.elections = new ElectionRules(rules, (...violation) => this.blame(...violation));
  }

  saved({ peer, log, region, hardState: { term, vote } }: ObservedPeer['storage']): void {
    const record = this.of(peer);
    record.lastOnDisk = log.lastIndex;
    if (term !== record.term || vote !== record.vote) {
      record.term = term;
      record.vote = vote;
      this.onChange({ kind: 'role', region: region.id });
    }
    if (!this.isRestoring) return;
    this.isRestoring = false;
    this.onChange({ kind: 'snapshot', region: region.id });
  }

  sent(peer: ObservedPeer, message: RaftMessage<unknown>): void {
    const { kind, reject, term, to, index } = message;
    if (reject || kind === 'append') return;
    if (kind === 'vote-response') this.elections.granted(peer, term, to);
    else if (kind === 'vote' || kind === 'pre-vote') this.elections.campaigned(peer, message);
    else if (message.mark === 'hibernate') this.hibernates(peer, message);
    if (kind === 'vote-response' || kind === 'append-response')
      this.rules.examined['raft.durable']++;
    const { hardState, log } = peer.storage;
    if (kind === 'vote-response' && hardState.term <= term) {
      if (hardState.term === term && hardState.vote === to) return;
      this.blame(peer, 'raft.durable', `granted a vote in term ${term} before persisting it`, {
        expected: `term ${term} and the vote on disk before the response`,
        observed: `on disk: term ${hardState.term}, ${hardState.vote === 0 ? 'no vote' : `a vote for ${this.nameOfPeer(peer, hardState.vote)}`}`,
      });
    }
    if (kind === 'append-response' && hardState.term === term && index > log.lastIndex) {
      this.blame(
        peer,
        'raft.durable',
        `acknowledged entry ${index} before persisting it`,
        notOnDisk(index, log.lastIndex),
      );
    }
  }

  applies(peer: ObservedPeer, index: number): void {
    // The entries may replace the locks that it should have dropped.
    if (peer.locks.size > 0 && !peer.isLeader)
      this.onChange({ kind: 'role', region: peer.region.id });
    this.rules.examined['raft.durable']++;
    const { lastIndex } = peer.storage.log;
    if (index <= lastIndex) return;
    const what = `applied entry ${index} before persisting it`;
    this.blame(peer, 'raft.durable', what, notOnDisk(index, lastIndex));
  }

  readConfirmed(peer: ObservedPeer, requestedUs: number): void {
    if (!peer.isLeader) return;
    if (!peer.raft.committedInTerm) {
      const { term, commit } = peer.raft;
      const what = `served a read before committing an entry of its term ${term}`;
      this.blame(peer, 'raft.fresh-read', what, {
        expected: `the read waits for a committed entry of term ${term}`,
        observed: `its commit index ${commit} is of an earlier term`,
      });
    }
    this.countRead(peer);
    if (this.isFollowed(peer, requestedUs)) return;
    const what = 'served a read without confirming its leadership with a quorum';
    this.blame(peer, 'raft.lease', what, {
      expected: 'a quorum responds after the read was requested',
      observed: 'the read was served before a quorum had responded',
    });
  }

  readLocally(peer: ObservedPeer): void {
    const { raft, region } = peer;
    this.countRead(peer);
    const read = 'served a lease read';
    if (raft.transferee !== 0) {
      this.blame(peer, 'raft.lease', `${read} during a leader transfer`, {
        expected: 'the lease is suspended when a leader transfer begins',
        observed: `the lease was used while transferring to ${this.nameOfPeer(peer, raft.transferee)}`,
      });
    }
    const appliedTerm = this.appliedTermOf(region);
    if (appliedTerm > raft.term) {
      const after = `as leader of term ${raft.term}, after the leader of term ${appliedTerm} had committed`;
      this.blame(peer, 'raft.lease', `${read} ${after}`, {
        expected: 'the lease ends before another leader is elected',
        observed: `a lease of term ${raft.term} was used in term ${appliedTerm}`,
      });
    }
    const nowUs = this.nowUs();
    if (peer.lease.isValid(nowUs) && this.isFollowed(peer, nowUs - LEASE_US)) return;
    this.blame(peer, 'raft.lease', `${read} after its lease had expired`, {
      expected: `a lease, confirmed by a quorum within the last ${duration(LEASE_US)}`,
      observed: this.lastResponse(peer),
    });
  }

  restores({ region, applied }: ObservedPeer['storage'], index: number): void {
    this.isRestoring = true;
    if (index >= applied) return;
    const rolledBack = `rolled its state back from entry ${applied} to entry ${index}`;
    const message = say`a peer of region ${region.id} ${rolledBack} by installing a stale snapshot`;
    this.rules.fail('raft', message, {
      expected: `a snapshot below applied index ${applied} is ignored`,
      observed: `the snapshot at index ${index} was installed`,
      region: region.id,
    });
  }

  stepped(peer: ObservedPeer, before: RaftStatus, message: RaftMessage<unknown>): void {
    const { raft } = peer;
    this.rules.examined.raft++;
    switch (message.kind) {
      case 'append-response':
      case 'heartbeat-response':
        if (message.term === raft.term) this.of(message.from).respondedUs = this.nowUs();
        if (raft.commit > before.commit) this.committed(peer);
        break;
      case 'append':
        this.led(peer, message);
        this.appended(peer, before, message);
        if (raft.commit > before.commit) this.followed(peer, message);
        break;
      case 'vote-response':
        if (peer.isLeader && before.leader !== peer.id) this.elections.won(peer);
        break;
      case 'heartbeat':
        this.led(peer, message);
        if (raft.hibernated && !before.hibernated) this.hibernated(peer, message);
        break;
      case 'pre-vote':
        this.rules.examined['raft.term']++;
        if (raft.term === before.term) return;
        this.blame(peer, 'raft.term', `moved to term ${raft.term} on a pre-vote request`, {
          expected: `term ${before.term} is kept`,
          observed: `term ${raft.term}`,
        });
        break;
      case 'vote':
        if (raft.vote === message.from) this.voted(peer, before, message);
    }
  }

  proposedMembers(peer: ObservedPeer, index: number): void {
    this.rules.examined['raft.members']++;
    const { log, applied } = peer.raft;
    for (let at = applied + 1; at < index; at++) {
      if (log.at(at)?.kind !== 'conf-change') continue;
      const changes = `at index ${index} before applying the one at index ${at}`;
      this.blame(peer, 'raft.members', `proposed a membership change ${changes}`, {
        expected: `entry ${at} is applied first`,
        observed: `applied index ${applied}`,
      });
    }
  }

  changedMembers(peer: ObservedPeer): void {
    const passing = peer.region.peers.some(({ role }) => role === 'incoming-voter');
    if (!passing) return;
    this.rules.examined['raft.members']++;
    if (peer.raft.conf.outgoing.length > 0) return;
    const what = 'replaced several voters in one step, without joint consensus';
    this.blame(peer, 'raft.members', what, {
      expected: 'a joint configuration of the old and the new voters',
      observed: `only the new voters: ${peer.raft.conf.voters.map((id) => this.nameOfPeer(peer, id)).join(', ')}`,
    });
  }

  /** A single voter is its own quorum. */
  private countRead({ raft }: ObservedPeer): void {
    if (raft.conf.voters.length > 1) this.rules.examined['raft.lease']++;
  }

  private lastResponse({ id, raft }: ObservedPeer): string {
    const followers = raft.conf.voters.filter((voter) => voter !== id);
    const lastUs = Math.max(...followers.map((voter) => this.of(voter).respondedUs));
    if (lastUs === NEVER) return 'no follower had responded';
    return `no follower had responded for ${duration(this.nowUs() - lastUs)}`;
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
    this.rules.examined['raft.append']++;
    const { log } = raft;
    if (lastTerm === term && log.lastIndex < lastIndex) {
      const dropped = 'dropping entries from the current leader';
      const what = `truncated its Raft log after index ${log.lastIndex}, ${dropped}`;
      this.blame(peer, 'raft.append', what, {
        expected: `the log keeps its entries up to ${lastIndex}`,
        observed: `an append that ends at entry ${last.index} cut it to ${log.lastIndex}`,
      });
    }
    if (log.term(last.index) !== last.term || log.term(index) === logTerm) return;
    const terms = `term ${log.term(index)} in its log, but term ${logTerm} in the leader's`;
    this.blame(peer, 'raft.append', `appended entries after index ${index}, which has ${terms}`, {
      expected: 'the append is rejected',
      observed: `it was accepted although entry ${index} has ${terms}`,
    });
  }

  /** Entries after those of the append may be left from another leader. */
  private followed(peer: ObservedPeer, { index, entries, commit }: RaftMessage<unknown>): void {
    const matched = Math.min(commit, index + entries.length);
    if (peer.raft.commit <= matched) return;
    const what = `committed entry ${peer.raft.commit} after an append that confirmed only ${matched}`;
    this.blame(peer, 'raft.append', what, {
      expected: `a commit index of at most ${matched}`,
      observed: `commit index ${peer.raft.commit}`,
    });
  }

  /** Nothing would repair a follower that lags when the heartbeats stop. */
  private hibernates(peer: ObservedPeer, { to, commit }: RaftMessage<unknown>): void {
    this.rules.examined['raft.sleep']++;
    const { lastOnDisk } = this.of(to);
    if (lastOnDisk >= commit) return;
    const what = `hibernated although ${this.nameOfPeer(peer, to)} lacked entry ${commit}`;
    this.blame(peer, 'raft.sleep', what, notOnDisk(commit, lastOnDisk));
  }

  /** A hibernate message may be a late duplicate, so it does not count as a sign of life. */
  private led(peer: ObservedPeer, { term, mark }: RaftMessage<unknown>): void {
    if (term !== peer.raft.term || mark === 'hibernate') return;
    const record = this.of(peer.id);
    record.ledUs = this.nowUs();
    record.ledTerm = term;
    this.wereLed.add(peer);
  }

  private hibernated(peer: ObservedPeer, { term, context }: RaftMessage<unknown>): void {
    this.rules.examined['raft.sleep']++;
    const hibernation = `${term} ${context}`;
    if (this.hibernations.get(peer) === hibernation) {
      this.blame(peer, 'raft.sleep', 'hibernated on a stale message from before it was woken', {
        expected: 'a repeated hibernate message is ignored',
        observed: `it hibernated twice on message ${context} of term ${term}`,
      });
    }
    this.hibernations.set(peer, hibernation);
  }

  private voted(peer: ObservedPeer, before: RaftStatus, message: RaftMessage<unknown>): void {
    const { raft } = peer;
    const sameTerm = raft.term === before.term;
    if (sameTerm && before.vote === message.from) return;
    if (sameTerm && before.vote !== 0) {
      this.blame(peer, 'raft.vote', `voted twice in term ${raft.term}`, {
        expected: `one vote in term ${raft.term}, for ${this.nameOfPeer(peer, before.vote)}`,
        observed: `a second vote, for ${this.nameOfPeer(peer, message.from)}`,
      });
    }
    if (!raft.log.isUpToDate(message.index, message.logTerm)) {
      const log = `(last index ${message.index}, term ${message.logTerm})`;
      this.blame(peer, 'raft.vote', `voted for a candidate whose log ${log} is behind its own`, {
        expected: `a candidate with at least index ${before.lastIndex}, term ${before.lastTerm}`,
        observed: `a vote for one with index ${message.index}, term ${message.logTerm}`,
      });
    }
    const { ledUs, ledTerm } = this.of(peer.id);
    const silentUs = this.nowUs() - ledUs;
    // A restart makes a peer forget its leader, whose lease still counts on it.
    const hasForgotten = !this.wereLed.has(peer) && ledTerm === before.term && !sameTerm;
    const isBound = before.leader !== 0 || hasForgotten;
    if (message.mark === 'transfer' || !isBound || silentUs >= VOTE_LEASE_US) return;
    const heard = `only ${duration(silentUs)} after hearing from its leader`;
    this.blame(peer, 'raft.vote', `voted for another candidate ${heard}`, {
      expected: `no vote within ${duration(VOTE_LEASE_US)} of hearing from the leader`,
      observed: `a vote after ${duration(silentUs)}`,
    });
  }

  /** Checks a commit index that a leader advanced by counting responses. */
  private committed(peer: ObservedPeer): void {
    this.rules.examined['raft.quorum']++;
    const { commit, term, log, conf } = peer.raft;
    if (log.term(commit) !== term) {
      const what = `committed entry ${commit} of an earlier term by counting replicas`;
      this.blame(peer, 'raft.quorum', what, {
        expected: `only an entry of term ${term} is committed by counting`,
        observed: `entry ${commit} is of term ${log.term(commit)}`,
      });
    }
    for (const half of [conf.voters, conf.outgoing]) {
      let count = 0;
      for (const id of half) if (this.of(id).lastOnDisk >= commit) count++;
      if (half.length === 0 || count * 2 > half.length) continue;
      const on = `only ${count} of ${half.length} voters had persisted`;
      this.blame(peer, 'raft.quorum', `committed entry ${commit}, which ${on}`, {
        expected: `entry ${commit} on the disks of ${Math.floor(half.length / 2) + 1} voters`,
        observed: `entry ${commit} on the disks of only ${count}`,
      });
    }
  }

  private nameOfPeer({ region }: ObservedPeer, id: number): string {
    const store = region.peers.find((peer) => peer.id === id)?.store;
    return store === undefined ? `peer ${id}` : this.nameOf(store);
  }

  private of(peer: number): PeerRecord {
    return cached(this.peers, peer, () => new PeerRecord());
  }

  private blame(
    peer: ObservedPeer,
    invariant: InvariantId,
    what: Message | string,
    facts: Facts,
  ): void {
    const [node, region] = [this.nameOf(peer.store.node), peer.region.id];
    this.rules.fail(invariant, say`${{ node }} ${what} (region ${region})`, {
      ...facts,
      nodes: [node],
      region,
    });
  }
}

function notOnDisk(index: number, lastIndex: number): Facts {
  return {
    expected: `entry ${index} is on its disk first`,
    observed: `its log on disk ends at entry ${lastIndex}`,
  };
}
