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
import { duration, nameOfKey } from './invariant-words.ts';

const ROLLED_BACK_KEPT = 20_000;
/** Least life of a lock, and most from when it is asked for: 20 s, and a margin. */
const LEAST_MS = 3000;
const MOST_MS = 21_000;

/** A lock is kept alive every 10 s; another 5 are for the way, … */
const BEAT_MS = 15_000;
/** … and a node that was under a fault takes so long to come back to it. */
const RECOVERY_MS = 30_000;
/** Older transactions are left to their fate. */
const LONGEST_MS = 3_600_000;

/** Facts about the whole cluster that no store has. */
interface Known {
  /** Of a committed transaction. */
  commitTsOf(startTs: number): number | undefined;
  /** Time since a timestamp was issued. */
  ageMs(ts: number): number;
  /** Time since the last fault. */
  readonly calmMs: number;
  /** The newest timestamp that PD has issued. */
  readonly newestTs: number;
}

/**
 * What a store may decide about a transaction, judged by what the whole cluster knows. A wrong
 * decision mostly does harm only if others come at the right moment; here it is seen by itself.
 */
export class CommandRules {
  /** Commit timestamp of the newest record that is no rollback. */
  private readonly changed = new RowTimes();
  /** Transactions that their primary, or a key that was missing, has condemned. */
  private readonly condemned = new Latest<true>(ROLLED_BACK_KEPT);
  /** Age at which a transaction last had its lock kept alive, or took the first. */
  private readonly keptAliveMs = new Latest<number>(ROLLED_BACK_KEPT);

  constructor(
    private readonly known: Known,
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
      if (modify.kind === 'put-lock') this.replaced(reader.lock(modify.lock.key), modify.lock);
    }
    switch (body.kind) {
      case 'prewrite':
        this.timed(body.startTs, body.ttlMs);
        if (body.forUpdateTs > 0) this.goesOn(body.startTs, false);
        if (reply.kind === 'prewrite' && reply.errors.length > 0) this.refused(body, reply.errors);
        else this.prewritten(body, decision);
        break;
      case 'pessimistic-lock':
        this.timed(body.startTs, body.ttlMs);
        this.goesOn(body.startTs, body.isFirstLock);
        this.locked(body.startTs, body.forUpdateTs, decision);
        break;
      case 'txn-heart-beat': {
        // A lock that is gone needs no more heartbeats.
        const isGone = reply.kind === 'txn-heart-beat' && reply.error !== undefined;
        this.keptAliveMs.set(body.startTs, isGone ? LONGEST_MS : this.known.ageMs(body.startTs));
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
        if (reply.kind === 'check-txn-status') this.asked(body, reply.status, decision);
        break;
      case 'check-secondary-locks':
        if (reply.kind !== 'check-secondary-locks' || reply.status.kind !== 'rolled-back') break;
        this.condemned.set(body.startTs, true);
        this.barred(body, decision);
    }
  }

  /** A lock that a reader has pushed, or that was kept alive, is not taken back. */
  private replaced(before: Lock | undefined, after: Lock): void {
    if (before === undefined || before.startTs !== after.startTs) return;
    const isKept = after.ttlMs >= before.ttlMs && after.minCommitTs >= before.minCommitTs;
    if (isKept && (after.type !== 'pessimistic' || before.type === 'pessimistic')) return;
    this.blame(`transaction ${after.startTs} lost a part of its lock on`, after.key);
  }

  /** A lock lives from when its client asks for it, whatever the time on the clocks is. */
  private timed(startTs: number, ttlMs: number): void {
    const leftMs = ttlMs - this.known.ageMs(startTs);
    if (leftMs <= MOST_MS && ttlMs >= LEAST_MS) return;
    const life = `was to live for ${duration(leftMs * 1000)}`;
    this.fail('txn.decision', `a lock of transaction ${startTs} ${life} after it was asked for`);
  }

