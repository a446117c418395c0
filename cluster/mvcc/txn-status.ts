import { composeTs, physicalMs } from '../shared/timestamp.ts';
import { MAX_TS, type Modify, type MvccReader } from './engine.ts';
import type { Lock } from './records.ts';
import { changedLock } from './records.ts';
import type {
  CheckSecondaryLocksRequest,
  CheckTxnStatusRequest,
  KeyError,
  SecondaryLocksStatus,
  TxnHeartBeatRequest,
  TxnStatus,
} from './request.ts';
import { findCommitRecord, MvccTxn, NONE, type Rules, SOUND } from './txn.ts';

/** Outcome of a status check: exactly one of `status` and `error`. */
export interface CheckTxnStatusResult {
  readonly modifies: readonly Modify[];
  readonly status?: TxnStatus;
  readonly error?: KeyError;
}

/**
 * Checks the outcome of a transaction at its primary. The result is binding: an expired or missing
 * lock is rolled back at once, and a live lock's minCommitTs may be pushed, so that it cannot
 * commit within the caller's snapshot.
 *
 * Errors: `TxnNotFound` (no trace and `rollbackIfNotExist` is off), `PrimaryMismatch` (the key is
 * not the primary of that transaction any more). Source: TiKV `commands/check_txn_status.rs`.
 */
export function checkTxnStatus(
  reader: MvccReader,
  request: CheckTxnStatusRequest,
  rules: Rules = SOUND,
): CheckTxnStatusResult {
  const { primary, lockTs: startTs, resolvingPessimisticLock } = request;
  const txn = new MvccTxn(reader, startTs, rules.bugs);
  const ended = (action: TxnStatus['action'], commitTs = 0): CheckTxnStatusResult => ({
    modifies: txn.modifies,
    status: { lockTtlMs: 0, commitTs, action },
  });
  const lock = reader.lock(primary);
  if (lock?.startTs !== startTs) {
    const record = findCommitRecord(reader, primary, startTs);
    if (record.kind === 'committed') return ended('NoAction', record.commitTs);
    if (record.kind === 'rolled-back') return ended('NoAction');
    if (!request.rollbackIfNotExist) {
      return { modifies: NONE, error: { kind: 'TxnNotFound', primary, startTs } };
    }
    if (resolvingPessimisticLock) return ended('LockNotExistDoNothing');
    txn.rollbackMissingLock(primary, lock, record.overlapped);
    return ended('LockNotExistRollback');
  }
  if (lock.primary.encoded !== primary.encoded && !rules.bugs.has('txn.primarySwitched')) {
    return { modifies: NONE, error: { kind: 'PrimaryMismatch', lock } };
  }
  // An async commit is decided by all its locks together, not by the primary alone.
  if (lock.secondaries !== undefined && !request.forceSyncCommit) {
    return { modifies: NONE, status: alive(lock, 'NoAction') };
  }
  // The TTL is measured by the oracle's clock only.
  const isExpired = physicalMs(startTs) + lock.ttlMs < physicalMs(request.currentTs);
  if (!isExpired) return pushMinCommitTs(request, lock, rules);
  // Pessimistic locks protect no data. The transaction may be alive and about to change its
  // primary, so it is not rolled back.
  if (resolvingPessimisticLock && lock.type === 'pessimistic') {
    txn.unlock(lock.key);
    return ended('TTLExpirePessimisticRollback');
  }
  txn.rollback(lock.key);
  return ended('TTLExpireRollback');
}

/**
 * Lets the caller read past the locks of a live transaction, by forbidding a commit at or below
 * `callerStartTs`. Pushing to `currentTs` saves later callers the same request. A caller at 0 reads
 * nothing; a caller at the maximum reads the latest version and needs no push.
 */
