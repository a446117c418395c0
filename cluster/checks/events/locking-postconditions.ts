/** Postconditions of the commands that acquire, extend and release locks. */
import { type Lock, WRITE_DELETE, WRITE_LOCK, WRITE_PUT } from '../../mvcc/records.ts';
import type {
  LockedValue,
  Mutation,
  PessimisticLockRequest,
  PessimisticRollbackRequest,
  PrewriteRequest,
  TxnHeartBeatRequest,
} from '../../mvcc/request.ts';
import type { PrewriteReply } from '../../tikv/request.ts';
import { type Effects, firstUnmet, sameValue, type Unmet, unmet } from '../effects.ts';

const LOCK_TYPES = { put: 'put', insert: 'put', delete: 'delete', lock: 'lock' } as const;
export const WRITE_TYPES = { put: WRITE_PUT, delete: WRITE_DELETE, lock: WRITE_LOCK } as const;

export function checkLocked(
  effects: Effects,
  request: PessimisticLockRequest,
  values: readonly LockedValue[],
): Unmet | undefined {
  const { keys, forUpdateTs, shouldNotExist, returnValues } = request;
  return firstUnmet(keys, (key, at) => {
    const lock = effects.lockAfter(key);
    if (lock?.type !== 'pessimistic' || lock.forUpdateTs < forUpdateTs) {
      const expected = `a pessimistic lock with a for_update_ts of at least ${forUpdateTs}`;
      return unmet(key, expected, `succeeded, but left ${describeLock(lock)}`);
    }
    if (lock !== effects.lockBefore(key) && lock.primary.encoded !== request.primary.encoded) {
      return unmet(key, "the request's primary key", 'wrote a lock with another primary key');
    }
    if (effects.outcomeBefore(key)?.commitTs === 0) {
      return unmet(key, 'PessimisticLockRolledBack', 'succeeded after its rollback');
    }
    if (!returnValues && shouldNotExist[at] !== true) return undefined;
    const value = effects.value(key);
    if (shouldNotExist[at] === true && value !== undefined) {
      return unmet(key, 'AlreadyExist', 'succeeded although the key exists');
    }
    if (!returnValues || sameValue(value, values[at])) return undefined;
    const returned = `returned (${values[at] ?? 'no row'})`;
    return unmet(key, `the newest committed value (${value ?? 'no row'})`, returned);
  });
}

export function checkPrewritten(
  effects: Effects,
  request: PrewriteRequest,
  reply: PrewriteReply,
): Unmet | undefined {
  const commitTs = reply.onePcCommitTs || reply.minCommitTs;
  // The duplicate of a request whose transaction has committed reports that commit.
  const isCommitted = ({ key }: Mutation): boolean =>
    effects.lockAfter(key) === effects.lockBefore(key) &&
    effects.outcomeBefore(key)?.commitTs === commitTs;
  if (commitTs > 0 && request.mutations.some(isCommitted)) return undefined;
  return firstUnmet(request.mutations, (mutation) => {
    const { key, op, value, pessimisticLock } = mutation;
    const before = effects.lockBefore(key);
    const isRepeated = before !== undefined && before.type !== 'pessimistic';
    const needsAbsence = (op === 'insert' || op === 'check-not-exists') && !pessimisticLock;
    if (needsAbsence && !isRepeated && effects.value(key) !== undefined) {
      return unmet(key, 'AlreadyExist', 'succeeded although the key exists');
    }
    if (op === 'check-not-exists') return undefined;
    const type = LOCK_TYPES[op];
    const kept = type === 'put' ? value : null;
    if (reply.onePcCommitTs > 0) {
      const record = effects.written(key);
      const isWritten = record?.write.type === WRITE_TYPES[type] && sameValue(record.value, kept);
      if (isWritten && record.write.commitTs === commitTs && !effects.lockAfter(key)) return;
      const expected = `a ${type} record at ${commitTs} in place of any lock`;
      return unmet(key, expected, 'reported a one-phase commit that its records do not show');
    }
    const lock = effects.lockAfter(key);
    if (lock?.type !== type || !sameValue(lock.value, kept)) {
      const expected = `a lock of type ${type} with the value of the request`;
      return unmet(key, expected, `succeeded, but left ${describeLock(lock)}`);
    }
    if (commitTs > 0 && commitTs < lock.minCommitTs) {
      const expected = `a min_commit_ts of at least ${lock.minCommitTs}, as in the lock`;
      return unmet(key, expected, `returned min_commit_ts ${commitTs}`);
    }
    return isRepeated ? undefined : checkNewLock(lock, request, commitTs > 0);
  });
}

