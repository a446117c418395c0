import type { Modify, MvccReader } from '../mvcc/engine.ts';
import { type Lock, WRITE_ROLLBACK } from '../mvcc/records.ts';
import type {
  CheckSecondaryLocksRequest,
  CheckTxnStatusRequest,
  KeyError,
  PrewriteRequest,
  TxnStatus,
} from '../mvcc/request.ts';
import type { Key } from '../shared/key.ts';
import { Latest, RowTimes } from '../shared/latest.ts';
import { MAX_TS, physicalMs } from '../shared/timestamp.ts';
import type { Decision } from '../tikv/index.ts';
import type { Fail } from './invariant-names.ts';
import { duration, nameOfKey } from './message-parts.ts';

const ROLLED_BACK_KEPT = 20_000;
/** Minimum lock TTL, and the maximum that may remain when it is requested: 20 s and a margin. */
const MIN_TTL_MS = 3000;
const MAX_TTL_MS = 21_000;

/** A client sends a heartbeat every 10 s; 5 s more allow for delays. */
const HEARTBEAT_MS = 15_000;
/** Time that a node may need to resume heartbeats after a fault. */
const RECOVERY_MS = 30_000;
/** Older transactions are not checked. */
const MAX_AGE_MS = 3_600_000;

/** Facts about the whole cluster that no store has. */
interface ClusterFacts {
  /** Undefined unless the transaction is committed. */
  commitTsOf(startTs: number): number | undefined;
  /** Time since a timestamp was issued. */
  ageMs(ts: number): number;
  /** Time since the last fault. */
  readonly calmMs: number;
  /** The newest timestamp that PD has issued. */
  readonly newestTs: number;
}

/**
 * Checks each decision of a store about a transaction against the state of the whole cluster. A
 * wrong decision usually causes an anomaly only if another transaction races with it; here it is
 * detected on its own.
 */
export class CommandRules {
  /** Commit timestamp of each row's newest record that is not a rollback. */
  private readonly changed = new RowTimes();
  /** Transactions that were found rolled back, by their primary or by a missing secondary lock. */
  private readonly aborted = new Latest<true>(ROLLED_BACK_KEPT);
  /** A transaction's age at its last heartbeat, or at its first lock. */
  private readonly lastHeartbeatMs = new Latest<number>(ROLLED_BACK_KEPT);

  constructor(
    private readonly facts: ClusterFacts,
    private readonly fail: Fail,
  ) {}

  /** A write command was applied for the first time. */
  applied(modifies: readonly Modify[]): void {
    for (const modify of modifies) {
      if (modify.kind !== 'put-write' || modify.write.type === WRITE_ROLLBACK) continue;
      this.changed.raise(modify.key, modify.write.commitTs);
    }
  }

  decided(decision: Decision): void {
    const { body, executed, reader } = decision;
    const { reply, modifies } = executed;
    for (let i = 0; i < modifies.length; i++) {
      const modify = modifies[i] as Modify;
      if (modify.kind === 'put-lock')
        this.checkReplacement(reader.lock(modify.lock.key), modify.lock);
    }
    switch (body.kind) {
      case 'prewrite':
        this.checkTtl(body.startTs, body.ttlMs);
        if (body.forUpdateTs > 0) this.checkHeartbeats(body.startTs, false);
        if (reply.kind === 'prewrite' && reply.errors.length > 0) this.refused(body, reply.errors);
        else this.prewritten(body, decision);
        break;
      case 'pessimistic-lock':
        this.checkTtl(body.startTs, body.ttlMs);
        this.checkHeartbeats(body.startTs, body.isFirstLock);
        this.locked(body.startTs, body.forUpdateTs, decision);
        break;
      case 'txn-heart-beat': {
        // A lock that is gone needs no more heartbeats.
        const isGone = reply.kind === 'txn-heart-beat' && reply.error !== undefined;
        this.lastHeartbeatMs.set(
          body.startTs,
          isGone ? MAX_AGE_MS : this.facts.ageMs(body.startTs),
        );
        break;
      }
      case 'resolve-lock':
        if (body.commitTs === 0) this.rolledBack(body.startTs, decision);
        else this.committed(body.startTs, decision);
        break;
      case 'commit':
        this.committed(body.startTs, decision);
        break;
      case 'check-txn-status':
        if (reply.kind === 'check-txn-status') this.checkStatus(body, reply.status, decision);
        break;
      case 'check-secondary-locks':
        if (reply.kind !== 'check-secondary-locks' || reply.status.kind !== 'rolled-back') break;
        this.aborted.set(body.startTs, true);
        this.checkRollbackRecord(body, decision);
    }
  }

