import { applyConfChange, leaveJointIfDue, proposeConfChange } from './conf-change.ts';
import type { RaftConfig, Restored } from './config.ts';
import { abdicate, campaign, countOwnVote, reelect } from './election.ts';
import { type Entry, newEntry } from './entry.ts';
import { hibernate, wakeGroup } from './hibernation.ts';
import type { RaftLog } from './log.ts';
import type { ConfChange, ConfState } from './membership.ts';
import type { RaftMessage, Snapshot } from './message.ts';
import { begin, broken, commitTo, progressOf, RaftNode, type RaftRole, send } from './node.ts';
import type { FollowerProgress } from './progress.ts';
import { readIndex } from './reads.ts';
import { type Ready, ReadyCollector } from './ready.ts';
import { appendEntry, countSelf, transferLeader } from './replication.ts';
import { step } from './step.ts';
import { tick } from './tick.ts';

/**
 * One peer of a group. Its driver passes in time (`tick`), messages (`step`) and client requests.
 * It updates its state at once, and `ready` returns what must be sent, written and applied. `P` is
 * the driver's command.
 *
 * Every call may throw `RaftInvariantError`, after which the peer must not be used.
 */
export class Raft<P> {
  private readonly node: RaftNode<P>;
  private readonly collector: ReadyCollector<P>;

  constructor(config: RaftConfig, restored: Restored<P>) {
    this.node = new RaftNode(config, restored);
    this.collector = new ReadyCollector(this.node);
  }

  get id(): number {
    return this.node.id;
  }

  get term(): number {
    return this.node.term;
  }

  /** The peer that it voted for in its term; 0 is none. */
  get vote(): number {
    return this.node.vote;
  }

  get role(): RaftRole {
    return this.node.role;
  }

  /** Leader of its term; 0 while unknown. */
  get leader(): number {
    return this.node.leader;
  }

  /** The target of a leader transfer in progress; 0 is none. */
  get transferee(): number {
    return this.node.transferee;
  }

  /**
   * Whether a successor may be elected at any moment, so that no lease is valid. That outlasts a
   * transfer that times out, because its `timeout-now` or its vote requests may still arrive.
   * TiKV renews the lease then, and so assumes that they do not.
   */
  get mayBeSucceeded(): boolean {
    return this.node.transferee !== 0 || this.node.hasSentTimeoutNow;
  }

  get commit(): number {
    return this.node.commit;
  }

  get applied(): number {
    return this.node.applied;
  }

  get lastIndex(): number {
    return this.node.log.lastIndex;
  }

  /** Membership as of the last change applied. */
  get conf(): ConfState {
    return this.node.conf;
  }

  /** The log in memory, read-only. */
  get log(): Readonly<Omit<RaftLog<P>, 'push' | 'append' | 'truncateFrom' | 'compact' | 'reset'>> {
    return this.node.log;
  }

  /** Whether a leader has committed an entry of its own term, hence knows its commit index. */
  get committedInTerm(): boolean {
    return this.node.log.term(this.node.commit) === this.node.term;
  }

  get hibernated(): boolean {
    return this.node.hibernated;
  }

  /** The leader's progress of a member; undefined on other peers, and for non-members. */
  progress(id: number): Readonly<FollowerProgress> | undefined {
    return progressOf(this.node, id);
  }

  /** One tick passes. Not needed while the peer hibernates. */
  tick(): void {
    tick(this.node);
  }

  step(message: RaftMessage<P>): void {
    step(this.node, message);
  }

  /** Campaigns now instead of after a timeout; for a new group. */
  campaign(): void {
    this.wake(0);
    campaign(this.node, false);
  }

  /** A leader steps down and campaigns for the next term. The driver must end its lease. */
  reelect(): void {
    this.wake(0);
    reelect(this.node);
  }

  /** A leader steps down in favour of a voter, at once. The driver must end its lease. */
  abdicate(to: number): void {
    this.wake(0);
    abdicate(this.node, to);
  }

