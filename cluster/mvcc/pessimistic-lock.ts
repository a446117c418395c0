import type { Key } from '../shared/key.ts';
import { MAX_TS, type Modify, type MvccReader, type WriteCursor } from './engine.ts';
import { conflict, existsAt, isOwnRollback } from './reader.ts';
import { type Lock, WRITE_DELETE, WRITE_LOCK, WRITE_PUT } from './records.ts';
import type {
  KeyError,
  LockedValue,
  PessimisticLockRequest,
  PessimisticRollbackRequest,
} from './request.ts';
import { NONE, type Rules, SOUND, type TxnCommandResult } from './txn.ts';

/** Result of a lock request. `values` is parallel to the keys, and empty unless requested. */
export interface AcquireResult extends TxnCommandResult {
  readonly values: readonly LockedValue[];
}

/**
 * Locks all keys of a pessimistic statement or none, and returns their newest values: a locking
 * read is a current read, not a snapshot read.
 *
 * Errors, the first one ends the command: `KeyIsLocked` (wait, then send again), `WriteConflict`
 * (execute the statement again with a newer forUpdateTs), `AlreadyExist`,
 * `PessimisticLockRolledBack` and `LockTypeNotMatch` (the transaction is over). Source: TiKV
 * `actions/acquire_pessimistic_lock.rs`.
 */
export function acquirePessimisticLock(
  reader: MvccReader,
  request: PessimisticLockRequest,
  rules: Rules = SOUND,
): AcquireResult {
  const modifies: Modify[] = [];
  const values: LockedValue[] = [];
  const keys = request.keys;
  for (let i = 0; i < keys.length; i++) {
    const key = keys[i] as Key;
    const held = reader.lock(key);
    const error =
      (held === undefined ? undefined : checkHeld(request, key, held)) ??
      checkRecords(reader, request, i, held === undefined, values, rules);
    if (error !== undefined) return { modifies: NONE, values: [], errors: [error] };
    if (held === undefined || held.forUpdateTs < request.forUpdateTs) {
      modifies.push({ kind: 'put-lock', lock: pessimisticLock(request, key, held) });
    }
  }
  return { modifies, values, errors: NONE };
}

function checkHeld(request: PessimisticLockRequest, key: Key, held: Lock): KeyError | undefined {
  if (held.startTs !== request.startTs) return { kind: 'KeyIsLocked', lock: held };
  if (held.type === 'pessimistic') return undefined;
  return { kind: 'LockTypeNotMatch', key, startTs: request.startTs };
}

/**
 * Checks the write records of the `i`-th key: none is newer (unless the lock was already held),
 * this transaction is not rolled back, and the key is absent if required. Then reads the value.
 */
function checkRecords(
  reader: MvccReader,
  request: PessimisticLockRequest,
  i: number,
  fresh: boolean,
  values: LockedValue[],
  rules: Rules,
): KeyError | undefined {
  const key = request.keys[i] as Key;
  const cursor = reader.writes(key, MAX_TS);
  const error = fresh ? checkConflict(cursor, request, key, rules) : undefined;
  if (error !== undefined) return error;
  const { startTs, returnValues } = request;
  const shouldNotExist = request.shouldNotExist[i] === true;
  let exists: boolean | undefined;
  let value: LockedValue;
  // One scan down to startTs finds both the newest put or delete and our own rollback.
  for (; cursor.valid && cursor.commitTs >= startTs; cursor.next()) {
    if (exists === undefined && (cursor.type === WRITE_PUT || cursor.type === WRITE_DELETE)) {
      exists = cursor.type === WRITE_PUT;
      if (exists && returnValues) value = cursor.value();
    }
    if (isOwnRollback(cursor, startTs)) return { kind: 'PessimisticLockRolledBack', key, startTs };
  }
  if (exists === undefined && (returnValues || shouldNotExist)) {
    exists = existsAt(cursor);
    if (exists && returnValues) value = cursor.value();
  }
  if (shouldNotExist && exists === true) return { kind: 'AlreadyExist', key };
  if (returnValues) values.push(value);
  return undefined;
}

/**
 * A record newer than the statement's snapshot means that it read too early. Records of every type
 * count. A Lock record has no value, but its transaction may have relied on holding this lock: the
 * ledger inserts a new last row while it holds the old one.
 */
function checkConflict(
  cursor: WriteCursor,
  request: PessimisticLockRequest,
  key: Key,
  rules: Rules,
): KeyError | undefined {
  const { startTs, forUpdateTs } = request;
  if (rules.bugs.has('txn.conflictCheckIgnoresLockType')) {
    while (cursor.valid && cursor.type === WRITE_LOCK) cursor.next();
  }
  if (!cursor.valid || cursor.commitTs <= forUpdateTs) return undefined;
  // Without this, the retried statement with its old forUpdateTs would hit the same conflict
  // forever.
  if (request.retry === true && rules.bugs.has('txn.staleForUpdateTs')) return undefined;
  return conflict(key, startTs, cursor, 'PessimisticRetry');
}

function pessimisticLock(request: PessimisticLockRequest, key: Key, held: Lock | undefined): Lock {
  return {
    key,
    type: 'pessimistic',
    primary: request.primary,
    startTs: request.startTs,
    ttlMs: Math.max(request.ttlMs, held?.ttlMs ?? 0),
    forUpdateTs: request.forUpdateTs,
    minCommitTs: Math.max(request.forUpdateTs + 1, held?.minCommitTs ?? 0),
    txnSize: 0,
    value: null,
    secondaries: undefined,
    rollbackTs: held?.rollbackTs,
  };
}

/**
 * Releases the pessimistic locks of a failed statement. It writes no record, because the
 * transaction continues and may lock the same key again. It keeps locks with a greater forUpdateTs,
 * which a later attempt acquired while this request was in flight. Source: TiKV
 * `commands/pessimistic_rollback.rs`.
 */
export function pessimisticRollback(
  reader: MvccReader,
  request: PessimisticRollbackRequest,
): TxnCommandResult {
  const modifies: Modify[] = [];
  const { keys, startTs, forUpdateTs } = request;
  for (const key of keys) {
    const lock = reader.lock(key);
    if (lock === undefined || lock.type !== 'pessimistic' || lock.startTs !== startTs) continue;
    if (lock.forUpdateTs <= forUpdateTs) modifies.push({ kind: 'delete-lock', key });
  }
  return { modifies, errors: NONE };
}
