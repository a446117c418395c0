/** Postconditions of the commands that decide a transaction, or report its outcome. */
import type {
  CheckSecondaryLocksRequest,
  CheckTxnStatusRequest,
  SecondaryLocksStatus,
  TxnStatus,
} from '../../mvcc/request.ts';
import type { Key } from '../../shared/key.ts';
import { physicalMs } from '../../shared/timestamp.ts';
import { type Effects, firstUnmet, sameValue, type Unmet, unmet } from '../effects.ts';
import { describeLock, WRITE_TYPES } from './locking-postconditions.ts';

/** @param isOwner only the transaction's own commit must fail on a key that it has lost */
export function checkCommitted(
  effects: Effects,
  keys: readonly Key[],
  commitTs: number,
  isOwner: boolean,
): Unmet | undefined {
  return firstUnmet(keys, (key) => {
    const lock = effects.lockBefore(key);
    if (lock === undefined) {
      if (!isOwner || (effects.outcomeBefore(key)?.commitTs ?? 0) > 0) return undefined;
      return unmet(key, 'TxnLockNotFound', 'succeeded without a lock or a commit record');
    }
    if (effects.lockAfter(key) !== undefined) return unmet(key, 'no lock', 'kept its lock');
    if (lock.type === 'pessimistic') return undefined;
    const record = effects.written(key);
    const isSame = record?.write.type === WRITE_TYPES[lock.type];
    if (isSame && record.write.commitTs === commitTs && sameValue(record.value, lock.value)) return;
    const expected = `a ${lock.type} record at ${commitTs} with the value of the lock`;
    return unmet(key, expected, record ? 'wrote a different record' : 'wrote no record');
  });
}

export function checkRolledBack(effects: Effects, key: Key): Unmet | undefined {
  const lock = effects.lockBefore(key);
  if (effects.lockAfter(key) !== undefined) return unmet(key, 'no lock', 'kept its lock');
  if (effects.outcomeBefore(key) !== undefined) {
    // A lock beside the outcome comes from a duplicate prewrite.
    if (lock !== undefined || effects.outcomeBefore(key)?.commitTs === 0) return undefined;
    return unmet(key, 'an error, because it is committed', 'reported a rollback');
  }
  const outcome = effects.outcomeAfter(key);
  // The secondaries follow this decision, so no retried prewrite may undo it.
  if (lock?.primary.encoded === key.encoded && outcome?.isProtected !== true) {
    return unmet(key, 'a protected rollback on the primary', 'wrote no protected rollback');
  }
  if (outcome !== undefined || effects.isOverlapped(key)) return undefined;
  return unmet(key, 'a rollback record, which stops a late prewrite', 'wrote no rollback record');
}

/** Nothing else stops a prewrite that is still on its way to a key. */
function checkBarred(effects: Effects, key: Key): Unmet | undefined {
  if (effects.outcomeBefore(key)?.commitTs === 0) return undefined;
  if (effects.outcomeAfter(key)?.isProtected !== true || effects.lockAfter(key) !== undefined) {
    const expected = 'a protected rollback and no lock, on a key that was not prewritten';
    return unmet(key, expected, 'reported a rollback that a late prewrite can undo');
  }
  const { startTs } = effects;
  const other = effects.anyLockAfter(key);
  if (other === undefined || other.minCommitTs > startTs || effects.isOverlapped(key)) return;
  if (other.rollbackTs?.includes(startTs) === true) return undefined;
  const expected = `the lock of transaction ${other.startTs} records the rollback`;
  return unmet(key, expected, 'wrote a rollback that the commit of that lock can overwrite');
}

