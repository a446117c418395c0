/**
 * # Percolator: transactions over many versions
 *
 * A store keeps every key in up to three column families:
 *
 * - **lock** holds the lock of the transaction that is changing the key now. A key has at most one
 *   lock, and the lock carries the new value.
 * - **write** holds the key's history: one record for each commit or rollback, newest first.
 * - **default** is where TiKV keeps long values, apart from their write records. The simulation has
 *   no such family, because it always stores a value with its lock or its write record.
 *
 * The files of this folder implement TiKV's transaction commands. A command is a pure function: it
 * reads through an `MvccReader` and returns either a list of modifications (`Modify`) or errors.
 * The store latches the keys, runs the command, replicates the list as one Raft command and applies
 * it atomically. No command waits, sends a message or reads a clock. A command knows the time only
 * from the timestamps in its request.
 *
 * ## A transaction in five steps
 *
 * 1. *Begin.* The client gets `startTs` from PD's timestamp oracle. That timestamp is both the
 *    snapshot and the id of the transaction.
 * 2. *Read* (`reader.ts`). A read returns the newest put or delete that was committed at or below
 *    `startTs`. If the key has a lock whose transaction may still commit at or below `startTs`, the
 *    reader must first check the status of that lock's primary key (step 5).
 * 3. *Lock* (`pessimistic-lock.ts`; pessimistic only). Each statement locks the keys that it is
 *    about to use, at its own `forUpdateTs`. If a key has a write record newer than `forUpdateTs`,
 *    the statement has read stale data, and is retried with a newer `forUpdateTs`.
 * 4. *Prewrite* (`prewrite.ts`). Every mutation becomes a lock. All locks of a transaction point to
 *    one of its keys, which is called the primary. An optimistic transaction detects write
 *    conflicts only in this step.
 * 5. *Commit* (`commit.ts`). The client gets `commitTs` from the oracle, and replaces the primary's
 *    lock by a write record. That one atomic step commits the transaction. The secondary keys are
 *    committed in the background. Another transaction that encounters one of their locks checks the
 *    status of the primary (`txn-status.ts`), which is committed, rolled back, alive, or expired.
 *    The check itself rolls back an expired primary. Unless the primary is alive, the other
 *    transaction then commits or rolls back the lock that it has encountered (`resolveLock`).
 *
 * ## Async commit and one-phase commit
 *
 * *Async commit.* The commit timestamp need not come from the oracle. A store may calculate a
 * commit timestamp above `max_ts`, the greatest timestamp at which the store has served a read. A
 * commit at such a timestamp cannot change the result of any earlier read. So a prewrite puts that
 * timestamp into each lock as `minCommitTs`, and the primary's lock lists all other keys. Once the
 * last key is locked, the transaction is committed at the greatest of these timestamps; the client
 * reports success and commits the keys in the background. If the client dies, a transaction that
 * encounters a lock checks *all* keys (`checkSecondaryLocks`). If all keys are locked, the
 * transaction counts as committed. Otherwise a key that lacks its lock gets a protected Rollback
 * record, so that the missing prewrite can never succeed later.
 *
 * *One-phase commit.* If one prewrite request holds the whole transaction, the store writes the
 * commit records at once, without locks.
 *
 * This example shows how an async commit of the keys a and b affects concurrent reads:
 *
 * ```
 *   reads so far:      …  r@20  r@30                 max_ts = 30
 *   prewrite a, b:     lock a min=31, lock b min=31  in-memory locks until they are applied
 *   read at 31:        KeyIsLocked                   it came after: it must wait
 *   read at 30:        not blocked                   it came before: it sees the old version
 * ```
 *
 * Calculated commit timestamps are safe only under four rules:
 *
 * - A read must update `max_ts` before it looks for locks, and a prewrite must make its lock
 *   visible to reads before its commit timestamp is final (`concurrency-manager.ts`).
 * - A new leader must first raise its `max_ts` to a fresh timestamp from PD, because it does not
 *   know which reads the previous leader has served (`max-ts-sync.ts`).
 * - A calculated commit timestamp can equal the start timestamp of another transaction. If that
 *   other transaction is rolled back on the same key, the rollback is also noted in the lock
 *   (`rollbackTs`). Otherwise the commit record would overwrite the Rollback record.
 * - A delayed or repeated prewrite must return the result of the first attempt (`prewrite.ts`).
 *
 * In addition, `txnHeartBeat` extends the TTL of a long transaction's primary,
 * `pessimisticRollback` releases the locks of a failed statement, and `batchRollback` aborts a
 * transaction.
 *
 * ## Contents of a store
 *
 * In this example, timestamps increase from the bottom to the top, and `r1` and `r2` are two rows
 * of one ledger account. The transaction T1 (start 10) has locked the account's latest row `r1`
 * without changing it, and has inserted `r2`. The transaction T3 (start 30) was rolled back.
 *
 * ```
 *   ts │ r1                    r2
 *   40 │                       lock put start=40 ──▶ primary elsewhere
 *   30 │ Rollback start=30
 *   20 │ Lock     start=10     Put start=10  "r2"      T1 commits both at 20
 *   10 │
 *    5 │ Put      start=3 "r1"
 *
 *   read r1 at 35:  30 is a Rollback, 20 is a Lock, 5 is a Put → "r1"
 *   read r2 at 15:  nothing at or below 15 → absent; the lock began later and does not matter
 *   read r2 at 45:  the lock may commit at or below 45 → KeyIsLocked
 * ```
 *
 * A Rollback record is written at `startTs`. The record guards against delayed requests: if a
 * prewrite of T3 arrives a minute late, it finds the Rollback record and is rejected. A new
 * Rollback record deletes (*collapses*) the previous Rollback record of its key, unless the
 * previous record is *protected*. If another transaction's commit record has the same timestamp as
 * a rollback, the rollback is kept as a flag on that commit record (an *overlapped* rollback).
 *
 * ## Why the ledger workload depends on Lock records
 *
 * A transfer of the ledger reads the latest row of an account `FOR UPDATE`, and inserts the next
 * row. No unique key and no gap lock keeps two transfers from inserting the same next row. The only
 * mutual exclusion is the pessimistic lock on the latest row, which *neither transfer changes*.
 * When the first transfer commits, its lock becomes the write record `Lock start=10` of the
 * example, and only that record tells the second transfer about the conflict. Suppose that the
 * second transfer has waited for the lock with `forUpdateTs` 15. It wakes, finds the record at 20,
 * and gets a WriteConflict. It then reads again at a newer timestamp, and finds that `r2` is now
 * the latest row. Money is lost without any error if the store drops the Lock record, if the
 * conflict check skips that record, or if the retry keeps its old `forUpdateTs`. The seeded defects
 * `txn.lockRecordDropped`, `txn.conflictCheckIgnoresLockType` and `txn.staleForUpdateTs` make these
 * three mistakes on purpose.
 *
 * ## Left out
 *
 * TiKV's GC fence is not needed, because garbage collection goes through the Raft log
 * (`tikv/gc.ts`) and so is the same on every replica. Also not implemented are fair locking (which
 * acquires a lock despite a write conflict), assertions, lazy uniqueness checks, shared locks,
 * pipelined DML, and the isolation level READ COMMITTED.
 *
 * Sources: Peng and Dabek, "Large-scale Incremental Processing Using Distributed Transactions and
 * Notifications" (OSDI 2010), §2.2; TiKV `src/storage/txn/commands` and `actions`,
 * `components/txn_types`; tikv issues 7364 (collapsed rollbacks), 11187 (retried prewrite), 14551
 * (stale pessimistic lock at commit), 9884 and 12369 (repeated prewrites of async commits); tidb
 * issues 42937 (primary mismatch), 33641 (late prewrites). The design of async commit: TiKV's
 * `docs` and TiDB's "async commit" proposal (2020).
 */
export { batchRollback, commit, resolveLock } from './commit.ts';
export { MAX_TS, type Modify, type MvccReader } from './engine.ts';
export { acquirePessimisticLock, pessimisticRollback } from './pessimistic-lock.ts';
export { type PrewriteResult, prewrite } from './prewrite.ts';
export { blockingLock, blocksRead, existsAt, visibleValue } from './reader.ts';
export * from './records.ts';
export type * from './request.ts';
export type { Rules, TxnCommandResult } from './txn.ts';
export { checkSecondaryLocks, checkTxnStatus, txnHeartBeat } from './txn-status.ts';
