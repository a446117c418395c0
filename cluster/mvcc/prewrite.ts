import { composeTs, physicalMs } from '../shared/timestamp.ts';
import { MAX_TS, type Modify, type MvccReader } from './engine.ts';
import { conflict, existsAt, isOwnRollback } from './reader.ts';
import { type Lock, WRITE_ROLLBACK } from './records.ts';
import type { KeyError, Mutation, PrewriteRequest } from './request.ts';
import { type CommandResult, findCommitRecord, MvccTxn, NONE, type Rules, SOUND } from './txn.ts';

/** A class: V8 would convert each literal with a 0 where others have a timestamp. */
export class PrewriteResult implements CommandResult {
  constructor(
    readonly modifies: readonly Modify[],
    readonly errors: readonly KeyError[],
    /**
     * Async commit: no key of this request may be committed below. 0: two phases, wished for or
     * fallen back to.
     */
    readonly minCommitTs = 0,
    /** 1PC: where the modifies commit the transaction; 0: they do not. */
    readonly onePcCommitTs = 0,
    /**
     * Locks that readers must be shown from this moment until the modifies are applied, because the
     * commit timestamp has been calculated and no later read can push it any more.
     */
    readonly memoryLocks: readonly Lock[] = NONE,
  ) {}
}

/**
 * First phase of two-phase commit: turns buffered mutations into locks that carry their values.
 *
 * Every `KeyIsLocked` of the request is reported, so that the client resolves all of them in one
 * go; any other error ends the command at once, because no retry of this transaction can mend it.
 *
 * With async commit the locks carry the timestamp below which the transaction may not commit, and
 * the transaction is decided when the last of its keys is locked. With 1PC there are no locks: the
 * records are written at once. Both calculate a timestamp above `maxTs`, the greatest at which this
 * store has been read, instead of asking the oracle for one. Source: TiKV `actions/prewrite.rs`,
 * `commands/prewrite.rs`.
 */