/** @param status undefined after an error */
export function checkStatus(
  effects: Effects,
  request: CheckTxnStatusRequest,
  status: TxnStatus | undefined,
): Unmet | undefined {
  const { primary, currentTs, forceSyncCommit, resolvingPessimisticLock } = request;
  const lock = effects.lockBefore(primary);
  if (lock === undefined) return checkStatusWithoutLock(effects, request, status);
  if (lock.primary.encoded !== primary.encoded) return undefined;
  const isAsync = lock.secondaries !== undefined;
  const after = effects.lockAfter(primary);
  if (isAsync && after !== lock && (after !== undefined || !forceSyncCommit)) {
    const expected = 'the primary of an async commit is not changed without its secondaries';
    return unmet(primary, expected, after ? 'pushed its min_commit_ts' : 'rolled it back');
  }
  const isExpired = physicalMs(lock.startTs) + lock.ttlMs < physicalMs(currentTs);
  const isAlive = !isExpired || (isAsync && !forceSyncCommit);
  if (isAlive !== (after !== undefined) || isAlive !== (status?.lockTtlMs ?? 0) > 0) {
    const expected = isAlive ? 'the transaction is alive' : 'the expired lock is removed';
    return unmet(primary, expected, `${describeStatus(status)}, and left ${describeLock(after)}`);
  }
  if (isAlive) {
    if (status?.lockTtlMs === lock.ttlMs) return undefined;
    return unmet(primary, `${lock.ttlMs} ms`, `reported a TTL of ${status?.lockTtlMs} ms`);
  }
  if (status?.action !== 'TTLExpirePessimisticRollback') return checkRolledBack(effects, primary);
  if (resolvingPessimisticLock && lock.type === 'pessimistic') return undefined;
  return unmet(primary, 'a rollback record', `only released ${describeLock(lock)}`);
}

function checkStatusWithoutLock(
  effects: Effects,
  { primary, rollbackIfNotExist, resolvingPessimisticLock }: CheckTxnStatusRequest,
  status: TxnStatus | undefined,
): Unmet | undefined {
  const outcome = effects.outcomeBefore(primary);
  const observed = describeStatus(status);
  if (outcome !== undefined) {
    if (status?.lockTtlMs === 0 && status.commitTs === outcome.commitTs) return undefined;
    const recorded = outcome.commitTs === 0 ? 'a rollback' : `a commit at ${outcome.commitTs}`;
    return unmet(primary, `${recorded}, as its record shows`, observed);
  }
  if (!rollbackIfNotExist) return status && unmet(primary, 'TxnNotFound', observed);
  if (status === undefined || status.lockTtlMs > 0 || status.commitTs > 0) {
    return unmet(primary, 'the missing primary is rolled back, as requested', observed);
  }
  if (!resolvingPessimisticLock) return checkBarred(effects, primary);
  if (status.action === 'LockNotExistDoNothing') return undefined;
  return unmet(primary, 'a pessimistic lock is released without deciding', observed);
}

function describeStatus(status: TxnStatus | undefined): string {
  if (status === undefined) return 'returned an error';
  if (status.lockTtlMs > 0) return 'reported a live transaction';
  return status.commitTs > 0 ? `reported a commit at ${status.commitTs}` : 'reported a rollback';
}

export function checkSecondaries(
  effects: Effects,
  { keys }: CheckSecondaryLocksRequest,
  status: SecondaryLocksStatus,
): Unmet | undefined {
  const missing = keys.find(
    (key) => (effects.lockBefore(key)?.type ?? 'pessimistic') === 'pessimistic',
  );
  if (missing === undefined) {
    if (status.kind === 'locked' && status.locks.length === keys.length) return undefined;
    return keys[0] && unmet(keys[0], 'the locks of all keys', `reported "${status.kind}"`);
  }
  const commitTs = effects.outcomeBefore(missing)?.commitTs ?? 0;
  if (commitTs === 0 && status.kind === 'rolled-back') return checkBarred(effects, missing);
  if (status.kind === 'committed' && status.commitTs === commitTs) return undefined;
  const expected = commitTs > 0 ? `a commit at ${commitTs}` : 'a rollback: it was not prewritten';
  return unmet(missing, expected, `reported "${status.kind}"`);
}
