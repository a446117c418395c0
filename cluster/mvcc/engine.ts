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
 * A position among the write records of one key. `valid` tells whether it stands on one; the other
 * fields speak of that record.
 */
export interface WriteCursor extends WriteRecord {
  readonly valid: boolean;
  /** Row values of a put; with `columns`, counted from the key's first, NULL for all others. */
  value(columns?: readonly number[]): readonly Stored[];
  /** Moves to the next older record of the same key. */
  next(): void;
}

export class PutWrite {
  readonly kind = 'put-write';
  /** Where a replica has put it, so that the others know it there without reading the row. */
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
 * One change to a store. Rules produce lists of these and touch nothing; the list is one Raft
 * command and is applied as one.
 */
export type Modify =
  | { readonly kind: 'put-lock'; readonly lock: Lock }
  | { readonly kind: 'delete-lock'; readonly key: Key }
  | PutWrite
  | { readonly kind: 'delete-write'; readonly key: Key; readonly commitTs: number };