  /**
   * Proposes a command of size `bytes`, and returns its index. It will be applied at that index
   * unless another leader's entry, with a different term, replaces it. Undefined if this peer is
   * not the leader, or is transferring leadership.
   *
   * @param urgent broadcast the commit as soon as it happens
   */
  propose(payload: P, bytes: number, urgent = false): number | undefined {
    this.wake(0);
    const { role, transferee, log, term } = this.node;
    if (role !== 'leader' || transferee !== 0) return undefined;
    if (urgent) this.node.urgentIndex = log.lastIndex + 1;
    return appendEntry(this.node, newEntry(term, log.lastIndex + 1, payload, bytes));
  }

  /**
   * Proposes a membership change. Also undefined if the previous one has not been applied, or if it
   * does not fit the current configuration. `payload` is passed to all peers that apply it.
   */
  proposeConfChange(change: ConfChange, payload?: P): number | undefined {
    this.wake(0);
    return proposeConfChange(this.node, change, payload);
  }

  /** The driver applies a membership change that is among `committed`; the membership after it. */
  applyConfChange(entry: Entry<P>): ConfState {
    return applyConfChange(this.node, entry);
  }

  /**
   * Requests an index at which a read sees everything committed before the call. The result is a
   * read state with the same `context`; it never arrives if leadership changes or a message is
   * lost. False if there is no leader, or the leader has not committed in its term yet.
   */
  readIndex(context: number): boolean {
    this.wake(0);
    return readIndex(this.node, context);
  }

  /**
   * The driver has learned that this entry is committed. An entry of the same index and term has
   * the same log before it. Source: raft-rs `maybe_commit`, on `MsgReadIndexResp`.
   */
  maybeCommit(index: number, term: number): void {
    if (this.node.log.term(index) === term) commitTo(this.node, index);
  }

  /** Transfers leadership to a voter; a follower forwards the request to its leader. */
  transferLeader(to: number): void {
    this.wake(0);
    transferLeader(this.node, to);
  }

  /** Reports whether a snapshot arrived. The driver must call this for every snapshot. */
  reportSnapshot(id: number, ok: boolean): void {
    const peer = progressOf(this.node, id);
    if (peer?.state !== 'snapshot') return;
    if (!ok) peer.pendingSnapshot = 0;
    peer.becomeProbe();
    // Its response, or that to the next heartbeat, will show where to continue.
    peer.paused = true;
  }

  /** Serves `snapshotsWanted`; pass undefined if no snapshot can be generated now. */
  provideSnapshot(to: number, snapshot: Snapshot | undefined): void {
    const peer = progressOf(this.node, to);
    if (peer?.state !== 'snapshot' || peer.pendingSnapshot !== 0) return;
    if (snapshot === undefined) {
      this.reportSnapshot(to, false);
      return;
    }
    peer.pendingSnapshot = snapshot.meta.index;
    const message = begin(this.node, 'snapshot', to);
    message.snapshot = snapshot;
    message.bytes = snapshot.bytes;
    send(this.node, message);
  }

  /** Whether `ready` would return any work. */
  hasReady(): boolean {
    return this.collector.hasReady();
  }

  /** Returns the pending work. */
  ready(): Ready<P> {
    return this.collector.collect();
  }

  /** The Ready of this number, and all before it, are on disk. */
  persisted(number: number): void {
    const { node } = this;
    const durableTerm = node.persistence.done(number);
    if (node.role === 'leader') countSelf(node, node.persistence.persisted);
    else countOwnVote(node, durableTerm);
  }

  /** Everything up to `index` has been applied, a snapshot included. */
  appliedTo(index: number): void {
    const { node } = this;
    if (index > node.handedToApply || index < node.applied) {
      throw broken(
        node,
        `applied index ${index}, outside of ${node.applied} to ${node.handedToApply}`,
      );
    }
    node.applied = index;
    leaveJointIfDue(node);
  }

  /** Compacts the log up to `index`, which must have been applied. */
  compact(index: number): void {
    const { node } = this;
    if (index > node.applied) {
      throw broken(
        node,
        `cannot compact to index ${index}, because it has applied only ${node.applied}`,
      );
    }
    node.log.compact(index);
  }

  /** Hibernates the group; false if it is not idle, or is already hibernating. */
  hibernate(): boolean {
    return hibernate(this.node);
  }

  /**
   * Wakes this peer and notifies its leader. A follower counts `sleptTicks` as time without a
   * message from its leader. Any message except a response also wakes a peer.
   */
  wake(sleptTicks: number): void {
    wakeGroup(this.node, sleptTicks);
  }
}
