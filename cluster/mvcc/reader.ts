import type { Key } from '../shared/key.ts';
import { MAX_TS, type MvccReader, type WriteCursor } from './engine.ts';
import { type Lock, WRITE_DELETE, WRITE_PUT, WRITE_ROLLBACK } from './records.ts';
import type { KeyError, LockedValue } from './request.ts';

/**
 * Whether a snapshot read at `readTs` must stop at `lock`, because its transaction may still commit
 * at or before `readTs`. `bypass` names transactions the reader already knows to be rolled back or
 * to commit later. Source: TiKV `Lock::check_ts_conflict` for snapshot isolation.
 */
export function blocksRead(lock: Lock, readTs: number, bypass: readonly number[]): boolean {
  if (lock.startTs > readTs || lock.minCommitTs > readTs) return false;
  if (lock.type === 'lock' || lock.type === 'pessimistic') return false;
  if (bypass.includes(lock.startTs)) return false;
  // A read of the latest version may skip a locked primary: the transaction has not committed, so
  // the previous version is the latest. An async commit, however, may be committed while its
  // primary is still locked.
  const isPrimary = lock.key.encoded === lock.primary.encoded;
  return !(readTs === MAX_TS && lock.secondaries === undefined && isPrimary);
}

/** The lock on `key` that a read at `readTs` must wait for or resolve, if any. */
export function blockingLock(
  reader: MvccReader,
  key: Key,
  readTs: number,
  bypass: readonly number[],
): Lock | undefined {
  const lock = reader.lock(key);
  return lock !== undefined && blocksRead(lock, readTs, bypass) ? lock : undefined;
}

/**
 * The row values of `key` at `readTs`; undefined if it does not exist. Only committed records are
 * read, so call {@link blockingLock} first.
 */
export function visibleValue(
  reader: MvccReader,
  key: Key,
  readTs: number,
  columns?: readonly number[],
): LockedValue {
  const cursor = reader.writes(key, readTs);
  return existsAt(cursor) ? cursor.value(columns) : undefined;
}

/**
 * Advances the cursor to the newest put or delete, and returns whether it is a put. Lock and
 * Rollback records have no value; treating one as a deletion would make locked rows vanish.
 */
export function existsAt(cursor: WriteCursor): boolean {
  while (cursor.valid) {
    if (cursor.type === WRITE_PUT) return true;
    if (cursor.type === WRITE_DELETE) return false;
    cursor.next();
  }
  return false;
}

export function isOwnRollback(cursor: WriteCursor, startTs: number): boolean {
  if (cursor.commitTs !== startTs) return false;
  return cursor.type === WRITE_ROLLBACK || cursor.overlappedRollback;
}

export function conflict(
  key: Key,
  startTs: number,
  record: WriteCursor,
  reason: Extract<KeyError, { kind: 'WriteConflict' }>['reason'],
): KeyError {
  const { startTs: conflictStartTs, commitTs: conflictCommitTs } = record;
  return { kind: 'WriteConflict', key, startTs, conflictStartTs, conflictCommitTs, reason };
}
