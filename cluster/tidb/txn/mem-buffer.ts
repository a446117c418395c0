import { countBefore } from '../../../base/binary-search.ts';
import type { Key, Stored } from '../../shared/key.ts';
import { KeyMap } from '../../shared/key-map.ts';
import type { Buffered, MemBuffer } from '../transaction.ts';

/** An entry before it was changed. */
interface Undo {
  readonly key: Key;
  readonly before: Buffered | undefined;
  /** The buffer's bytes before the change. */
  readonly bytes: number;
}

/** The buffer is fully re-sorted if more than 1/n of its entries are new. */
const RESORT_DIVISOR = 32;
/** Size of a node in client-go's key tree, excluding the key. */
const NODE_BYTES = 56;
/** Size of the header before each value in its log. */
const VALUE_HEADER_BYTES = 20;
/** Recounting a longer buffer after each of its statements would take quadratic time. */
const MAX_RECOUNTED_WRITES = 1024;

/** Uncommitted writes of a transaction: a map, and a log that lets a statement be undone. */
export class TxnMemBuffer implements MemBuffer {
  bytes = 0;
  /** Number of keys that were inserted and deleted again: a commit only checks them. */
  cancelled = 0;
  private readonly entries = new KeyMap<Buffered>();
  private readonly undo: Undo[] = [];
  private untouched: KeyMap<{ handle: readonly Stored[]; record: Key }> | undefined = undefined;
  private sorted: Buffered[] = [];
  /** Entries written since `sorted` was updated; undefined if `sorted` is invalid. */
  private recent: Buffered[] | undefined = undefined;

  get size(): number {
    return this.entries.size;
  }

  get(key: Key): Buffered | undefined {
    return this.entries.get(key);
  }

  put(key: Key, values: readonly Stored[], presumeNotExists: boolean): void {
    this.set(key, values, presumeNotExists);
  }

  /** Deleting a key keeps its presumeNotExists flag, because the check is still due. */
  delete(key: Key): void {
    const before = this.entries.get(key);
    this.set(key, undefined, before?.presumeNotExists === true);
  }

  putUntouched(key: Key, handle: readonly Stored[], record: Key): void {
    this.untouched ??= new KeyMap();
    this.untouched.set(key, { handle, record });
  }

  getUntouched(key: Key): readonly Stored[] | undefined {
    const entry = this.untouched?.get(key);
    return entry && this.entries.has(entry.record) ? entry.handle : undefined;
  }

  range(start: string, end: string): readonly Buffered[] {
    if (this.entries.size === 0) return [];
    this.updateSorted();
    return this.sorted.slice(lowerBound(this.sorted, start), lowerBound(this.sorted, end));
  }

  checkpoint(): number {
    return this.undo.length;
  }

  revert(checkpoint: number): void {
    while (this.undo.length > checkpoint) {
      const { key, before, bytes } = this.undo.pop() as Undo;
      this.bytes = bytes;
      const undone =
        before === undefined ? this.entries.delete(key) : this.entries.set(key, before);
      this.cancelled += Number(isCancelled(before)) - Number(isCancelled(undone));
    }
    this.recent = undefined;
  }

  keysSince(checkpoint: number): readonly Key[] {
    return this.undo.slice(checkpoint).map(({ key }) => key);
  }

  countBytes(): number | undefined {
    if (this.undo.length > MAX_RECOUNTED_WRITES) return undefined;
    let bytes = 0;
    for (const { key, values } of this.entries.values()) {
      bytes += NODE_BYTES + key.encoded.length + loggedBytes(values);
    }
    for (const { before } of this.undo) {
      if (before !== undefined) bytes += loggedBytes(before.values);
    }
    return bytes;
  }

  /** Every change, in no particular order. */
  all(): readonly Buffered[] {
    return this.entries.values();
  }

  private set(key: Key, values: Buffered['values'], presumeNotExists: boolean): void {
    const entry = { key, values, presumeNotExists, isRewrite: false };
    const before = this.entries.set(key, entry);
    entry.isRewrite = before !== undefined;
    this.undo.push({ key, before, bytes: this.bytes });
    this.cancelled += Number(isCancelled(entry)) - Number(isCancelled(before));
    // Values are appended: a key written twice holds both until the transaction ends.
    this.bytes += VALUE_HEADER_BYTES + valueBytes(entry.values);
    if (before === undefined) this.bytes += NODE_BYTES + key.encoded.length;
    this.recent?.push(entry);
  }

  /** Updates `sorted`: inserts a few new entries one by one, or else sorts everything. */
  private updateSorted(): void {
    const { recent, sorted } = this;
    this.recent = [];
    if (recent === undefined || recent.length > sorted.length / RESORT_DIVISOR) {
      this.sorted = this.entries.values().sort(byKey);
      return;
    }
    for (const entry of recent) {
      const { encoded } = entry.key;
      const at = lowerBound(sorted, encoded);
      sorted.splice(at, sorted[at]?.key.encoded === encoded ? 1 : 0, entry);
    }
  }
}

function isCancelled(entry: Buffered | undefined): boolean {
  return entry?.presumeNotExists === true && entry.values === undefined;
}

function valueBytes(values: readonly Stored[] | undefined): number {
  let bytes = 0;
  for (const value of values ?? []) {
    if (typeof value === 'string') bytes += value.length;
    else if (value !== null) bytes += 8;
  }
  return bytes;
}

/** For the memory audit, which must not rely on `valueBytes`: one entry of the value log. */
function loggedBytes(values: readonly Stored[] = []): number {
  const sizeOf = (value: Stored) => (typeof value === 'string' ? value.length : 8);
  return values.reduce(
    (sum: number, value) => sum + (value === null ? 0 : sizeOf(value)),
    VALUE_HEADER_BYTES,
  );
}

function byKey(a: Buffered, b: Buffered): number {
  return a.key.encoded < b.key.encoded ? -1 : 1;
}

/** Index of the first entry that is not below the key. */
function lowerBound(sorted: readonly Buffered[], encoded: string): number {
  return countBefore(sorted, ({ key }) => key.encoded < encoded);
}
