import { MAX_TS, type MvccReader, type PutWrite } from '../mvcc/engine.ts';
import { type Lock, WRITE_DELETE, WRITE_PUT, WRITE_ROLLBACK } from '../mvcc/records.ts';
import type { Key, Stored } from '../shared/key.ts';
import { KeyMap } from '../shared/key-map.ts';
import type { Decision } from '../tikv/index.ts';

/** A postcondition that a command violated on one key. */
export interface Unmet {
  readonly key: Key;
  readonly expected: string;
  /** A clause about the command: `left the lock in place`. */
  readonly observed: string;
}

/** The record of a transaction on a key. A commit timestamp of 0 is a rollback. */
export interface KeyOutcome {
  readonly commitTs: number;
  readonly isProtected: boolean;
}

/**
 * The keys of a command before and after it, for one transaction. It shares no code with `mvcc/`,
 * whose helpers may be wrong.
 */
export class Effects {
  private readonly reader: MvccReader;
  /** Null for a lock that is deleted. */
  private readonly locks = new KeyMap<Lock | null>();
  private readonly writes = new KeyMap<PutWrite>();

  constructor(
    { executed, reader }: Decision,
    readonly startTs: number,
  ) {
    this.reader = reader;
    for (const modify of executed.modifies) {
      if (modify.kind === 'put-lock') this.locks.set(modify.lock.key, modify.lock);
      else if (modify.kind === 'delete-lock') this.locks.set(modify.key, null);
      else if (modify.kind === 'put-write') this.writes.set(modify.key, modify);
    }
  }

  /** The transaction's own lock. */
  lockBefore(key: Key): Lock | undefined {
    return this.own(this.reader.lock(key));
  }

  lockAfter(key: Key): Lock | undefined {
    return this.own(this.anyLockAfter(key));
  }

  anyLockAfter(key: Key): Lock | undefined {
    const changed = this.locks.get(key);
    return changed === undefined ? this.reader.lock(key) : (changed ?? undefined);
  }

  written(key: Key): PutWrite | undefined {
    return this.writes.get(key);
  }

  outcomeBefore(key: Key): KeyOutcome | undefined {
    const cursor = this.reader.writes(key, MAX_TS);
    for (; cursor.valid && cursor.commitTs >= this.startTs; cursor.next()) {
      const outcome = this.outcomeIn(cursor);
      if (outcome !== undefined) return outcome;
    }
    return undefined;
  }

  outcomeAfter(key: Key): KeyOutcome | undefined {
    const write = this.written(key)?.write;
    return (write && this.outcomeIn(write)) ?? this.outcomeBefore(key);
  }

  /** Whether another transaction has committed at the timestamp where a rollback would go. */
  isOverlapped(key: Key): boolean {
    const { valid, commitTs, type } = this.reader.writes(key, this.startTs);
    return valid && commitTs === this.startTs && type !== WRITE_ROLLBACK;
  }

  /** Timestamp of the key's newest record of any type; 0 if it has none. */
  newestTs(key: Key): number {
    const { valid, commitTs } = this.reader.writes(key, MAX_TS);
    return valid ? commitTs : 0;
  }

  /** The newest committed value before the command; undefined if the key does not exist. */
  value(key: Key): readonly Stored[] | undefined {
    for (const cursor = this.reader.writes(key, MAX_TS); cursor.valid; cursor.next()) {
      if (cursor.type === WRITE_PUT) return cursor.value();
      if (cursor.type === WRITE_DELETE) break;
    }
    return undefined;
  }

  private outcomeIn(write: PutWrite['write']): KeyOutcome | undefined {
    const { type, startTs, commitTs, overlappedRollback, protectedRollback } = write;
    if (startTs === this.startTs) {
      return { commitTs: type === WRITE_ROLLBACK ? 0 : commitTs, isProtected: protectedRollback };
    }
    const isFlagged = commitTs === this.startTs && overlappedRollback;
    return isFlagged ? { commitTs: 0, isProtected: true } : undefined;
  }

  private own(lock: Lock | undefined): Lock | undefined {
    return lock?.startTs === this.startTs ? lock : undefined;
  }
}

/** The start timestamp of the transaction that a command concerns. */
export function transactionOf(body: Decision['body']): number {
  return body.kind === 'check-txn-status' ? body.lockTs : body.startTs;
}

export function sameValue(
  a: readonly Stored[] | null | undefined,
  b: readonly Stored[] | null | undefined,
): boolean {
  if (a === b || !a || !b) return !a === !b;
  return a.length === b.length && a.every((value, at) => Object.is(value, b[at]));
}

/** The first unmet postcondition of any of the items. */
export function firstUnmet<Item>(
  items: readonly Item[],
  check: (item: Item, at: number) => Unmet | undefined,
): Unmet | undefined {
  for (let at = 0; at < items.length; at++) {
    const found = check(items[at] as Item, at);
    if (found !== undefined) return found;
  }
  return undefined;
}

export function unmet(key: Key, expected: string, observed: string): Unmet {
  return { key, expected, observed };
}
