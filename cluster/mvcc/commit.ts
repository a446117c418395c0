import type { Key } from '../shared/key.ts';
import type { MvccReader } from './engine.ts';
import type { BatchRollbackRequest, CommitRequest, ResolveLockRequest } from './request.ts';
import { findCommitRecord, MvccTxn, SOUND, type TxnCommandResult } from './txn.ts';

/**
 * Second phase: replaces this transaction's locks with write records at `commitTs`. The transaction
 * is committed once its primary is; the other keys may follow at any time. Idempotent.
 *
 * Errors: `CommitTsExpired` (a reader pushed the lock: fetch a newer commitTs), `TxnLockNotFound`
 * (rolled back, or never prewritten). Source: TiKV `actions/commit.rs`.
 */
export function commit(
  reader: MvccReader,
  request: CommitRequest,
  rules = SOUND,
): TxnCommandResult {
  const { keys, startTs, commitTs } = request;
  const txn = new MvccTxn(reader, startTs, rules.bugs);
  return txn.eachKey(keys, (key) => {
    const lock = reader.lock(key);
    if (lock?.startTs === startTs) return txn.commitLock(lock, commitTs);
    // Either this is a repeated request, or the transaction was rolled back.
    if (findCommitRecord(reader, key, startTs).kind === 'committed') return undefined;
    return { kind: 'TxnLockNotFound', key, startTs };
  });
}

/**
 * Rolls back keys of one transaction and leaves Rollback records, so that a delayed prewrite is
 * rejected. Error: `Committed`. Idempotent. Source: TiKV `commands/rollback.rs`.
 */
export function batchRollback(
  reader: MvccReader,
  { keys, startTs }: BatchRollbackRequest,
  rules = SOUND,
): TxnCommandResult {
  const txn = new MvccTxn(reader, startTs, rules.bugs);
  return txn.eachKey(keys, (key) => txn.rollback(key));
}

/** A request whose keys are known: named by the client, or found by scanning the region's locks. */
export interface ResolveLockKeys extends ResolveLockRequest {
  readonly keys: readonly Key[];
}

/**
 * Resolves a decided transaction: commits (`commitTs` > 0) or rolls back its locks on `keys`. The
 * decision was read from the primary by {@link checkTxnStatus}; this command trusts it.
 * Source: TiKV `commands/resolve_lock.rs` and `resolve_lock_lite.rs`.
 */
export function resolveLock(
  reader: MvccReader,
  { keys, startTs, commitTs }: ResolveLockKeys,
  rules = SOUND,
): TxnCommandResult {
  const txn = new MvccTxn(reader, startTs, rules.bugs);
  return txn.eachKey(keys, (key) => {
    if (commitTs === 0) return txn.rollback(key);
    const lock = reader.lock(key);
    // A lock that is gone was committed by its owner or by another reader in the meantime.
    return lock?.startTs === startTs ? txn.commitLock(lock, commitTs) : undefined;
  });
}