export function prewrite(
  reader: MvccReader,
  asked: PrewriteRequest,
  maxTs: number,
  rules: Rules = SOUND,
): PrewriteResult {
  const request = isLate(asked, maxTs) ? { ...asked, isRetry: true } : asked;
  const fresh: Draft[] = [];
  let replaced = 0;
  let locked: KeyError[] | undefined;
  let isTwoPhase = request.tryOnePc !== true && request.secondaries === undefined;
  let minCommitTs = Math.max(request.minCommitTs, request.startTs + 1);
  for (const mutation of request.mutations) {
    const standing = reader.lock(mutation.key);
    const error = checkMutation(reader, request, mutation, standing, rules);
    if (error !== undefined) {
      if (error.kind !== 'KeyIsLocked') return endedBy(reader, request, mutation, error, rules);
      if (locked === undefined) locked = [error];
      else locked.push(error);
    } else if (standing !== undefined && standing.type !== 'pessimistic') {
      if (hasFallenBack(standing, request, rules)) isTwoPhase = true;
      minCommitTs = Math.max(minCommitTs, standing.minCommitTs);
    } else if (mutation.op !== 'check-not-exists') {
      if (standing !== undefined) replaced++;
      fresh.push(lockFor(request, mutation, standing));
    }
  }
  if (locked !== undefined) return refusedWith(locked);
  if (isTwoPhase) return locking(fresh);

  // A commit timestamp above every read there has been. Reads that come later find the locks in
  // memory, so no reader can be overtaken.
  const { startTs, forUpdateTs, maxCommitTs = 0, tryOnePc, primary, secondaries } = request;
  const blind = tryOnePc && rules.bugs.has('txn.onePcMaxTs');
  const floor = Math.max(blind ? 0 : maxTs, startTs, forUpdateTs) + 1;
  for (const lock of fresh) {
    // The transaction has taken so long that others may be about to judge it by its time to live,
    // or the schema may have changed: then the oracle decides.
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
 * An async commit whose time is over may have been judged already by its keys: one that was not
 * locked yet has a Rollback. A key that is not checked otherwise must then be, or the client would
 * go on in two phases and commit what others are rolling back (tidb issue 33641).
 */
function isLate({ maxCommitTs = 0, isRetry }: PrewriteRequest, maxTs: number): boolean {
  return !isRetry && maxCommitTs > 0 && maxTs >= maxCommitTs;
}

/** A lock that no reader has seen yet: a calculated timestamp is still to be written into it. */
type Draft = { -readonly [Field in keyof Lock]: Lock[Field] };

/**
 * This key was prewritten before. The decision of that attempt stands: the client that asks again
 * must not hear "async" of a lock that says otherwise, or client and lock resolvers would follow
 * different protocols (tikv issue 9884).
 */
function hasFallenBack(standing: Lock, request: PrewriteRequest, rules: Rules): boolean {
  if (rules.bugs.has('txn.asyncFallbackNotIdempotent')) return false;
  return standing.secondaries === undefined || request.tryOnePc === true;
}

/**
 * An error ends the command, unless the transaction was committed long ago and this is a copy of an
 * old request: its client must hear of the commit (tikv issue 12369).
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

/** With a calculated timestamp an async commit, else two phases. */
function locking(locks: readonly Lock[], minCommitTs = 0): PrewriteResult {
  const modifies = locks.map((lock): Modify => ({ kind: 'put-lock', lock }));
  const memoryLocks = minCommitTs > 0 ? locks : NONE;
  return new PrewriteResult(modifies, NONE, minCommitTs, 0, memoryLocks);
}

/** @param unlocks whether pessimistic locks stand on the keys */
function commitAtOnce(txn: MvccTxn, locks: Draft[], ts: number, unlocks: boolean): PrewriteResult {
  const { bugs, startTs, modifies } = txn;
  let commitTs = bugs.has('txn.commitsAtStart') ? startTs : ts;
  if (bugs.has('txn.commitsAhead')) commitTs += composeTs((physicalMs(startTs) % 3) * 100, 0);
  for (const lock of locks) {
    lock.minCommitTs = commitTs;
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
  standing: Lock | undefined,
  rules: Rules,
): KeyError | undefined {
  const { key, pessimisticLock } = mutation;
  const { startTs } = request;
  if (standing !== undefined) {
    if (standing.startTs !== startTs) {
      // A pessimistic transaction that finds another's lock on its key has lost its own: waiting
      // for that other transaction would not bring it back.
      if (pessimisticLock) return { kind: 'PessimisticLockNotFound', key, startTs };
      // It has waited for its locks already, and need not respect one that it meets now: a time to
      // live of 0 asks its client to end the other at once (TiKV `PrewriteMutation::lock_info`).
      const lock = request.forUpdateTs === 0 ? standing : { ...standing, ttlMs: 0 };
      return { kind: 'KeyIsLocked', lock };
    }
    if (standing.type !== 'pessimistic') return undefined;
    if (request.forUpdateTs === 0) return { kind: 'LockTypeNotMatch', key, startTs };
  }
  if (!pessimisticLock) return checkNewerVersion(reader, request, mutation, rules);
  if (standing !== undefined) return undefined;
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
 * not lock (entries of non-unique indexes) follow the fate of keys it did lock, so they are not
 * checked; but a request sent twice may arrive after its own transaction committed and another one
 * wrote.
 */
function checkNewerVersion(
  reader: MvccReader,
  { startTs, forUpdateTs, isRetry }: PrewriteRequest,
  { key, op }: Mutation,
  rules: Rules,
): KeyError | undefined {
  const isOptimistic = forUpdateTs === 0;
  if (!isOptimistic && isRetry && !rules.bugs.has('txn.retriedPrewriteSkipsCheck')) {
    // Down to `startTs`: rollbacks of others may lie above the rollback of this transaction.
    const cursor = reader.writes(key, MAX_TS);
    for (; cursor.valid && cursor.commitTs >= startTs; cursor.next()) {
      if (isOwnRollback(cursor, startTs)) return conflict(key, startTs, cursor, 'SelfRolledBack');
      if (cursor.commitTs > forUpdateTs && cursor.type !== WRITE_ROLLBACK) {
        return { kind: 'PessimisticLockNotFound', key, startTs };
      }
    }
  }
  // A key that INSERT wrote without a lock must be as it was when the transaction began.
  const mustBeAbsent = op === 'insert' || op === 'check-not-exists';
  if (!isOptimistic && !mustBeAbsent) return undefined;
  const newest = reader.writes(key, MAX_TS);
  if (!newest.valid) return undefined;
  if (newest.commitTs > startTs) {
    return conflict(key, startTs, newest, isOptimistic ? 'Optimistic' : 'LazyUniquenessCheck');
  }
  if (isOptimistic && isOwnRollback(newest, startTs)) {
    return conflict(key, startTs, newest, 'SelfRolledBack');
  }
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