  /** While its client lives, a transaction has its lock kept alive: else others would end it. */
  private goesOn(startTs: number, isFirst: boolean): void {
    const ageMs = this.known.ageMs(startTs);
    if (isFirst) this.keptAliveMs.set(startTs, ageMs);
    if (ageMs < BEAT_MS || ageMs > LONGEST_MS) return;
    // One that has no lock yet has none to lose.
    const sinceMs = ageMs - (this.keptAliveMs.get(startTs) ?? ageMs);
    // After a fault since then, its node may have given the lock up.
    if (sinceMs > BEAT_MS && sinceMs < this.known.calmMs - RECOVERY_MS) {
      const kept = `without having its first lock kept alive for ${duration(sinceMs * 1000)}`;
      this.fail('txn.decision', `transaction ${startTs} went on ${kept}`);
    }
  }

  /** Nothing has changed since a transaction looked: else it would undo the work of another. */
  private prewritten(body: PrewriteRequest, { executed, reader }: Decision): void {
    const { reply } = executed;
    const isOpen = this.known.commitTsOf(body.startTs) === undefined;
    if (reply.kind === 'prewrite' && reply.minCommitTs > 0 && isOpen) this.calculated(body, reader);
    if (executed.modifies.length === 0) return;
    const { startTs, forUpdateTs, mutations } = body;
    for (const { key, op, pessimisticLock } of mutations) {
      const isHeld = reader.lock(key)?.startTs === startTs;
      // A key that is written for the first time has no past that could forbid it.
      if (!isHeld && (pessimisticLock || body.isRetry)) {
        this.lockedAnew(startTs, key, pessimisticLock, reader);
      }
      const changedTs = this.changed.since(key, startTs + 1);
      if (changedTs === 0) continue;
      // Entries of an index follow their row, which is locked.
      const follows = forUpdateTs > 0 && !pessimisticLock && op !== 'insert';
      if (isHeld ? changedTs <= forUpdateTs : follows) continue;
      this.blame(
        `transaction ${startTs} was let write`,
        key,
        'though another had changed it since',
      );
    }
  }

  /**
   * A prewrite finds no lock of its transaction. A lock that is lost may be taken again only if
   * nothing has happened since; and nothing is written for a transaction that was rolled back.
   */
  private lockedAnew(startTs: number, key: Key, wasLocked: boolean, reader: MvccReader): void {
    const newest = reader.writes(key, wasLocked ? MAX_TS : startTs);
    if (!newest.valid || newest.commitTs < startTs) return;
    const isEnded = newest.commitTs === startTs && newest.type === WRITE_ROLLBACK;
    if (!wasLocked && !isEnded && !newest.overlappedRollback) return;
    this.blame(
      `transaction ${startTs} was let write`,
      key,
      isEnded ? 'though it had been rolled back' : 'though it had lost its lock, and another came',
    );
  }

  /** The locks tell others how a transaction is decided: its client must not hear otherwise. */
  private calculated({ startTs, mutations }: PrewriteRequest, reader: MvccReader): void {
    for (const { key } of mutations) {
      const lock = reader.lock(key);
      const isWritten = lock?.startTs === startTs && lock.type !== 'pessimistic';
      if (!isWritten || lock.secondaries !== undefined) continue;
      this.blame(
        `transaction ${startTs} was told that it need not commit`,
        key,
        'against its lock',
      );
    }
  }

  private locked(startTs: number, forUpdateTs: number, { executed, reader }: Decision): void {
    for (const modify of executed.modifies) {
      if (modify.kind !== 'put-lock') continue;
      const { key } = modify.lock;
      if (this.changed.since(key, forUpdateTs + 1) === 0) continue;
      if (reader.lock(key) !== undefined) continue;
      this.blame(
        `transaction ${startTs} was let lock`,
        key,
        'though it had not seen its last change',
      );
    }
  }