function checkNewLock(lock: Lock, request: PrewriteRequest, isAsync: boolean): Unmet | undefined {
  const { key, secondaries } = lock;
  const { primary, ttlMs, minCommitTs, forUpdateTs, maxCommitTs = 0 } = request;
  const isAsRequested =
    lock.primary.encoded === primary.encoded &&
    lock.forUpdateTs === forUpdateTs &&
    lock.ttlMs >= ttlMs &&
    lock.minCommitTs >= minCommitTs;
  if (!isAsRequested) {
    const bounds = `TTL ${ttlMs} ms, for_update_ts ${forUpdateTs}, min_commit_ts ${minCommitTs}`;
    return unmet(key, `the primary key of the request, ${bounds}`, `wrote ${describeLock(lock)}`);
  }
  const listed = key.encoded === primary.encoded ? request.secondaries?.length : 0;
  if (secondaries?.length !== (isAsync ? listed : undefined)) {
    const expected = isAsync ? `an async commit lock with ${listed} secondaries` : 'a 2PC lock';
    return unmet(key, `${expected}, as in its response`, `wrote ${describeLock(lock)}`);
  }
  if (!isAsync || maxCommitTs === 0 || lock.minCommitTs <= maxCommitTs) return undefined;
  const expected = `a fallback to two-phase commit above max_commit_ts ${maxCommitTs}`;
  return unmet(key, expected, `calculated min_commit_ts ${lock.minCommitTs}`);
}

export function checkReleased(
  effects: Effects,
  { keys, forUpdateTs }: PessimisticRollbackRequest,
): Unmet | undefined {
  return firstUnmet(keys, (key) => {
    const lock = effects.lockBefore(key);
    if (lock === undefined) return undefined;
    const isDue = lock.type === 'pessimistic' && lock.forUpdateTs <= forUpdateTs;
    if (isDue === (effects.lockAfter(key) === undefined)) return undefined;
    const expected = `exactly the pessimistic locks up to for_update_ts ${forUpdateTs} are released`;
    return unmet(key, expected, `${isDue ? 'kept' : 'released'} ${describeLock(lock)}`);
  });
}

export function checkExtended(
  effects: Effects,
  { primary, adviseTtlMs }: TxnHeartBeatRequest,
  isRefused: boolean,
): Unmet | undefined {
  const lock = effects.lockAfter(primary);
  if (effects.lockBefore(primary) === undefined) {
    return isRefused ? undefined : unmet(primary, 'TxnNotFound', 'succeeded without a lock');
  }
  if (!isRefused && (lock?.ttlMs ?? 0) >= adviseTtlMs) return undefined;
  const observed = isRefused ? 'failed although it has the lock' : `left ${describeLock(lock)}`;
  return unmet(primary, `a TTL of at least ${adviseTtlMs} ms`, observed);
}

export function describeLock(lock: Lock | undefined): string {
  if (lock === undefined) return 'no lock';
  const { type, ttlMs, forUpdateTs, minCommitTs, secondaries } = lock;
  const times = `TTL ${ttlMs} ms, for_update_ts ${forUpdateTs}, min_commit_ts ${minCommitTs}`;
  const protocol =
    secondaries === undefined ? '' : `, async with ${secondaries.length} secondaries`;
  return `a lock (${type}, ${times}${protocol})`;
}
