import type { Modify, MvccReader } from '../mvcc/engine.ts';
import type { Lock } from '../mvcc/records.ts';
import type { KeyError } from '../mvcc/request.ts';
import type { Raft, RaftMessage } from '../raft/index.ts';
import type { Key } from '../shared/key.ts';
import type { Engine } from './columns/engine.ts';
import type { RaftCommand } from './command.ts';
import type { Executed } from './commands.ts';
import type { Lease } from './lease.ts';
import type { Waiter } from './locks/lock-manager.ts';
import type { PeerStorage } from './peer-storage.ts';
import type { ScanResult } from './reading/coprocessor.ts';
import type {
  BatchGetRequest,
  CopRequest,
  GetRequest,
  KvReply,
  KvReplyBody,
  KvRequest,
  ReadIndexRequest,
  RegionInfo,
  RegionRange,
  WriteRequestBody,
} from './request.ts';

/** A transactional request and the leader's decision, which has not been applied yet. */
export interface Decision {
  readonly body: WriteRequestBody;
  readonly executed: Executed;
  /** The locks and records before the decision. */
  readonly reader: MvccReader;
  /** The store calculates commit timestamps above this one. */
  readonly maxTs: number;
}

/** A read and its result, with the state that it was served from. */
export interface ServedRead {
  readonly request: GetRequest | BatchGetRequest | CopRequest | ReadIndexRequest;
  readonly reply: KvReplyBody | ScanResult;
  readonly region: RegionInfo;
  readonly engine: Engine;
  readonly maxTs: number;
}

/** A peer's region and applied index. */
export type PeerState = Pick<PeerStorage, 'region' | 'applied'>;

/** A peer as its observer knows it. */
export interface ObservedPeer {
  readonly id: number;
  readonly store: { readonly node: number };
  readonly region: RegionInfo;
  readonly storage: PeerStorage;
  readonly raft: Raft<RaftCommand>;
  readonly lease: Lease;
  /** Its in-memory locks. */
  readonly locks: { readonly size: number };
  readonly isLeader: boolean;
}

/** A peer's Raft state before it handled a message. */
export interface RaftStatus
  extends Pick<Raft<RaftCommand>, 'term' | 'vote' | 'leader' | 'commit' | 'hibernated'> {
  /** Of its log. */
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** Observes the Raft steps of all peers. */
export interface RaftObserver {
  /** A write of a peer is on its disk. */
  saved(storage: PeerStorage): void;
  /** A message leaves a store. */
  sent(peer: ObservedPeer, message: RaftMessage<RaftCommand>): void;
  /** A peer applies all entries up to `index` now. */
  applies(peer: ObservedPeer, index: number): void;
  /** A quorum has confirmed the leader for a read that was requested at `requestedUs`. */
  readConfirmed(peer: ObservedPeer, requestedUs: number): void;
  /** A leader serves a lease read. */
  readLocally(peer: ObservedPeer): void;
  /** A peer is about to replace its data by a snapshot of the state at `index`. */
  restores(storage: PeerStorage, index: number): void;
  /** A peer has handled a message. */
  stepped(peer: ObservedPeer, before: RaftStatus, message: RaftMessage<RaftCommand>): void;
  /** A leader has proposed a membership change as entry `index`. */
  proposedMembers(peer: ObservedPeer, index: number): void;
  changedMembers(peer: ObservedPeer): void;
}

/** Observes the lock requests that wait. */
export interface LockWaitObserver {
  began(waiter: Waiter, timeoutUs: number): void;
  /** A command of this store has removed a lock. */
  released(lock: Lock): void;
  ended(waiter: Waiter, error: KeyError): void;
}

/** Observes the responses of the stores. */
export interface ResponseObserver {
  readonly lockWaits: LockWaitObserver;
  /** A peer is about to execute a read or a write command. */
  serves(peer: ObservedPeer, request: KvRequest): void;
  read(served: ServedRead): void;
  /** A command that was decided gets its response. */
  responded(decision: Decision, reply: KvReply): void;
}

/**
 * Observes the stores, for the counters and the invariants of a run. A store only notifies it and
 * never queries it, so an observer cannot affect the run.
 */
export interface StoreObserver {
  readonly raft: RaftObserver;
  readonly responses: ResponseObserver;
  /** A peer became leader of its region. */
  elected(region: RegionInfo, term: number, store: number): void;
  /** A peer refused a request because it is not the leader. */
  notLeader(region: RegionInfo): void;
  /** A peer has stepped down. */
  steppedDown(region: RegionInfo, store: number): void;
  /** A leader transfer or a merge starts while the leader has these in-memory locks. */
  leaves(region: RegionInfo, unproposed: readonly Modify[]): void;
  /** A requested leader transfer has completed. */
  transferred(region: RegionInfo): void;
  /** A peer applied an entry. There is no command if it was rejected for a stale epoch. */
  applied(
    region: RegionInfo,
    index: number,
    term: number,
    store: number,
    command: RaftCommand | undefined,
    leads: boolean,
  ): void;
  /** A peer is about to apply an entry that runs GC. */
  collecting(at: PeerState, engine: Engine): void;
  /** A leader has decided on a request that changes rows or locks. */
  decided(region: RegionInfo, decision: Decision): void;
  /** A leader serves a read that was requested at `requestedUs`, having applied up to `applied`. */
  read(region: RegionInfo, store: number, applied: number, requestedUs: number): void;
  /** A follower serves a read. */
  readOnReplica(): void;
  /** A follower assumes that it has everything committed at or below `ts`. */
  safeTsAdvanced(at: PeerState, ts: number): void;
  /** A leader announces that nothing more will be committed at or below a timestamp. */
  resolved(at: PeerState, resolvedTs: number): void;
  /** All that is visible at `readTs` in a range of a region was read. */
  scanned(at: PeerState, start: string, end: string, readTs: number): void;
  /** The locks of transactions that began by `maxVersion` were listed; `stored` are all. */
  locksScanned(range: RegionRange, maxVersion: number, stored: readonly Lock[]): void;
  /** A transaction's heartbeat has arrived; a busy store may execute it much later. */
  heartbeatArrived(startTs: number): void;
  /** A row was read at `readTs`, whether or not it exists. */
  readRow(at: PeerState, key: Key, readTs: number): void;
  /** A peer applied a split of its region into `after`. */
  split(before: RegionInfo, after: readonly RegionInfo[], leads: boolean): void;
  /** A peer of `target` absorbed `source`, whose local peer had `missing` entries left to apply. */
  merged(target: RegionInfo, source: RegionInfo, leads: boolean, missing: number): void;
  /** A peer applied a membership change. */
  membersChanged(before: RegionInfo, after: RegionInfo, leads: boolean): void;
}
