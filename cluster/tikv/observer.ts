import type { MvccReader } from '../mvcc/engine.ts';
import type { Raft, RaftMessage } from '../raft/index.ts';
import type { Key } from '../shared/key.ts';
import type { RaftCommand } from './command.ts';
import type { Executed } from './commands.ts';
import type { Lease } from './lease.ts';
import type { PeerStorage } from './peer-storage.ts';
import type { RegionInfo, WriteRequestBody } from './request.ts';

/** A request of a transaction, and the decision of its leader, which is yet to be carried out. */
export interface Decision {
  readonly body: WriteRequestBody;
  readonly executed: Executed;
  /** The locks and records before. */
  readonly reader: MvccReader;
  /** The store calculates timestamps of commits above this one. */
  readonly maxTs: number;
}

/** The region that a peer answers for, and the last entry that it has applied. */
export type PeerState = Pick<PeerStorage, 'region' | 'applied'>;

/** A peer as its observer knows it. */
export interface ObservedPeer {
  readonly id: number;
  readonly store: { readonly node: number };
  readonly region: RegionInfo;
  readonly storage: PeerStorage;
  readonly raft: Raft<RaftCommand>;
  readonly lease: Lease;
  readonly isLeader: boolean;
}

/** Promises of a peer before a message came. */
export interface RaftStatus
  extends Pick<Raft<RaftCommand>, 'term' | 'vote' | 'leader' | 'commit' | 'hibernated'> {
  /** Of its log. */
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** Observer of the peers of all regions, at the steps on which consensus rests. */
export interface RaftObserver {
  /** A write of a peer is on its disk. */
  saved(storage: PeerStorage): void;
  /** A message leaves a store. */
  sent(peer: ObservedPeer, message: RaftMessage<RaftCommand>): void;
  /** A peer applies all entries up to `index` now. */
  applies(peer: ObservedPeer, index: number): void;
  /** A read that was asked for at `askedUs` may go on, since a quorum has confirmed its leader. */
  readConfirmed(peer: ObservedPeer, askedUs: number): void;
  /** A leader answers a read by its lease, without asking. */
  readLocally(peer: ObservedPeer): void;
  /** A peer is about to replace its data by a snapshot of the state at `index`. */
  restores(storage: PeerStorage, index: number): void;
  /** A peer has dealt with a message. */
  stepped(peer: ObservedPeer, before: RaftStatus, message: RaftMessage<RaftCommand>): void;
  /** A leader has proposed a change of members as entry `index`. */
  proposedMembers(peer: ObservedPeer, index: number): void;
  changedMembers(peer: ObservedPeer): void;
}

/**
 * Observer of regions: the counters of a run, and the assertions that are always on. A store tells
 * and never asks, so an observer cannot change what happens.
 */
export interface StoreObserver {
  readonly raft: RaftObserver;
  /** A peer became leader of its region. */
  elected(region: RegionInfo, term: number, store: number): void;
  /** A peer is leader no more, and knows it. */
  steppedDown(region: RegionInfo, store: number): void;
  /** A leader begins to hand over, or its region to merge, while it alone knows so many locks. */
  leaves(region: RegionInfo, locks: number): void;
  /** A leader was told to hand over, and has. */
  transferred(region: RegionInfo): void;
  /**
   * A peer applied an entry, as its region's leader or not; there is no command if the region had
   * changed and refused it.
   */
  applied(
    region: RegionInfo,
    index: number,
    term: number,
    store: number,
    command: RaftCommand | undefined,
    leads: boolean,
  ): void;
  /** A leader has decided about a request that changes rows or locks. */
  decided(region: RegionInfo, decision: Decision): void;
  /** A leader answers a read that was asked for at `askedUs`, having applied up to `applied`. */
  read(region: RegionInfo, store: number, applied: number, askedUs: number): void;
  /** A peer that does not lead answers a read. */
  readOnReplica(): void;
  /** A peer that does not lead takes it that it has all that was committed at or below `ts`. */
  safeTsAdvanced(at: PeerState, ts: number): void;
  /** A leader lets a replica read. It calculates timestamps of commits above `maxTs`. */
  followerRead(region: RegionInfo, readTs: number, maxTs: number): void;
  /** A leader tells its replicas that no more will be committed at or below a timestamp. */
  resolved(at: PeerState, resolvedTs: number): void;
  /** All that is visible at `readTs` in a range of a region was read. */
  scanned(at: PeerState, start: string, end: string, readTs: number): void;
  /** The locks of transactions that began by `maxVersion` were listed. */
  locksScanned(region: RegionInfo, maxVersion: number): void;
  /** A row was read at `readTs`, or seen not to be there. */
  readRow(at: PeerState, key: Key, readTs: number): void;
  /** A peer applied a split of its region into `after`. */
  split(before: RegionInfo, after: readonly RegionInfo[], leads: boolean): void;
  /** A peer of `target` took `source` in, whose peer there had so many entries yet to apply. */
  merged(target: RegionInfo, source: RegionInfo, leads: boolean, missing: number): void;
  /** A peer applied a change of its region's members. */
  membersChanged(before: RegionInfo, after: RegionInfo, leads: boolean): void;
}