  /** A client that asks again hears of its commit. */
  private refused({ startTs }: PrewriteRequest, errors: readonly KeyError[]): void {
    const [error] = errors;
    if (error?.kind !== 'WriteConflict' && error?.kind !== 'PessimisticLockNotFound') return;
    const commitTs = this.known.commitTsOf(startTs);
    if (commitTs === undefined || this.changed.since(error.key, commitTs) !== commitTs) return;
    this.blame(`transaction ${startTs} was committed, and then refused for`, error.key);
  }

  private committed(startTs: number, { body, executed, reader }: Decision): void {
    const { modifies } = executed;
    /** The primary key, once it is known to be among those of this command. */
    let among = '';
    for (let at = 0; at < modifies.length; at++) {
      const modify = modifies[at] as Modify;
      if (modify.kind !== 'put-write') continue;
      const { key, write } = modify;
      const lock = reader.lock(key);
      if (lock === undefined || lock.startTs !== startTs) continue;
      const next = modifies[at + 1];
      const isGone = next?.kind === 'delete-lock' && next.key.encoded === key.encoded;
      if (!isGone) this.blame(`transaction ${startTs} was committed, and kept its lock on`, key);
      if (lock.type === 'pessimistic') {
        this.blame(`transaction ${startTs} was committed without a prewrite, on`, key);
      }
      if (lock.secondaries !== undefined || lock.primary.encoded === key.encoded) continue;
      if (this.known.commitTsOf(startTs) === write.commitTs || lock.primary.encoded === among)
        continue;
      among = lock.primary.encoded;
      if ('keys' in body && body.keys?.some(({ encoded }) => encoded === among)) continue;
      this.blame(`transaction ${startTs} was committed before its primary key was, on`, key);
    }
  }

  private rolledBack(startTs: number, { executed }: Decision): void {
    if (this.condemned.get(startTs) === true) return;
    const lost = executed.modifies.find(({ kind }) => kind === 'delete-lock');
    if (lost?.kind !== 'delete-lock') return;
    this.blame(
      `transaction ${startTs} was rolled back, though nothing had condemned it, on`,
      lost.key,
    );
  }

  /** A key that was not locked in time never will be: its transaction has been judged by that. */
  private barred(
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
    this.blame(`transaction ${startTs} was rolled back, and may yet lock`, missing);
  }

  private asked(
    { primary, lockTs, callerStartTs, currentTs }: CheckTxnStatusRequest,
    status: TxnStatus | undefined,
    { executed, reader }: Decision,
  ): void {
    if (status === undefined) return;
    const lock = reader.lock(primary);
    if (lock?.startTs === lockTs) {
      if (lock.primary.encoded !== primary.encoded) {
        this.blame(`transaction ${lockTs} was judged by a key that is not its primary,`, primary);
      }
      const { minCommitTs = 0 } = status.lock ?? {};
      const isPassed = status.action === 'MinCommitTSPushed' && callerStartTs !== MAX_TS;
      if (isPassed && minCommitTs <= callerStartTs) {
        this.blame(
          `a reader was let past transaction ${lockTs}, which may commit before it, on`,
          primary,
        );
      }
      const now = physicalMs(this.known.newestTs);
      const isOver = physicalMs(lockTs) + lock.ttlMs < now || currentTs === MAX_TS;
      if (!isOver && executed.modifies.some(({ kind }) => kind === 'delete-lock')) {
        this.blame(`transaction ${lockTs} was ended before its time, on`, primary);
      }
    }
    const { lockTtlMs, commitTs, action } = status;
    if (lockTtlMs > 0 || commitTs > 0) return;
    if (action === 'TTLExpirePessimisticRollback' || action === 'LockNotExistDoNothing') return;
    this.condemned.set(lockTs, true);
  }

  private blame(what: string, key: Key, why = ''): never {
    this.fail('txn.decision', `${what} ${nameOfKey(key)}${why && `, ${why}`}`);
  }
}
