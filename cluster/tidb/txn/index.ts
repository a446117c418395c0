/**
 * # The transaction client
 *
 * This part of a TiDB node sends the requests to TiKV and PD, and is modelled on client-go. A
 * transaction of the ledger workload takes these steps:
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
 * **Errors are routine.** If a region has moved or split, the store returns a region error. The
 * client then updates its region cache (`region-cache.ts`) and locates the keys again
 * (`region-request.ts`). If another transaction's lock blocks a request, the client resolves the
 * lock according to the status of its primary key (`lock-resolver.ts`). If a store does not
 * respond, the client retries the request until its backoff budget is used up (`backoff.ts`). If
 * that store also fails a health check, the retries go to other peers of the region
 * (`store-liveness.ts`).
 *
 * **Undetermined results.** One request decides whether a transaction commits: the commit of the
 * primary key or, with async commit, any prewrite. If the response to that request is lost, and no
 * retry gets a response, the outcome is unknown. TiDB then closes the SQL connection, and the
 * application gets no other sign of the problem (`two-phase-commit.ts`).
 *
 * **Orphaned locks.** A lock may belong to a transaction whose TiDB node has died. The client that
 * encounters such a lock checks its primary key and, for an async commit, all other keys of its
 * transaction (`async-commit-recovery.ts`). The GC worker resolves the locks that no client
 * encounters, before it drops old versions (`gc-worker.ts`).
 *
 * **Replica reads.** A follower can serve a snapshot read (`RegionRequestSender.read`) after it has
 * sent a ReadIndex request to its leader. Without such a request, a follower can serve a stale read
 * below its resolved timestamp.
 *
 * **Autocommit point reads** read at the maximum timestamp instead of fetching one from PD. So they
 * keep working without PD until the cached GC safe point expires (`safe-point-cache.ts`).
 *
 * client-go's replica selectors that avoid slow stores, and its batching of gRPC requests, are not
 * simulated.
 */

export { attemptsOf } from './attempt-errors.ts';
export { BUDGET_MS } from './backoff.ts';
export { TxnClient } from './client.ts';
export { GcState } from './gc-state.ts';
export { type GcSettings, GcWorker } from './gc-worker.ts';
export type * from './observer.ts';
export { TxnStorage } from './storage.ts';