function pushMinCommitTs(
  request: CheckTxnStatusRequest,
  lock: Lock,
  { bugs }: Rules,
): CheckTxnStatusResult {
  const caller = request.callerStartTs;
  const canPush = lock.minCommitTs > 0 && lock.secondaries === undefined && caller !== MAX_TS;
  if (canPush && caller >= lock.minCommitTs) {
    const ahead = bugs.has('txn.minCommitTsPushedAhead') ? composeTs(100, 0) : 0;
    const minCommitTs = Math.max(caller + 1, request.currentTs) + ahead;
    const pushed = changedLock(lock, { minCommitTs });
    const modifies: Modify[] = [{ kind: 'put-lock', lock: pushed }];
    return { modifies, status: alive(pushed, 'MinCommitTSPushed') };
  }
  const harmless = caller === MAX_TS || (caller > 0 && lock.minCommitTs > caller);
  return { modifies: NONE, status: alive(lock, harmless ? 'MinCommitTSPushed' : 'NoAction') };
}

function alive(lock: Lock, action: TxnStatus['action']): TxnStatus {
  return { lockTtlMs: lock.ttlMs, commitTs: 0, action, lock };
}

/** Result of checking some keys of an async commit. */
export interface CheckSecondaryLocksResult {
  readonly modifies: readonly Modify[];
  readonly status: SecondaryLocksStatus;
}

/**
 * Checks the outcome of an async commit on some of its keys. The transaction is committed if every
 * key was prewritten. So a key with no lock and no record, or with only a pessimistic lock, gets a
 * protected Rollback that blocks any later prewrite, and the transaction is rolled back. The first
 * key that determines the outcome ends the command.
 *
 * Before this, the store raises its max_ts to `startTs`, so that no calculated commit timestamp can
 * collide with the rollback, and to `currentTs`, so that a late prewrite of this transaction checks
 * all keys. See `prewrite.ts`. Source: TiKV `commands/check_secondary_locks.rs`.
 */
export function checkSecondaryLocks(
  reader: MvccReader,
  { keys, startTs }: CheckSecondaryLocksRequest,
  rules = SOUND,
): CheckSecondaryLocksResult {
  const locks: Lock[] = [];
  for (const key of keys) {
    const lock = reader.lock(key);
    const isOwn = lock?.startTs === startTs;
    if (isOwn && lock.type !== 'pessimistic') {
      locks.push(lock);
      continue;
    }
    const record = findCommitRecord(reader, key, startTs);
    if (record.kind === 'committed') return { modifies: NONE, status: record };
    const txn = new MvccTxn(reader, startTs, rules.bugs);
    if (isOwn) txn.unlock(key);
    if (record.kind === 'none' && !rules.bugs.has('txn.secondaryCheckLeavesNoRollback')) {
      txn.rollbackMissingLock(key, isOwn ? undefined : lock, record.overlapped);
    }
    return { modifies: txn.modifies, status: { kind: 'rolled-back' } };
  }
  return { modifies: NONE, status: { kind: 'locked', locks } };
}

/** Outcome of a heartbeat: the lock's TTL now (0 with an error). */
export interface HeartBeatResult {
  readonly modifies: readonly Modify[];
  readonly ttlMs: number;
  readonly error?: KeyError;
}

/**
 * Raises the TTL of the primary lock, never lowers it. Error: `TxnNotFound`, the transaction is
 * over. Source: TiKV `commands/txn_heart_beat.rs`.
 */
export function txnHeartBeat(reader: MvccReader, request: TxnHeartBeatRequest): HeartBeatResult {
  const { primary, startTs, adviseTtlMs } = request;
  const lock = reader.lock(primary);
  if (lock === undefined || lock.startTs !== startTs) {
    const error: KeyError = { kind: 'TxnNotFound', primary, startTs };
    return { modifies: NONE, ttlMs: 0, error };
  }
  if (lock.ttlMs >= adviseTtlMs) return { modifies: NONE, ttlMs: lock.ttlMs };
  const raised: Modify = { kind: 'put-lock', lock: changedLock(lock, { ttlMs: adviseTtlMs }) };
  return { modifies: [raised], ttlMs: adviseTtlMs };
}
