import { composeTs, physicalMs } from '../shared/timestamp.ts';
import { MAX_TS, type Modify, type MvccReader } from './engine.ts';
import { conflict, existsAt, isOwnRollback } from './reader.ts';
import { changedLock, type Lock, WRITE_ROLLBACK } from './records.ts';
import type { KeyError, Mutation, PrewriteRequest } from './request.ts';
import {
  findCommitRecord,
  MvccTxn,
  NONE,
  type Rules,
  SOUND,
  type TxnCommandResult,
} from './txn.ts';

/**
 * A class, because V8 would migrate each object literal that has a 0 where others have a timestamp.
 */
export class PrewriteResult implements TxnCommandResult {
  constructor(
    readonly modifies: readonly Modify[],
    readonly errors: readonly KeyError[],
    /**
     * Async commit: the minimum commit timestamp of these keys. 0: two-phase commit, by request or
     * by fallback.
     */
    readonly minCommitTs = 0,
    /** 1PC: the commit timestamp; otherwise 0. */
    readonly onePcCommitTs = 0,
    /**
     * Locks that readers must see from now until the modifies are applied, because the commit
     * timestamp has been calculated and a later read can no longer push it.
     */
    readonly memoryLocks: readonly Lock[] = NONE,
  ) {}
}

/**
 * First phase of two-phase commit: turns buffered mutations into locks that carry their values.
 *
 * Every `KeyIsLocked` of the request is reported, so that the client can resolve all locks in one
 * batch. Any other error ends the command at once, because a retry cannot fix it.
 *
 * With async commit the locks carry the minimum commit timestamp, and the transaction is committed
 * when its last key is locked. With 1PC there are no locks: the records are written at once.
 * Instead of requesting a timestamp from the oracle, both calculate one above `maxTs`, the greatest
 * read timestamp that this store has served. Source: TiKV `actions/prewrite.rs`,
 * `commands/prewrite.rs`.
 */
export function prewrite(
  reader: MvccReader,
  original: PrewriteRequest,
  maxTs: number,
  rules: Rules = SOUND,
): PrewriteResult {
  const request = isLate(original, maxTs) ? { ...original, isRetry: true } : original;
  const fresh: Draft[] = [];
  let replaced = 0;
  let locked: KeyError[] | undefined;
  let isTwoPhase = request.tryOnePc !== true && request.secondaries === undefined;
  let minCommitTs = Math.max(request.minCommitTs, request.startTs + 1);
  for (const mutation of request.mutations) {
    const existing = reader.lock(mutation.key);
    const error = checkMutation(reader, request, mutation, existing, rules);
    if (error !== undefined) {
      if (error.kind !== 'KeyIsLocked') return endedBy(reader, request, mutation, error, rules);
      if (locked === undefined) locked = [error];
      else locked.push(error);
    } else if (existing !== undefined && existing.type !== 'pessimistic') {
      if (hasFallenBack(existing, request, rules)) isTwoPhase = true;
      minCommitTs = Math.max(minCommitTs, existing.minCommitTs);
    } else if (mutation.op !== 'check-not-exists') {
      if (existing !== undefined) replaced++;
      else if (mutation.pessimisticLock) rules.onAmend?.(mutation.key);
      fresh.push(lockFor(request, mutation, existing));
    }
  }
  if (locked !== undefined) return refusedWith(locked);
  if (isTwoPhase) return locking(fresh);

  // A commit timestamp above all earlier reads. Later reads find the in-memory locks, so no
  // snapshot can change.
  const { startTs, forUpdateTs, maxCommitTs = 0, tryOnePc, primary, secondaries } = request;
  const blind = tryOnePc && rules.bugs.has('txn.onePcMaxTs');
  const floor = Math.max(blind ? 0 : maxTs, startTs, forUpdateTs) + 1;
  for (const lock of fresh) {
    // The transaction took so long that its locks may be about to expire, or the schema may have
    // changed. It falls back to two-phase commit.
    if (maxCommitTs > 0 && Math.max(floor, lock.minCommitTs) > maxCommitTs) return locking(fresh);
    minCommitTs = Math.max(minCommitTs, floor, lock.minCommitTs);
  }
  if (tryOnePc) {
    const txn = new MvccTxn(reader, startTs, rules.bugs);
    return commitAtOnce(txn, fresh, minCommitTs, replaced > 0);
  }
  for (const lock of fresh) {
    lock.minCommitTs = Math.max(floor, lock.minCommitTs);
    lock.secondaries = lock.key.encoded === primary.encoded ? secondaries : NONE;
  }
  return locking(fresh, minCommitTs);
}

