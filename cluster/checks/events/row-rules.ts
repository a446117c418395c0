import { say, txn } from '../../../rules/message.ts';
import type { Modify } from '../../mvcc/engine.ts';
import { type Lock, WRITE_ROLLBACK, type WriteRecord } from '../../mvcc/records.ts';
import type { Key } from '../../shared/key.ts';
import { KeyMap } from '../../shared/key-map.ts';
import { Latest } from '../../shared/latest.ts';
import type { RegionInfo } from '../../tikv/request.ts';
import type { Assertions } from '../assertions.ts';
import { keyPart, older } from '../message-parts.ts';
import { contains } from '../region-predicates.ts';

const ROLLBACKS_KEPT = 20_000;

/**
 * Percolator's invariants for the locks and records of a single row, checked as they are written. A
 * violation usually causes no anomaly unless a second transaction relies on the invariant.
 *
 * It receives every write command once, in the order of its region's log.
 */
export class RowRules {
  /** Excludes the pessimistic locks that a leader keeps in memory. */
  private readonly locks = new KeyMap<Lock>();
  /** Rows with a protected rollback, by the start timestamp of its transaction. */
  private readonly rolledBack = new Latest<Key[]>(ROLLBACKS_KEPT);

  constructor(private readonly rules: Assertions) {}

  /** @param safePoint at or below it, GC removes protected rollbacks too */
  applied(modifies: readonly Modify[], safePoint = 0): void {
    for (let at = 0; at < modifies.length; at++) {
      const modify = modifies[at] as Modify;
      switch (modify.kind) {
        case 'put-lock':
          this.locked(modify.lock);
          break;
        case 'put-write':
          this.written(modify.key, modify.write);
          break;
        case 'delete-lock':
          this.released(modify.key, at, modifies);
          break;
        case 'delete-write':
          if (modify.commitTs > safePoint && this.isRolledBack(modify.key, modify.commitTs))
            this.lostRollback(modify.key, modify.commitTs, 'was deleted');
      }
    }
  }

  /**
   * A leader promises that nothing more will be committed in its region at or below a timestamp.
   */
  resolved(region: RegionInfo, ts: number, newestTs = ts): void {
    const { id } = region;
    if (ts > newestTs) {
      const message = say`region ${id} advanced its resolved_ts to ${ts}, which PD had not issued`;
      const facts = { expected: `resolved_ts at most ${newestTs}`, observed: `resolved_ts ${ts}` };
      this.rules.fail('txn.lock.resolved-ts', message, facts);
    }
    for (const { key, type, startTs } of this.locks.values()) {
      if (!contains(region, key.encoded) || type === 'pessimistic') continue;
      this.rules.examined['txn.lock.resolved-ts']++;
      if (startTs >= ts) continue;
      const lock = say`the lock of ${txn(startTs)} on ${keyPart(key)}`;
      const message = say`region ${id} advanced its resolved_ts to ${ts} past ${lock}`;
      this.rules.fail('txn.lock.resolved-ts', message, {
        expected: `resolved_ts at most ${startTs}`,
        observed: `resolved_ts ${ts}`,
        keys: [key],
        transactions: [{ startTs, role: 'holds the lock' }],
      });
    }
  }

  /** Whether this very lock is in place, rather than one that a late prewrite has written again. */
  stillHas(lock: Lock): boolean {
    return this.locks.get(lock.key) === lock;
  }

  private locked(lock: Lock): void {
    const { key, startTs } = lock;
    this.rules.examined['txn.lock.exclusive']++;
    const existing = this.locks.set(key, lock);
    if (existing !== undefined && existing.startTs !== startTs) {
      const other = say`the lock of ${txn(existing.startTs)} on ${keyPart(key)}`;
      this.rules.fail('txn.lock.exclusive', say`${txn(startTs)} overwrote ${other}`, {
        expected: 'KeyIsLocked',
        observed: 'the existing lock was replaced',
        keys: [key],
        transactions: [
          { startTs, role: 'overwrote the lock' },
          { startTs: existing.startTs, role: 'held the lock' },
        ],
      });
    }
    if (!this.isRolledBack(key, startTs)) return;
    const again = say`acquired a lock again on ${keyPart(key)}`;
    this.rules.fail('txn.lock.rollback', say`${txn(startTs)} had been rolled back, but ${again}`, {
      expected: 'the rollback record rejects the lock',
      observed: 'the lock was written',
      keys: [key],
      transactions: [{ startTs, role: 'locked the key after its rollback' }],
    });
  }

  private written(key: Key, write: WriteRecord): void {
    const { type, startTs, commitTs, overlappedRollback, protectedRollback } = write;
    if (type === WRITE_ROLLBACK) {
      if (protectedRollback) {
        this.rules.examined['txn.lock.rollback']++;
        const rows = this.rolledBack.get(startTs);
        if (rows === undefined) this.rolledBack.set(startTs, [key]);
        else rows.push(key);
      }
      return;
    }
    const lock = this.locks.get(key);
    if (lock?.startTs !== startTs) return;
    if (lock.minCommitTs > 0) this.rules.examined['txn.lock.min-commit-ts']++;
    if (commitTs < lock.minCommitTs) {
      const below = `${older(commitTs, lock.minCommitTs)} the min_commit_ts of its lock`;
      const message = say`${txn(startTs)} has a commit_ts that is ${below} on ${keyPart(key)}`;
      this.rules.fail('txn.lock.min-commit-ts', message, {
        expected: `commit_ts at least ${lock.minCommitTs}`,
        observed: `commit_ts ${commitTs}`,
        keys: [key],
        transactions: [{ startTs, commitTs, role: 'committed below its min_commit_ts' }],
      });
    }
    if (overlappedRollback || lock.rollbackTs?.includes(commitTs) !== true) return;
    this.lostRollback(key, commitTs, 'was overwritten by a commit with the same timestamp');
  }

  /** The lock of a committed transaction must become a record, even if the row is unchanged. */
  private released(key: Key, at: number, modifies: readonly Modify[]): void {
    const lock = this.locks.delete(key);
    const before = at === 0 ? undefined : modifies[at - 1];
    const leaves = before?.kind === 'put-write' && before.key.encoded === key.encoded;
    if (lock === undefined || lock.type === 'pessimistic') return;
    this.rules.examined['txn.lock.write-record']++;
    if (leaves) return;
    const isCommitted = modifies.some(
      (one) =>
        one.kind === 'put-write' &&
        one.write.startTs === lock.startTs &&
        one.write.type !== WRITE_ROLLBACK,
    );
    if (!isCommitted) return;
    const { startTs } = lock;
    const message = say`the commit of ${txn(startTs)} left no write record on ${keyPart(key)}`;
    this.rules.fail('txn.lock.write-record', message, {
      expected: 'a write record in place of the lock',
      observed: `the lock of type "${lock.type}" was deleted without a record`,
      keys: [key],
      transactions: [{ startTs, role: 'locked the key and committed' }],
    });
  }

  private isRolledBack(key: Key, startTs: number): boolean {
    const rows = this.rolledBack.get(startTs);
    if (rows === undefined) return false;
    this.rules.examined['txn.lock.rollback']++;
    return rows.some(({ encoded }) => encoded === key.encoded);
  }

  private lostRollback(key: Key, startTs: number, how: string): void {
    const rollback = say`the protected rollback of ${txn(startTs)} on ${keyPart(key)}`;
    this.rules.fail('txn.lock.rollback', say`${rollback} ${how}`, {
      expected: 'the rollback record stays',
      observed: `it ${how}`,
      keys: [key],
      transactions: [{ startTs, role: 'was rolled back' }],
    });
  }
}