  /** Replacing a lock must not lower its TTL or min_commit_ts, or undo its prewrite. */
  private checkReplacement(before: Lock | undefined, after: Lock): void {
    if (before === undefined || before.startTs !== after.startTs) return;
    const isKept = after.ttlMs >= before.ttlMs && after.minCommitTs >= before.minCommitTs;
    if (isKept && (after.type !== 'pessimistic' || before.type === 'pessimistic')) return;
    const change = `from ${describeLock(before)} to ${describeLock(after)}`;
    const lock = `the lock of transaction ${after.startTs} on ${nameOfKey(after.key)}`;
    this.blame(`${lock} was downgraded ${change}`);
  }

  /** The remaining TTL is measured in true time, so that a skewed clock cannot hide a wrong one. */
  private checkTtl(startTs: number, ttlMs: number): void {
    const leftMs = ttlMs - this.facts.ageMs(startTs);
    if (leftMs <= MAX_TTL_MS && ttlMs >= MIN_TTL_MS) return;
    const requested = `transaction ${startTs} requested a lock TTL of`;
    if (leftMs > MAX_TTL_MS) {
      const limit = `expected at most ${duration(MAX_TTL_MS * 1000)}`;
      this.blame(`${requested} ${duration(leftMs * 1000)} from now (${limit})`);
    }
    this.blame(`${requested} ${ttlMs} ms (expected at least ${MIN_TTL_MS} ms)`);
  }

  /** A live client must send heartbeats for its primary lock, or others would roll it back. */
  private checkHeartbeats(startTs: number, isFirst: boolean): void {
    const ageMs = this.facts.ageMs(startTs);
    if (isFirst) this.lastHeartbeatMs.set(startTs, ageMs);
    if (ageMs < HEARTBEAT_MS || ageMs > MAX_AGE_MS) return;
    // A transaction without a lock needs no heartbeat.
    const sinceMs = ageMs - (this.lastHeartbeatMs.get(startTs) ?? ageMs);
    // After a fault in that period, its node may have stopped the heartbeats legitimately.
    if (sinceMs > HEARTBEAT_MS && sinceMs < this.facts.calmMs - RECOVERY_MS) {
      const silence = `had sent no heartbeat for its primary lock for ${duration(sinceMs * 1000)}`;
      this.blame(`transaction ${startTs} was still running, but ${silence}`);
    }
  }

  /**
   * A prewrite must fail on a write conflict, or it would overwrite another transaction's write.
   */
  private prewritten(body: PrewriteRequest, { executed, reader }: Decision): void {
    const { reply } = executed;
    const isOpen = this.facts.commitTsOf(body.startTs) === undefined;
    if (reply.kind === 'prewrite' && reply.minCommitTs > 0 && isOpen)
      this.checkProtocol(body, reader);
    if (executed.modifies.length === 0) return;
    const { startTs, forUpdateTs, mutations } = body;
    for (const { key, op, pessimisticLock } of mutations) {
      const isHeld = reader.lock(key)?.startTs === startTs;
      // A first attempt on an unlocked key has no earlier state that could forbid it.
      if (!isHeld && (pessimisticLock || body.isRetry)) {
        this.checkMissingLock(startTs, key, pessimisticLock, reader);
      }
      const changedTs = this.changed.since(key, startTs + 1);
      if (changedTs === 0) continue;
      // Index entries are protected by the lock on their row.
      const follows = forUpdateTs > 0 && !pessimisticLock && op !== 'insert';
      if (isHeld ? changedTs <= forUpdateTs : follows) continue;
      const conflict = `the key has a newer commit at ${changedTs}`;
      const prewrote = `transaction ${startTs} prewrote ${nameOfKey(key)}`;
      this.blame(`${prewrote} despite a write conflict: ${conflict}`);
    }
  }