/**
 * An expired async commit may have been resolved already, which leaves a Rollback on a key that was
 * not locked yet. So even keys that normally skip the check must be checked, or the client would
 * fall back to two-phase commit and commit what others are rolling back (tidb issue 33641).
 */
function isLate({ maxCommitTs = 0, isRetry }: PrewriteRequest, maxTs: number): boolean {
  return !isRetry && maxCommitTs > 0 && maxTs >= maxCommitTs;
}

/** A lock that no reader has seen yet, so the calculated timestamp can still be written into it. */
type Draft = { -readonly [Field in keyof Lock]: Lock[Field] };

/**
 * This key was prewritten before, and that attempt's protocol applies. A retry must not report
 * async commit for a lock that fell back, or the client and the lock resolvers would follow
 * different protocols (tikv issue 9884).
 */
function hasFallenBack(existing: Lock, request: PrewriteRequest, rules: Rules): boolean {
  if (rules.bugs.has('txn.asyncFallbackNotIdempotent')) return false;
  return existing.secondaries === undefined || request.tryOnePc === true;
}

/**
 * An error ends the command, unless this is a duplicate of an old request whose transaction has
 * committed: then the response must report the commit (tikv issue 12369).
 */
function endedBy(
  reader: MvccReader,
  request: PrewriteRequest,
  { key }: Mutation,
  error: KeyError,
  rules: Rules,
): PrewriteResult {
  const mayBeCommitted =
    error.kind === 'PessimisticLockNotFound' ||
    (error.kind === 'WriteConflict' && error.conflictCommitTs > request.startTs);
  if (!mayBeCommitted || rules.bugs.has('txn.commitReportedConflict')) return refusedWith([error]);
  const record = findCommitRecord(reader, key, request.startTs);
  if (record.kind !== 'committed') return refusedWith([error]);
  const onePcCommitTs = request.tryOnePc === true ? record.commitTs : 0;
  return new PrewriteResult(NONE, NONE, record.commitTs, onePcCommitTs);
}

/** Async commit if there is a calculated timestamp, otherwise two-phase commit. */
function locking(locks: readonly Lock[], minCommitTs = 0): PrewriteResult {
  const modifies = locks.map((lock): Modify => ({ kind: 'put-lock', lock }));
  const memoryLocks = minCommitTs > 0 ? locks : NONE;
  return new PrewriteResult(modifies, NONE, minCommitTs, 0, memoryLocks);
}

/** @param unlocks whether the keys have pessimistic locks */
function commitAtOnce(txn: MvccTxn, locks: Draft[], ts: number, unlocks: boolean): PrewriteResult {
  const { bugs, startTs, modifies } = txn;
  let commitTs = bugs.has('txn.commitsAtStart') ? startTs : ts;
  if (bugs.has('txn.commitsAhead')) commitTs += composeTs((physicalMs(startTs) % 3) * 100, 0);
  for (const lock of locks) {
    lock.minCommitTs = commitTs;
    // Like an async commit's lock, it must block reads at the maximum timestamp (`use_one_pc`).
    lock.secondaries = NONE;
    txn.putCommitRecord(lock, commitTs);
    if (unlocks) txn.unlock(lock.key);
  }
  return new PrewriteResult(modifies, NONE, 0, commitTs, locks);
}

function refusedWith(errors: readonly KeyError[]): PrewriteResult {
  return new PrewriteResult(NONE, errors);
}

