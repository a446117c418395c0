import { type Bugs, NO_BUGS } from '../shared/bugs.ts';
import type { Key, Stored } from '../shared/key.ts';
import { MAX_TS, type Modify, type MvccReader, PutWrite } from './engine.ts';
import {
  changedLock,
  type Lock,
  type LockType,
  WRITE_DELETE,
  WRITE_LOCK,
  WRITE_PUT,
  WRITE_ROLLBACK,
  type WriteRecord,
  type WriteType,
} from './records.ts';
import type { KeyError } from './request.ts';

/** Outcome of one transaction, according to the write records of one key. */
export type CommitRecord =
  | { readonly kind: 'committed'; readonly commitTs: number }
  | { readonly kind: 'rolled-back' }
  | { readonly kind: 'none'; readonly overlapped?: OverlappedWrite };

/** Another transaction's commit record at the timestamp where a rollback record would go. */
export interface OverlappedWrite {
  readonly write: WriteRecord;
  readonly value: readonly Stored[] | null;
}

/**
 * Looks for the outcome of the transaction that began at `startTs`, newest record first: a
 * pessimistic transaction may commit long after younger ones did, so no record above `startTs` can
 * be skipped. Source: TiKV `SnapshotReader::get_txn_commit_record`.
 */
export function findCommitRecord(reader: MvccReader, key: Key, startTs: number): CommitRecord {
  const cursor = reader.writes(key, MAX_TS);
  for (; cursor.valid && cursor.commitTs >= startTs; cursor.next()) {
    const { type, commitTs, overlappedRollback, protectedRollback } = cursor;
    if (cursor.startTs === startTs) {
      return type === WRITE_ROLLBACK ? { kind: 'rolled-back' } : { kind: 'committed', commitTs };
    }
    if (commitTs !== startTs) continue;
    if (overlappedRollback) return { kind: 'rolled-back' };
    const write = {
      type,
      startTs: cursor.startTs,
      commitTs,
      overlappedRollback,
      protectedRollback,
    };
    const value = type === WRITE_PUT ? cursor.value() : null;
    return { kind: 'none', overlapped: { write, value } };
  }
  return { kind: 'none' };
}

function writeTypeOf(type: LockType): WriteType {
  if (type === 'put') return WRITE_PUT;
  return type === 'delete' ? WRITE_DELETE : WRITE_LOCK;
}

/**
 * The changes that one command makes on behalf of one transaction. Source: TiKV `MvccTxn`,
 * `actions/commit.rs`, `actions/cleanup.rs`.
 */
export class MvccTxn {
  readonly modifies: Modify[] = [];

  constructor(
    private readonly reader: MvccReader,
    readonly startTs: number,
    readonly bugs: Bugs,
  ) {}

  /** The first error ends the command, and nothing is changed. */
  eachKey(keys: readonly Key[], act: (key: Key) => KeyError | undefined): TxnCommandResult {
    for (const key of keys) {
      const error = act(key);
      if (error !== undefined) return { modifies: NONE, errors: [error] };
    }
    // A copy has no spare capacity, which matters because it stays in the Raft log for a long time.
    return { modifies: this.modifies.slice(), errors: NONE };
  }

  unlock(key: Key): void {
    this.modifies.push({ kind: 'delete-lock', key });
  }

  commitLock(lock: Lock, commitTs: number): KeyError | undefined {
    const { key, minCommitTs } = lock;
    if (commitTs < minCommitTs && !this.bugs.has('txn.commitIgnoresMinCommitTs')) {
      return { kind: 'CommitTsExpired', key, minCommitTs };
    }
    this.putCommitRecord(lock, commitTs);
    this.unlock(key);
    return undefined;
  }

  /**
   * Writes the record that a lock becomes at `commitTs`. A pessimistic lock is left over from an
   * abandoned attempt: nothing was written under it, so there is nothing to commit.
   */
  putCommitRecord({ key, startTs, type, value, rollbackTs }: Lock, commitTs: number): void {
    if (type === 'pessimistic' && !this.bugs.has('txn.staleForceLockCommitted')) return;
    if (type === 'lock' && this.bugs.has('txn.lockRecordDropped')) return;
    const remembered = rollbackTs?.includes(commitTs) === true;
    const write = {
      type: writeTypeOf(type),
      startTs,
      commitTs,
      overlappedRollback: remembered && !this.bugs.has('txn.overlappedRollbackLost'),
      protectedRollback: false,
    };
    this.modifies.push(new PutWrite(key, write, value));
  }

