/**
 * The RPC interface between TiDB and TiKV. Every request names its region and epoch; if they do not
 * match, the store returns a region error and does nothing. Names are kvproto's (`kvrpcpb`,
 * `errorpb`, `coprocessor`).
 */

import type { Lock } from '../mvcc/records.ts';
import type {
  BatchRollbackRequest,
  CheckSecondaryLocksRequest,
  CheckTxnStatusRequest,
  CommitRequest,
  KeyError,
  LockedValue,
  PessimisticLockRequest,
  PessimisticRollbackRequest,
  PrewriteRequest,
  ResolveLockRequest,
  SecondaryLocksStatus,
  TxnHeartBeatRequest,
  TxnStatus,
} from '../mvcc/request.ts';
import type { Column } from '../shared/columns/column.ts';
import type { Key, KeySpace, Stored } from '../shared/key.ts';
import type { SortedRun } from './columns/sorted-run.ts';
import type { CopProgram, CopSummary, CopWarning } from './reading/cop-program.ts';

/** Version counts splits and merges, confVer changes of membership. */
export interface RegionEpoch {
  readonly confVer: number;
  readonly version: number;
}

/** Role of a replica. The last two exist only in a joint state. */
export type PeerRole = 'voter' | 'learner' | 'incoming-voter' | 'demoting-voter';

/** A replica of a region on a store. */
export interface PeerInfo {
  readonly id: number;
  readonly store: number;
  readonly role: PeerRole;
}

/** A key range `[startKey, endKey)` of encodings and its peers. `endKey` '' is the end. */
export interface RegionInfo {
  readonly id: number;
  readonly startKey: string;
  readonly endKey: string;
  readonly epoch: RegionEpoch;
  readonly peers: readonly PeerInfo[];
}

/** The keys of a region. */
export type RegionRange = Pick<RegionInfo, 'startKey' | 'endKey'>;

/** Point read of one key. */
export interface GetRequest {
  readonly kind: 'get';
  readonly key: Key;
  readonly readTs: number;
  /** Start timestamps of transactions known to have committed later or to be rolled back. */
  readonly bypass: readonly number[];
}

/** Point reads of several keys of one region. */
export interface BatchGetRequest {
  readonly kind: 'batch-get';
  readonly keys: readonly Key[];
  /** As in a scan; other values may be returned as NULL. */
  readonly columns?: readonly number[] | undefined;
  readonly readTs: number;
  readonly bypass: readonly number[];
}

/** A half-open range of encodings within one key space. */
export interface KeyRange {
  readonly space: KeySpace;
  readonly start: string;
  readonly end: string;
}

/**
 * A coprocessor task: visible rows of some ranges of one space, as columns, or a program's result
 * for them.
 */
export interface CopRequest {
  readonly kind: 'cop';
  /** Ascending, within the region. */
  readonly ranges: readonly KeyRange[];
  readonly readTs: number;
  readonly bypass: readonly number[];
  /** Which columns to return: indices into key values followed by stored values. */
  readonly columns: readonly number[];
  readonly descending: boolean;
  /** Stop after this many visible rows; undefined = all. */
  readonly limit: number | undefined;
  /** Computes the result from the rows; without one they are the result. */
  readonly program?: CopProgram | undefined;
  /** Respond once the result has this many rows, with the key to resume at; absent: no paging. */
  readonly pageSize?: number | undefined;
}

/** Splits a region at keys; every key begins a region of its own afterwards. */
export interface SplitRegionRequest {
  readonly kind: 'split-region';
  readonly keys: readonly string[];
}

/**
 * A follower asks its leader which index it must apply before it serves a read. It names the keys,
 * because the leader may have in-memory locks on them.
 */
export interface ReadIndexRequest {
  readonly kind: 'read-index';
  readonly readTs: number;
  readonly bypass: readonly number[];
  readonly keys: readonly Key[];
  readonly ranges: readonly KeyRange[];
}

/** Locks of transactions that began at or before `maxVersion`, in key order (KvScanLock). */
export interface ScanLockRequest {
  readonly kind: 'scan-lock';
  readonly maxVersion: number;
  /** Where to begin within the region. */
  readonly startKey: string;
  readonly limit: number;
}

/** Drops the records that no reader at or after `safePoint` needs, in the whole region (KvGC). */
export interface GcRequest {
  readonly kind: 'gc';
  readonly safePoint: number;
}

/** Ingests records that were sorted elsewhere (import_sstpb `MultiIngest`). */
export interface IngestRequest {
  readonly kind: 'ingest';
  /** Within the region, which must have no records of the space yet. */
  readonly run: SortedRun;
}

/** Every request that a store serves. */
export type KvRequestBody =
  | SplitRegionRequest
  | ScanLockRequest
  | GcRequest
  | IngestRequest
  | ReadIndexRequest
  | GetRequest
  | BatchGetRequest
  | CopRequest
  | PrewriteRequest
  | CommitRequest
  | PessimisticLockRequest
  | PessimisticRollbackRequest
  | BatchRollbackRequest
  | TxnHeartBeatRequest
  | CheckTxnStatusRequest
  | CheckSecondaryLocksRequest
  | ResolveLockRequest;

/** Requests that change a store. */
export type WriteRequestBody = Exclude<
  KvRequestBody,
  {
    kind:
      | 'get'
      | 'batch-get'
      | 'cop'
      | 'scan-lock'
      | 'read-index'
      | 'split-region'
      | 'gc'
      | 'ingest';
  }
>;

export interface KvRequest {
  readonly region: number;
  readonly epoch: RegionEpoch;
  readonly body: KvRequestBody;
  /** A follower may serve it (get, batch-get and cop only). */
  readonly replicaRead?: boolean;
  /** Any peer whose safe_ts covers it may serve it; same kinds (`stale_read`). */
  readonly staleRead?: boolean;
}