  /**
   * A prewrite found no lock of its transaction. A lost lock may be amended only if the key has no
   * newer record, and a transaction that was rolled back may write nothing.
   */
  private checkMissingLock(
    startTs: number,
    key: Key,
    wasLocked: boolean,
    reader: MvccReader,
  ): void {
    const newest = reader.writes(key, wasLocked ? MAX_TS : startTs);
    if (!newest.valid || newest.commitTs < startTs) return;
    const isEnded = newest.commitTs === startTs && newest.type === WRITE_ROLLBACK;
    if (!wasLocked && !isEnded && !newest.overlappedRollback) return;
    const why = isEnded
      ? 'after it had been rolled back'
      : `without holding its lock, although the key has a newer record (ts ${newest.commitTs})`;
    this.blame(`transaction ${startTs} prewrote ${nameOfKey(key)} ${why}`);
  }

  /** The response must name the same commit protocol as the locks, which others resolve by. */
  private checkProtocol({ startTs, mutations }: PrewriteRequest, reader: MvccReader): void {
    for (const { key } of mutations) {
      const lock = reader.lock(key);
      const isWritten = lock?.startTs === startTs && lock.type !== 'pessimistic';
      if (!isWritten || lock.secondaries !== undefined) continue;
      const lockSays = `its lock on ${nameOfKey(key)} had fallen back to two-phase commit`;
      this.blame(`transaction ${startTs} got an async commit response, but ${lockSays}`);
    }
  }

  private locked(startTs: number, forUpdateTs: number, { executed, reader }: Decision): void {
    for (const modify of executed.modifies) {
      if (modify.kind !== 'put-lock') continue;
      const { key } = modify.lock;
      const changedTs = this.changed.since(key, forUpdateTs + 1);
      if (changedTs === 0) continue;
      if (reader.lock(key) !== undefined) continue;
      const locked = `transaction ${startTs} locked ${nameOfKey(key)}`;
      const newer = `the row has a newer commit at ${changedTs}`;
      this.blame(`${locked} with a stale for_update_ts: ${newer}`);
    }
  }

  /** A retried prewrite of a committed transaction must report the commit. */
  private refused({ startTs }: PrewriteRequest, errors: readonly KeyError[]): void {
    const [error] = errors;
    if (error?.kind !== 'WriteConflict' && error?.kind !== 'PessimisticLockNotFound') return;
    const commitTs = this.facts.commitTsOf(startTs);
    if (commitTs === undefined || this.changed.since(error.key, commitTs) !== commitTs) return;
    const retry = `a retried prewrite of ${nameOfKey(error.key)} failed with ${error.kind}`;
    this.blame(`transaction ${startTs} was committed at ${commitTs}, but ${retry}`);
  }

  private committed(startTs: number, { body, executed, reader }: Decision): void {
    const { modifies } = executed;
    /** The primary key, once it is known to be among the keys of this command. */
    let checkedPrimary = '';
    for (let at = 0; at < modifies.length; at++) {
      const modify = modifies[at] as Modify;
      if (modify.kind !== 'put-write') continue;
      const { key, write } = modify;
      const lock = reader.lock(key);
      if (lock === undefined || lock.startTs !== startTs) continue;
      const next = modifies[at + 1];
      const isGone = next?.kind === 'delete-lock' && next.key.encoded === key.encoded;
      if (!isGone) this.blame(`${describeCommit(startTs, key)}, but its lock was not released`);
      if (lock.type === 'pessimistic') {
        this.blame(`${describeCommit(startTs, key)} from a pessimistic lock, without a prewrite`);
      }
      if (lock.secondaries !== undefined || lock.primary.encoded === key.encoded) continue;
      if (
        this.facts.commitTsOf(startTs) === write.commitTs ||
        lock.primary.encoded === checkedPrimary
      )
        continue;
      checkedPrimary = lock.primary.encoded;
      if ('keys' in body && body.keys?.some(({ encoded }) => encoded === checkedPrimary)) continue;
      this.blame(
        `${describeCommit(startTs, key)} before its primary key, ${nameOfKey(lock.primary)}`,
      );
    }
  }