/** Whether one key may be locked for this transaction, or is already. */
function checkMutation(
  reader: MvccReader,
  request: PrewriteRequest,
  mutation: Mutation,
  existing: Lock | undefined,
  rules: Rules,
): KeyError | undefined {
  const { key, pessimisticLock } = mutation;
  const { startTs } = request;
  if (existing !== undefined) {
    if (existing.startTs !== startTs) {
      // A pessimistic transaction that finds another's lock on its key has lost its own, and
      // waiting would not bring it back.
      if (pessimisticLock) return { kind: 'PessimisticLockNotFound', key, startTs };
      // A pessimistic transaction does not wait here: a TTL of 0 makes its client resolve the other
      // transaction at once (TiKV `PrewriteMutation::lock_info`).
      const lock = request.forUpdateTs === 0 ? existing : changedLock(existing, { ttlMs: 0 });
      return { kind: 'KeyIsLocked', lock };
    }
    if (existing.type !== 'pessimistic') return undefined;
    if (request.forUpdateTs === 0) return { kind: 'LockTypeNotMatch', key, startTs };
  }
  if (!pessimisticLock) return checkNewerVersion(reader, request, mutation, rules);
  if (existing !== undefined) return undefined;
  // A lost pessimistic lock (leader crash, expired TTL) may be taken again ("amended") if nothing
  // at all happened to the key since the transaction began. Lock and Rollback records count: a Lock
  // record is the only trace of a transaction that used this key as a mutex.
  const newest = reader.writes(key, MAX_TS);
  if (!newest.valid || newest.commitTs < startTs) return undefined;
  if (rules.bugs.has('txn.amendAlways')) return undefined;
  return { kind: 'PessimisticLockNotFound', key, startTs };
}

/**
 * The version check of a key without a pessimistic lock. Keys that a pessimistic transaction did
 * not lock (entries of non-unique indexes) are protected by those that it did lock, so they are
 * normally not checked. But a retried request may arrive after its own transaction has committed
 * and another has written the key.
 */
function checkNewerVersion(
  reader: MvccReader,
  { startTs, forUpdateTs, isRetry }: PrewriteRequest,
  { key, op }: Mutation,
  rules: Rules,
): KeyError | undefined {
  const isOptimistic = forUpdateTs === 0;
  if (!isOptimistic && isRetry && !rules.bugs.has('txn.retriedPrewriteSkipsCheck')) {
    // Scan down to `startTs`: other rollbacks may be newer than this transaction's.
    const cursor = reader.writes(key, MAX_TS);
    for (; cursor.valid && cursor.commitTs >= startTs; cursor.next()) {
      if (isOwnRollback(cursor, startTs)) return conflict(key, startTs, cursor, 'SelfRolledBack');
      if (cursor.commitTs > forUpdateTs && cursor.type !== WRITE_ROLLBACK) {
        return { kind: 'PessimisticLockNotFound', key, startTs };
      }
    }
  }
  // A key that INSERT wrote without a lock must be unchanged since the transaction began.
  const mustBeAbsent = op === 'insert' || op === 'check-not-exists';
  if (!isOptimistic && !mustBeAbsent) return undefined;
  const newest = reader.writes(key, MAX_TS);
  if (!newest.valid) return undefined;
  if (newest.commitTs > startTs) {
    return conflict(key, startTs, newest, isOptimistic ? 'Optimistic' : 'LazyUniquenessCheck');
  }
  if (isOwnRollback(newest, startTs)) return conflict(key, startTs, newest, 'SelfRolledBack');
  return mustBeAbsent && existsAt(newest) ? { kind: 'AlreadyExist', key } : undefined;
}

/**
 * TTL and minCommitTs may have been pushed on the pessimistic lock it replaces: never lower them.
 */
function lockFor(request: PrewriteRequest, mutation: Mutation, replaced: Lock | undefined): Draft {
  const type = mutation.op === 'delete' || mutation.op === 'lock' ? mutation.op : 'put';
  return {
    key: mutation.key,
    type,
    primary: request.primary,
    startTs: request.startTs,
    ttlMs: Math.max(request.ttlMs, replaced?.ttlMs ?? 0),
    forUpdateTs: request.forUpdateTs,
    minCommitTs: Math.max(request.minCommitTs, replaced?.minCommitTs ?? 0),
    txnSize: request.txnSize,
    value: type === 'put' ? mutation.value : null,
    secondaries: undefined,
    rollbackTs: replaced?.rollbackTs,
  };
}
