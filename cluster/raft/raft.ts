import { applyConfChange, leaveJointIfDue, proposeConfChange } from './conf-change.ts';
import type { RaftConfig, Restored } from './config.ts';
import { campaign, countOwnVote } from './election.ts';
import { type Entry, newEntry } from './entry.ts';
import { canHibernate, hibernate, wakeGroup } from './hibernation.ts';
import type { RaftLog } from './log.ts';
import type { ConfChange, ConfState } from './membership.ts';
import type { RaftMessage, Snapshot } from './message.ts';
import { begin, broken, progressOf, RaftNode, type Role, send } from './node.ts';
import type { Progress } from './progress.ts';
import { readIndex } from './reads.ts';
import { type Ready, ReadyCollector } from './ready.ts';
import { appendEntry, countSelf, transferLeader } from './replication.ts';
import { step } from './step.ts';
import { tick } from './tick.ts';

/**
 * One peer of a group. It is driven from outside: told of time (`tick`), of messages (`step`) and
 * of clients' wishes, it changes its state at once and says through `ready` what is to be sent,
 * written and applied. `P` is the driver's command.
 *
 * Every call may throw `RaftInvariantError`; the peer is then not to be used any more.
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

  get role(): Role {
    return this.node.role;
  }

  /** Leader of its term; 0 while unknown. */
  get leader(): number {
    return this.node.leader;
  }

  /** The peer that leadership is handed to; 0 is none. Leases must not be relied on meanwhile. */
  get transferee(): number {
    return this.node.transferee;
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

  /** The log in memory, to be read only. */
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

  /** A leader's knowledge of a member; undefined on others, and for strangers. */
  progress(id: number): Readonly<Progress> | undefined {
    return progressOf(this.node, id);
  }

  /** One tick passes. Not needed while the peer hibernates. */
  tick(): void {
    tick(this.node);
  }

  step(message: RaftMessage<P>): void {
    step(this.node, message);
  }

  /** Stands for election now instead of after a timeout; for a group that has just been made. */
  campaign(): void {
    this.wake(0);
    campaign(this.node, false);
  }

  /**
   * Proposes a command that weighs `bytes`; its index, under which it will be applied unless
   * another leader's entry takes that place: then its term differs. Undefined if this peer does not
   * lead, or is handing over.
   *
   * @param urgent followers are told as soon as it is committed
   */
  propose(payload: P, bytes: number, urgent = false): number | undefined {
    this.wake(0);
    const { role, transferee, log, term } = this.node;
    if (role !== 'leader' || transferee !== 0) return undefined;
    if (urgent) this.node.urgentIndex = log.lastIndex + 1;
    return appendEntry(this.node, newEntry(term, log.lastIndex + 1, payload, bytes));
  }

  /**
   * Proposes a change of the membership. Undefined also if the last one has not been applied, or if
   * it does not fit the present configuration. `payload` travels with it to all peers that apply
   * it.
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
   * Asks for an index at which a read sees all that was committed before the call. The answer comes
   * as a read state with the same `context`, or never if leadership changes or a message is lost.
   * False if no peer can be asked: no leader, or a leader that has not committed in its term yet.
   */
  readIndex(context: number): boolean {
    this.wake(0);
    return readIndex(this.node, context);
  }

  /** Hands leadership over to a voter; a follower asks its leader to. */
  transferLeader(to: number): void {
    this.wake(0);
    transferLeader(this.node, to);
  }

  /** A snapshot has, or has not, arrived. The driver must tell of one or the other. */
  reportSnapshot(id: number, ok: boolean): void {
    const peer = progressOf(this.node, id);
    if (peer?.state !== 'snapshot') return;
    if (!ok) peer.pendingSnapshot = 0;
    peer.becomeProbe();
    // Its own answer, or the next heartbeat's, will show where to go on.
    peer.paused = true;
  }

  /** Answers `snapshotsWanted`; undefined if none can be made now. */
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

  /** Whether `ready` would say anything. */
  hasReady(): boolean {
    return this.collector.hasReady();
  }

  /** Takes over the work to be done. */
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
      throw broken(node, `applied ${index}, not within ${node.applied} and ${node.handedToApply}`);
    }
    node.applied = index;
    leaveJointIfDue(node);
  }

  /** Forgets the log up to `index`, which has been applied. */
  compact(index: number): void {
    const { node } = this;
    if (index > node.applied) {
      throw broken(node, `was to compact to ${index}, but applied ${node.applied}`);
    }
    node.log.compact(index);
  }

  /** Whether a leader's group is at rest. */
  canHibernate(): boolean {
    return canHibernate(this.node);
  }

  /** Puts the group to sleep; false if it is not at rest, or already asleep. */
  hibernate(): boolean {
    return hibernate(this.node);
  }

  /**
   * Wakes this peer and lets its leader know. `sleptTicks` is for how many ticks it was left alone:
   * a follower takes that for silence of its leader. Anything but an answer also wakes.
   */
  wake(sleptTicks: number): void {
    wakeGroup(this.node, sleptTicks);
  }
}