  private rolledBack(startTs: number, { executed }: Decision): void {
    if (this.aborted.get(startTs) === true) return;
    const lost = executed.modifies.find(({ kind }) => kind === 'delete-lock');
    if (lost?.kind !== 'delete-lock') return;
    const lock = `the lock of transaction ${startTs} on ${nameOfKey(lost.key)}`;
    this.blame(`${lock} was rolled back, although the transaction had not been found aborted`);
  }

  /**
   * An async commit that is rolled back for a missing lock must get a rollback record on that key.
   */
  private checkRollbackRecord(
    { keys, startTs }: CheckSecondaryLocksRequest,
    { executed, reader }: Decision,
  ): void {
    const missing = keys.find((key) => {
      const lock = reader.lock(key);
      return lock?.startTs !== startTs || lock.type === 'pessimistic';
    });
    if (missing === undefined) return;
    const isWritten = executed.modifies.some(
      (modify) => modify.kind === 'put-write' && modify.key.encoded === missing.encoded,
    );
    const record = reader.writes(missing, startTs);
    const isThere = record.valid && record.commitTs === startTs;
    if (isWritten || (isThere && (record.type === WRITE_ROLLBACK || record.overlappedRollback)))
      return;
    const open = `${nameOfKey(missing)} got no rollback record and can still be prewritten`;
    this.blame(`transaction ${startTs} was reported as rolled back, but ${open}`);
  }

  private checkStatus(
    { primary, lockTs, callerStartTs, currentTs }: CheckTxnStatusRequest,
    status: TxnStatus | undefined,
    { executed, reader }: Decision,
  ): void {
    if (status === undefined) return;
    const lock = reader.lock(primary);
    if (lock?.startTs === lockTs) {
      if (lock.primary.encoded !== primary.encoded) {
        const keys = `${nameOfKey(primary)}, but its primary is ${nameOfKey(lock.primary)}`;
        this.blame(`the status of transaction ${lockTs} was decided at ${keys}`);
      }
      const { minCommitTs = 0 } = status.lock ?? {};
      const isPassed = status.action === 'MinCommitTSPushed' && callerStartTs !== MAX_TS;
      if (isPassed && minCommitTs <= callerStartTs) {
        const lockName = `the lock of transaction ${lockTs} on ${nameOfKey(primary)}`;
        const bound = `its min_commit_ts ${minCommitTs} is not above the read`;
        this.blame(`a read at ts ${callerStartTs} bypassed ${lockName}, although ${bound}`);
      }
      const now = physicalMs(this.facts.newestTs);
      const isOver = physicalMs(lockTs) + lock.ttlMs < now || currentTs === MAX_TS;
      if (!isOver && executed.modifies.some(({ kind }) => kind === 'delete-lock')) {
        const leftMs = physicalMs(lockTs) + lock.ttlMs - now;
        const lockName = `the lock of transaction ${lockTs} on ${nameOfKey(primary)}`;
        this.blame(`${lockName} was rolled back ${duration(leftMs * 1000)} before its TTL expired`);
      }
    }
    const { lockTtlMs, commitTs, action } = status;
    if (lockTtlMs > 0 || commitTs > 0) return;
    if (action === 'TTLExpirePessimisticRollback' || action === 'LockNotExistDoNothing') return;
    this.aborted.set(lockTs, true);
  }

  private blame(message: string): never {
    this.fail('txn.decision', message);
  }
}

function describeCommit(startTs: number, key: Key): string {
  return `transaction ${startTs} committed ${nameOfKey(key)}`;
}

function describeLock({ type, ttlMs, minCommitTs }: Lock): string {
  return `(${type}, TTL ${ttlMs} ms, min_commit_ts ${minCommitTs})`;
}