/** Why a store rejects a request without executing it. Source: kvproto `errorpb`. */
export type RegionError =
  | { readonly kind: 'NotLeader'; readonly leaderStore: number | undefined }
  | { readonly kind: 'RegionNotFound' }
  | { readonly kind: 'KeyNotInRegion' }
  | { readonly kind: 'EpochNotMatch'; readonly currentRegions: readonly RegionInfo[] }
  | { readonly kind: 'StoreNotMatch' }
  | { readonly kind: 'ServerIsBusy'; readonly reason: string }
  | { readonly kind: 'StaleCommand' }
  /** The leader is new and has not synced its max_ts yet. */
  | { readonly kind: 'MaxTimestampNotSynced' }
  /** The leader cannot currently confirm its leadership. */
  | { readonly kind: 'ReadIndexNotReady' }
  /** A stale read is above this peer's safe_ts. */
  | { readonly kind: 'DataIsNotReady'; readonly safeTs: number }
  /** The region is about to become part of its neighbour. */
  | { readonly kind: 'ProposalInMergingMode' };

/** Result of a point read: undefined where the key does not exist at that time. */
export interface GetReply {
  readonly kind: 'get';
  readonly value?: readonly Stored[];
  readonly locked?: Lock;
}

/** Values in the order of the request's keys. */
export interface BatchGetReply {
  readonly kind: 'batch-get';
  readonly values: readonly (readonly Stored[] | undefined)[];
  /** Locks encountered; their keys must be requested again. */
  readonly locked: readonly Lock[];
}

/** Why an expression of a request could not be computed: MySQL's code and text. */
export interface CopError {
  readonly code: number;
  readonly message: string;
}

/**
 * Result of a task. With `locked`, nothing is returned and the task must be retried; with `error`,
 * it must not be.
 */
export interface CopReply {
  readonly kind: 'cop';
  /** Read-only. Those that the store returns again have `shared` set (`reading/bulk-scan.ts`). */
  readonly columns: readonly Column[];
  readonly rows: number;
  readonly locked?: Lock | undefined;
  readonly error?: CopError | undefined;
  /**
   * A page was full: keys from here on (descending: before this) are still to be read. Without it
   * the task is done.
   */
  readonly resumeAt?: string | undefined;
  readonly warnings?: readonly CopWarning[] | undefined;
  /** One for the scan and one for each executor of the program; only with a program. */
  readonly summaries?: readonly CopSummary[] | undefined;
  /** Visible rows and all records scanned (`processed_versions`, `total_versions`). */
  readonly processedKeys: number;
  readonly totalKeys: number;
  /** Time the store spent and the time the request waited there, µs. */
  readonly processUs: number;
  readonly waitUs: number;
}

/** Responses that carry only key errors; none means success. */
export interface KeyErrorsReply {
  readonly kind: 'commit' | 'pessimistic-rollback' | 'batch-rollback' | 'resolve-lock';
  readonly errors: readonly KeyError[];
}

/** Response to a prewrite; the timestamps are 0 if there are errors. */
export interface PrewriteReply {
  readonly kind: 'prewrite';
  readonly errors: readonly KeyError[];
  /** Async commit: the minimum commit timestamp of these keys; 0 = two-phase commit. */
  readonly minCommitTs: number;
  /** 1PC: the commit timestamp; 0 = not committed. */
  readonly onePcCommitTs: number;
}

/** Response to a lock request; `values`, in the order of the keys, only if there are no errors. */
export interface PessimisticLockReply {
  readonly kind: 'pessimistic-lock';
  readonly errors: readonly KeyError[];
  readonly values: readonly LockedValue[];
}

/** Response to a heartbeat: the lock's current TTL. */
export interface TxnHeartBeatReply {
  readonly kind: 'txn-heart-beat';
  readonly ttlMs: number;
  readonly error?: KeyError;
}

export interface CheckSecondaryLocksReply {
  readonly kind: 'check-secondary-locks';
  readonly status: SecondaryLocksStatus;
}

export interface CheckTxnStatusReply {
  readonly kind: 'check-txn-status';
  readonly status?: TxnStatus;
  readonly error?: KeyError;
}

/** The regions that a split made, in order of keys. */
export interface SplitRegionReply {
  readonly kind: 'split-region';
  readonly regions: readonly RegionInfo[];
}

/** Locks in key order, in memory or in the store. */
export interface ScanLockReply {
  readonly kind: 'scan-lock';
  readonly locks: readonly Lock[];
}

/** Every replica that is up to date has dropped its garbage. */
export interface GcReply {
  readonly kind: 'gc';
}

/** Every replica that is up to date has the records; or none has, because there were others. */
export interface IngestReply {
  readonly kind: 'ingest';
  readonly refused?: 'the range is not empty';
}

/** The leader's applied index, or a lock that blocks the read. */
export interface ReadIndexReply {
  readonly kind: 'read-index';
  readonly index: number;
  /** The term of the entry at `index`. */
  readonly term: number;
  readonly locked?: Lock;
}

/** Every response of a store. */
export type KvReplyBody =
  | SplitRegionReply
  | ScanLockReply
  | GcReply
  | IngestReply
  | ReadIndexReply
  | GetReply
  | BatchGetReply
  | CopReply
  | KeyErrorsReply
  | PrewriteReply
  | CheckSecondaryLocksReply
  | PessimisticLockReply
  | TxnHeartBeatReply
  | CheckTxnStatusReply;

/** Envelope of a response: either a region error or a body. */
export interface KvReply {
  readonly regionError?: RegionError;
  readonly body?: KvReplyBody;
}
