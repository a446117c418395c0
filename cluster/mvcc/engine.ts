import type { Key, Stored } from '../shared/key.ts';
import type { Lock, WriteRecord } from './records.ts';

export { MAX_TS } from '../shared/timestamp.ts';

/**
 * The data that Percolator's rules read. A store implements it over typed columns; golden scripts
 * run on the same implementation.
 */
export interface MvccReader {
  /** The lock on `key`, if any. */
  lock(key: Key): Lock | undefined;
  /**
   * A cursor over the write records of one key, newest first. Reused: valid until the next call.
   */
  writes(key: Key, maxTs: number): WriteCursor;
}

/**
 * A position among the write records of one key. If `valid` is true, the other fields describe the
 * current record.
 */
export interface WriteCursor extends WriteRecord {
  readonly valid: boolean;
  /**
   * Row values of a put. With `columns` (indices that count the key's columns first), all others
   * are NULL.
   */
  value(columns?: readonly number[]): readonly Stored[];
  /** Moves to the next older record of the same key. */
  next(): void;
}

export class PutWrite {
  readonly kind = 'put-write';
  /**
   * Where the first replica stored it, so that the others can share the row without comparing it.
   */
  rowsId = 0;
  row = 0;

  constructor(
    readonly key: Key,
    readonly write: WriteRecord,
    /** Row values of a put, else null. */
    readonly value: readonly Stored[] | null,
  ) {}
}

/**
 * One change to a store. Commands return lists of these and modify nothing themselves; each list is
 * one Raft command and is applied atomically.
 */
export type Modify =
  | { readonly kind: 'put-lock'; readonly lock: Lock }
  | { readonly kind: 'delete-lock'; readonly key: Key }
  | PutWrite
  | { readonly kind: 'delete-write'; readonly key: Key; readonly commitTs: number };
