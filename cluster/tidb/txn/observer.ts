import type { Lock } from '../../mvcc/records.ts';
import type { TxnHeartBeatRequest } from '../../mvcc/request.ts';
import type { Key, Stored } from '../../shared/key.ts';
import type {
  BatchGetReply,
  BatchGetRequest,
  CopReply,
  CopRequest,
  KvReply,
  KvRequestBody,
} from '../../tikv/request.ts';
import type { ScanSpec, Transaction } from '../transaction.ts';
import type { AttemptObserver } from './failed-attempt.ts';

export type EndedTransaction = Pick<Transaction, 'startTs' | 'pessimistic' | 'buffer'>;

/** The end of a transaction as its session learns it. All but the last are results of a commit. */
export type ReportedOutcome = 'committed' | 'failed' | 'undetermined' | 'rolled back';

export type { UnservedRequest } from './failed-attempt.ts';

/** Follows one batch get. A reply is undefined if the request has to be sent again. */
export interface BatchGetWatch {
  received(request: BatchGetRequest, reply: BatchGetReply | undefined): void;
  returned(keys: readonly Key[], values: readonly (readonly Stored[] | undefined)[]): void;
}

/** Follows one scan. */
export interface ScanWatch {
  received(request: CopRequest, reply: CopReply | undefined): void;
  returned(rows: number): void;
  /** The reader is told that there are no more rows. */
  exhausted(): void;
}

/**
 * Observes what a transaction client sends, receives and reports. The client only hands back what
 * the observer returns, so an observer cannot affect the run.
 */
export interface ClientObserver extends AttemptObserver {
  /** Marks the start of a call, for `timestamp`, `heartbeat` and `foundAlive`. */
  mark(): number;
  timestamp(ts: number, mark: number): void;
  /** The lock resolver reports that a lock's transaction is alive, and has this TTL. */
  foundAlive(lock: Lock, ttlMs: number, mark: number): void;
  began(startTs: number): void;
  /** A fault point has chosen the TTL of a transaction's locks. */
  ttlShortened(startTs: number, ttlMs: number): void;
  committing(startTs: number): void;
  heartbeat(body: TxnHeartBeatRequest, mark: number): void;
  /** Returns the function to call when that heartbeat has ended, with all its retries. */
  heartbeatBegan(startTs: number): (hasGivenUp: boolean) => void;
  /** A budget has been charged this much so far, and its first wait began at that time. */
  backingOff(chargedMs: number, sinceUs: number): void;
  /** A prewrite backs off until that time, for a lock of a live transaction. */
  prewriteBlocked(untilUs: number): void;
  safePointPublished(safePoint: number, lifeMs: number): void;
  /** A request leaves for a region's leader. Its reply is undefined after an RPC error. */
  sent(body: KvRequestBody): { ended(reply: KvReply | undefined): void } | undefined;
  /** A statement is told that it has these locks. */
  locked(startTs: number, keys: readonly Key[], forUpdateTs: number): void;
  /** An attempt of a statement is given up, and no longer needs its locks. */
  abandoned(startTs: number, forUpdateTs: number): void;
  ended(txn: EndedTransaction, reported: ReportedOutcome): void;
  batchGet(readTs: number): BatchGetWatch;
  scan(spec: ScanSpec): ScanWatch;
}
