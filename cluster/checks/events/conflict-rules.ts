import { type Message, say, txn } from '../../../rules/message.ts';
import type { Modify, MvccReader } from '../../mvcc/engine.ts';
import { WRITE_ROLLBACK } from '../../mvcc/records.ts';
import type { KeyError, PessimisticLockRequest, PrewriteRequest } from '../../mvcc/request.ts';
import type { Key } from '../../shared/key.ts';
import { RowTimes } from '../../shared/latest.ts';
import { MAX_TS } from '../../shared/timestamp.ts';
import type { Decision } from '../../tikv/index.ts';
import type { Assertions } from '../assertions.ts';
import type { Facts } from '../facts.ts';
import { commitTime, keyPart } from '../message-parts.ts';
import type { ClusterFacts } from './cluster-facts.ts';

/** The decisions of a store on prewrites and pessimistic locks: it must detect write conflicts. */
export class ConflictRules {
  /** Commit timestamp of each row's newest record that is not a rollback. */
  private readonly changed = new RowTimes();

  constructor(
    private readonly facts: ClusterFacts,
    private readonly rules: Assertions,
  ) {}

  /** A write command was applied for the first time. */
  applied(modifies: readonly Modify[]): void {
    for (const modify of modifies) {
      if (modify.kind !== 'put-write' || modify.write.type === WRITE_ROLLBACK) continue;
      this.changed.raise(modify.key, modify.write.commitTs);
    }
  }

  /**
   * A prewrite must fail on a write conflict, or it would overwrite another transaction's write.
   */
  prewritten(body: PrewriteRequest, { executed, reader }: Decision): void {
    const { reply } = executed;
    const isOpen = this.facts.commitTsOf(body.startTs) === undefined;
    // Had it been refused, `refused` would have objected.
    if (!isOpen) this.rules.examined['txn.decision.prewrite-response']++;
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
      // Index entries are protected by the lock on their row.
      if (!isHeld && forUpdateTs > 0 && !pessimisticLock && op !== 'insert') continue;
      this.rules.examined['txn.decision.write-conflict']++;
      const changedTs = this.changed.since(key, startTs + 1);
      if (changedTs === 0 || (isHeld && changedTs <= forUpdateTs)) continue;
      const prewrote = say`${txn(startTs)} prewrote ${keyPart(key)}`;
      const facts = rivals({ startTs, role: 'prewrote the key' }, key, changedTs, reader);
      const conflict = newerCommit(facts, changedTs);
      const bound = isHeld ? `for_update_ts ${forUpdateTs}` : `start_ts ${startTs}`;
      this.rules.fail(
        'txn.decision.write-conflict',
        say`${prewrote} despite a write conflict: ${conflict}`,
        {
          expected: `WriteConflict, because commit_ts ${changedTs} is above ${bound}`,
          observed: 'the prewrite succeeded',
          ...facts,
        },
      );
    }
  }

  locked({ startTs, forUpdateTs }: PessimisticLockRequest, { executed, reader }: Decision): void {
    for (const modify of executed.modifies) {
      if (modify.kind !== 'put-lock') continue;
      const { key } = modify.lock;
      this.rules.examined['txn.decision.write-conflict']++;
      const changedTs = this.changed.since(key, forUpdateTs + 1);
      if (changedTs === 0) continue;
      if (reader.lock(key) !== undefined) continue;
      const locked = say`${txn(startTs)} was granted the lock on ${keyPart(key)}`;
      const facts = rivals({ startTs, role: 'locked the row' }, key, changedTs, reader);
      const message = say`${locked} despite a write conflict: ${newerCommit(facts, changedTs)}`;
      this.rules.fail('txn.decision.write-conflict', message, {
        expected: `WriteConflict, because commit_ts ${changedTs} is above for_update_ts ${forUpdateTs}`,
        observed: 'the lock was granted',
        ...facts,
      });
    }
  }

  /** A retried prewrite of a committed transaction must report the commit. */
  refused({ startTs }: PrewriteRequest, errors: readonly KeyError[]): void {
    const [error] = errors;
    if (error?.kind !== 'WriteConflict' && error?.kind !== 'PessimisticLockNotFound') return;
    const commitTs = this.facts.commitTsOf(startTs);
    if (commitTs === undefined || this.changed.since(error.key, commitTs) !== commitTs) return;
    const retry = say`a retried prewrite of ${keyPart(error.key)} failed with ${error.kind}`;
    const message = say`${txn(startTs)} was committed at ${commitTime(commitTs)}, but ${retry}`;
    this.rules.fail('txn.decision.prewrite-response', message, {
      expected: `success, with commit_ts ${commitTs}`,
      observed: error.kind,
      keys: [error.key],
      transactions: [{ startTs, commitTs, role: 'retried its prewrite after it had committed' }],
    });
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
    this.rules.examined['txn.decision.lost-lock']++;
    const newest = reader.writes(key, wasLocked ? MAX_TS : startTs);
    if (!newest.valid || newest.commitTs < startTs) return;
    const isEnded = newest.commitTs === startTs && newest.type === WRITE_ROLLBACK;
    if (!wasLocked && !isEnded && !newest.overlappedRollback) return;
    const why = isEnded
      ? 'after it had been rolled back'
      : `without holding its lock, although the key has a newer record (ts ${newest.commitTs})`;
    const message = say`${txn(startTs)} prewrote ${keyPart(key)} ${why}`;
    this.rules.fail('txn.decision.lost-lock', message, {
      expected: wasLocked ? 'PessimisticLockNotFound' : 'WriteConflict',
      observed: 'the prewrite succeeded',
      ...rivals({ startTs, role: 'prewrote the key without a lock' }, key, newest.commitTs, reader),
    });
  }

  /** The response must name the same commit protocol as the locks, which others resolve by. */
  private checkProtocol({ startTs, mutations }: PrewriteRequest, reader: MvccReader): void {
    for (const { key } of mutations) {
      const lock = reader.lock(key);
      const isWritten = lock?.startTs === startTs && lock.type !== 'pessimistic';
      if (!isWritten) continue;
      this.rules.examined['txn.decision.prewrite-response']++;
      if (lock.secondaries !== undefined) continue;
      const lockSays = say`its lock on ${keyPart(key)} had fallen back to two-phase commit`;
      const message = say`${txn(startTs)} got an async commit response, but ${lockSays}`;
      this.rules.fail('txn.decision.prewrite-response', message, {
        expected: 'a response for two-phase commit, like the lock',
        observed: 'a response with a min_commit_ts',
        keys: [key],
        transactions: [{ startTs, role: 'retried its prewrite' }],
      });
    }
  }
}

/** The key, the violating transaction, and the one that wrote the key's record at `recordTs`. */
function rivals(
  violator: { readonly startTs: number; readonly role: string },
  key: Key,
  recordTs: number,
  reader: MvccReader,
): Pick<Facts, 'keys' | 'transactions'> {
  const { valid, startTs, commitTs, type } = reader.writes(key, recordTs);
  if (!valid || commitTs !== recordTs || startTs === violator.startTs) {
    return { keys: [key], transactions: [violator] };
  }
  const rival =
    type === WRITE_ROLLBACK
      ? { startTs, role: 'left a newer rollback record on the key' }
      : { startTs, commitTs, role: 'committed the newer record' };
  return { keys: [key], transactions: [violator, rival] };
}

function newerCommit({ transactions: [, rival] = [] }: Partial<Facts>, commitTs: number): Message {
  if (rival?.startTs === undefined)
    return say`the key has a newer commit at ${commitTime(commitTs)}`;
  return say`${txn(rival.startTs)} had committed a newer record`;
}
