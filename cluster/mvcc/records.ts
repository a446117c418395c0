import type { Key, Stored } from '../shared/key.ts';

/**
 * The record type that a lock becomes at commit; `pessimistic` becomes none unless it is
 * prewritten.
 */
export type LockType = 'put' | 'delete' | 'lock' | 'pessimistic';

/**
 * Reserves `key` for the transaction that began at `startTs`. At most one per key. Source:
 * Percolator §2.2; TiKV `txn_types::Lock`.
 */
export interface Lock {
  readonly key: Key;
  readonly type: LockType;
  readonly primary: Key;
  readonly startTs: number;
  /** Milliseconds, counted from the physical part of `startTs`. */
  readonly ttlMs: number;
  /** 0 for an optimistic lock. */
  readonly forUpdateTs: number;
  /** The transaction may not commit below this; readers push it. */
  readonly minCommitTs: number;
  /**
   * Number of mutations in the transaction; decides whether the client resolves by key or by
   * region.
   */
  readonly txnSize: number;
  /** Row values of a `put`; null otherwise. */
  readonly value: readonly Stored[] | null;
  /**
   * Async commit: all secondaries on the primary, and an empty list on a secondary. Undefined for
   * classic two-phase commit (its presence is TiKV's `use_async_commit`).
   */
  readonly secondaries?: readonly Key[] | undefined;
  /** Start timestamps of transactions that were rolled back on this key while it was locked. */
  readonly rollbackTs?: readonly number[] | undefined;
}

/** A copy with changes. A spread would give it another shape, and slow down every use of a lock. */
export function changedLock(
  lock: Lock,
  changes: Partial<Pick<Lock, 'ttlMs' | 'minCommitTs' | 'rollbackTs'>>,
): Lock {
  const { key, type, primary, startTs, forUpdateTs, txnSize, value, secondaries } = lock;
  const {
    ttlMs = lock.ttlMs,
    minCommitTs = lock.minCommitTs,
    rollbackTs = lock.rollbackTs,
  } = changes;
  return {
    key,
    type,
    primary,
    startTs,
    ttlMs,
    forUpdateTs,
    minCommitTs,
    txnSize,
    value,
    secondaries,
    rollbackTs,
  };
}

/** Kinds of write record, small integers because leaves store them in a byte. */
export const WRITE_PUT = 0;
/** The key was removed. */
export const WRITE_DELETE = 1;
/** The key was locked and left unchanged: a reader skips it, a conflict check must not. */
export const WRITE_LOCK = 2;
/** The transaction that began at this record's timestamp never committed here. */
export const WRITE_ROLLBACK = 3;

/** One of the four kinds. */
export type WriteType =
  | typeof WRITE_PUT
  | typeof WRITE_DELETE
  | typeof WRITE_LOCK
  | typeof WRITE_ROLLBACK;

/** A record of the write column family. A rollback record has `commitTs` = `startTs`. */
export interface WriteRecord {
  readonly type: WriteType;
  readonly startTs: number;
  readonly commitTs: number;
  /** A commit record that shares its timestamp with another transaction's rollback. */
  readonly overlappedRollback: boolean;
  /** A rollback that may not be collapsed. */
  readonly protectedRollback: boolean;
}