  /**
   * Rolls back one key, locked or not. Only a locked primary is protected, because its rollback
   * decides the transaction. Otherwise a retried prewrite could lock it again: a pessimistic one
   * after the record is collapsed, and an optimistic one if the record overlaps a commit and is
   * omitted (tikv issue 16620).
   */
  rollback(key: Key): KeyError | undefined {
    const { reader, startTs } = this;
    const lock = reader.lock(key);
    const isLocked = lock?.startTs === startTs;
    const record = findCommitRecord(reader, key, startTs);
    if (record.kind === 'none') {
      const isProtected = isLocked && key.encoded === lock.primary.encoded;
      this.collapsePreviousRollback(key);
      this.putRollback(key, isProtected, record.overlapped);
    }
    // If the outcome is already recorded, the lock comes from a duplicate prewrite, and the outcome
    // wins.
    if (isLocked) this.unlock(key);
    if (isLocked || record.kind !== 'committed') return undefined;
    return { kind: 'Committed', key, startTs, commitTs: record.commitTs };
  }

  /**
   * Writes a protected Rollback on a key that has no lock of the transaction, so that it can never
   * be prewritten there. `existing` is another transaction's lock on the key. If that one may still
   * commit at exactly our startTs, its lock must record our rollback, or its commit record would
   * overwrite it.
   */
  rollbackMissingLock(key: Key, existing: Lock | undefined, overlapped?: OverlappedWrite): void {
    if (existing && overlapped === undefined && existing.minCommitTs <= this.startTs) {
      const rollbackTs = [...(existing.rollbackTs ?? []), this.startTs];
      this.modifies.push({ kind: 'put-lock', lock: changedLock(existing, { rollbackTs }) });
    }
    this.putRollback(key, true, overlapped);
  }

  /**
   * If another transaction's commit has this timestamp, only a protected rollback survives, as a
   * flag. An unprotected one is optional: without it, a late prewrite only leaves a lock that is
   * never committed.
   */
  private putRollback(key: Key, isProtected: boolean, overlapped?: OverlappedWrite): void {
    if (!isProtected && this.bugs.has('txn.rollbackLeavesNoRecord')) return;
    if (overlapped === undefined) {
      const write: WriteRecord = {
        type: WRITE_ROLLBACK,
        startTs: this.startTs,
        commitTs: this.startTs,
        overlappedRollback: false,
        protectedRollback: isProtected,
      };
      this.modifies.push(new PutWrite(key, write, null));
    } else if (isProtected) {
      const write = { ...overlapped.write, overlappedRollback: true };
      this.modifies.push(new PutWrite(key, write, overlapped.value));
    }
  }

  /**
   * Deletes the previous record if it is an unprotected rollback, so that a key that is rolled back
   * repeatedly does not grow.
   */
  private collapsePreviousRollback(key: Key): void {
    const previous = this.reader.writes(key, this.startTs);
    if (!previous.valid || previous.type !== WRITE_ROLLBACK) return;
    if (previous.protectedRollback && !this.bugs.has('txn.rollbackCollapsed')) return;
    this.modifies.push({ kind: 'delete-write', key, commitTs: previous.commitTs });
  }
}

/** Arguments that all commands take in addition to the reader and the request. */
export interface Rules {
  /** Seeded defects; normally empty. */
  readonly bugs: Bugs;
  /** Called when a prewrite amends a lost lock, which its result does not show. */
  readonly onAmend?: ((key: Key) => void) | undefined;
}

/** Percolator without defects. */
export const SOUND: Rules = { bugs: NO_BUGS };

/**
 * Result of a command that returns only errors. A command is atomic, so with an error there are no
 * modifies.
 */
export interface TxnCommandResult {
  readonly modifies: readonly Modify[];
  readonly errors: readonly KeyError[];
}

/** Shared, so that no empty list is allocated. */
export const NONE: readonly never[] = [];
