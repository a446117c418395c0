/**
 * # The transaction client
 *
 * The part of a TiDB node that talks to TiKV and PD, modelled on client-go. Lifecycle of a ledger
 * transaction:
 *
 * ```
 *   begin      TxnStorage.begin ─ PdClient.timestamp                     start_ts
 *   read       SelectResult.next (`../copr`) ─ RegionRequestSender.read       chunks
 *   lock       Txn.lockKeys ─ primary first ─ TtlManager.start           pessimistic locks
 *   write      MemBuffer.put                                             nothing leaves the node
 *   commit     TwoPhaseCommit.run: Prewriter.run ─ (all keys, later)            async commit
 *              or: Prewriter.run ─ commit_ts ─ commit primary ─ (secondaries, later)
 * ```
 *
 * **Errors are routine.** If a region has moved or split, the store returns a region error, the
 * cache is updated (`region-cache.ts`) and the keys are located again (`region-request.ts`). If
 * another transaction's lock is in the way, its primary decides the outcome (`lock-resolver.ts`).
 * If a store does not respond, the request is retried within a backoff budget (`backoff.ts`),
 * on other peers if the store also fails a health check (`store-liveness.ts`).
 *
 * **Undetermined results.** If the response to the deciding request is lost (the primary's commit
 * or, with async commit, any prewrite) and no retry gets one, the outcome is unknown. The
 * connection is closed, and that is all that the client sees (`two-phase-commit.ts`).
 *
 * **Orphaned locks.** A lock may belong to a client that is gone. Its primary is checked and, for
 * an async commit, all its keys (`async-commit-recovery.ts`). Locks that no reader hits are
 * resolved by GC before it drops old versions (`gc-worker.ts`).
 *
 * **Replica reads.** A follower can serve a snapshot (`RegionRequestSender.read`) after a ReadIndex
 * request to its leader, or a stale read below its resolved timestamp.
 *
 * **Autocommit point reads** use the maximum timestamp, so they work without PD until the cached GC
 * safe point expires (`safe-point-cache.ts`).
 *
 * Not simulated: replica selectors that avoid slow stores, gRPC request batching.
 */

export { attemptsOf } from './attempt-errors.ts';
export { BUDGET_MS } from './backoff.ts';
export { TxnClient } from './client.ts';
export { GcState } from './gc-state.ts';
export { type GcSettings, GcWorker } from './gc-worker.ts';
export type * from './observer.ts';
export { TxnStorage } from './storage.ts';
