import type { Column, StringColumn } from '../../../shared/columns/column.ts';
import type { Chunk } from '../../chunk.ts';
import type { SqlType } from '../../schema/catalog-type.ts';
import { take } from '../rows/columns.ts';
import { KeyWords, keyColumns, mixWord, NULL_WORD } from '../rows/keys.ts';
import { withRoom } from '../with-room.ts';
import { CodeGroups } from './code-groups.ts';

/**
 * Numbers the distinct keys of rows from 0 in order of first appearance. One string column is
 * looked up by dictionary code. Anything else goes through an open-addressing table of words.
 */
export class GroupTable {
  /** Groups so far. */
  count = 0;
  private readonly words = new KeyWords();
  private keys: Float64Array[];
  private slots = new Int32Array(64).fill(-1);
  private hashes = new Int32Array(64);
  private readonly byCode = new CodeGroups();
  private dense: boolean;
  /** Groups of the last chunk's rows, and the rows that opened one. */
  groups = new Int32Array(0);
  fresh = new Int32Array(0);

  /** @param types of the key columns; none makes one group of everything */
  constructor(private readonly types: readonly SqlType[]) {
    this.keys = types.map(() => new Float64Array(64));
    this.dense = types.length === 1;
  }

  /** Finds or opens the group of every row; how many were opened. */
  assign(keys: readonly Column[], length: number): number {
    this.groups = withRoom(this.groups, length);
    this.fresh = withRoom(this.fresh, length);
    const { groups, fresh, count: before } = this;
    const columns = keyColumns(keys, this.types);
    const codes = this.denseCodes(columns);
    if (codes !== undefined) {
      this.byCode.reserve(length, (columns[0] as StringColumn).dictionary.strings.length);
      this.byCode.assign(codes, length, groups, fresh);
      this.count = this.byCode.count;
      return this.count - before;
    }
    const words = columns.map((column) => this.words.of(column, length));
    // Without keys all rows are in the group of the first, 0.
    const looked = words.length === 0 ? Math.min(1, length) : length;
    for (let row = 0; row < looked; row++) {
      const next = this.count;
      groups[row] = this.lookup(words, row);
      if (this.count > next) fresh[next - before] = row;
    }
    return this.count - before;
  }

  /** As `assign`, where whole rows are keys: those that were not there before. */
  unseen(chunk: Chunk): Chunk {
    const count = this.assign(chunk.columns, chunk.length);
    return count === chunk.length ? chunk : take(chunk, this.fresh, 0, count);
  }

  /** Tells of each row whether its key has a group. */
  knows(keys: readonly Column[], length: number): (row: number) => boolean {
    const columns = keyColumns(keys, this.types);
    const codes = this.denseCodes(columns);
    if (codes !== undefined) return (row) => this.byCode.has(codes[row] as number);
    const words = columns.map((column) => this.words.of(column, length));
    return (row) => this.slots[this.slotOf(words, row, hashOf(words, row))] !== -1;
  }

  /** The codes by which groups are looked up, for as long as all keys have had such. */
  private denseCodes([first]: readonly Column[]): Int32Array | undefined {
    const codes = this.dense ? this.words.codesOf(first) : undefined;
    if (this.dense && codes === undefined) this.leaveDense();
    return codes;
  }

  /** All groups in order of their codes; undefined where keys have none. */
  ordered(): Int32Array | undefined {
    return this.dense ? this.byCode.ordered() : undefined;
  }

  /** A column that is not coded turned up: the dense groups move into the table of words. */
  private leaveDense(): void {
    this.dense = false;
    const { count } = this;
    const codes = Float64Array.from(this.byCode.codes(), (code) => (code < 0 ? NULL_WORD : code));
    this.count = 0;
    for (let group = 0; group < count; group++) this.lookup([codes], group);
  }

  private lookup(words: readonly Float64Array[], row: number): number {
    const hash = hashOf(words, row);
    const slot = this.slotOf(words, row, hash);
    const group = this.slots[slot] as number;
    return group < 0 ? this.open(words, row, hash, slot) : group;
  }

  /** Slot of a key, or a free one for it. */
  private slotOf(words: readonly Float64Array[], row: number, hash: number): number {
    const mask = this.slots.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const group = this.slots[slot] as number;
      if (group < 0) return slot;
      if (this.hashes[group] === hash && this.equals(group, words, row)) return slot;
    }
  }

  private equals(group: number, words: readonly Float64Array[], row: number): boolean {
    for (let i = 0; i < words.length; i++) {
      if ((this.keys[i] as Float64Array)[group] !== (words[i] as Float64Array)[row]) return false;
    }
    return true;
  }

  private open(words: readonly Float64Array[], row: number, hash: number, slot: number): number {
    const group = this.count++;
    this.slots[slot] = group;
    if (group >= this.hashes.length) this.growKeys();
    this.hashes[group] = hash;
    for (let i = 0; i < words.length; i++) {
      (this.keys[i] as Float64Array)[group] = (words[i] as Float64Array)[row] as number;
    }
    if (this.count * 2 > this.slots.length) this.rehash();
    return group;
  }

  private growKeys(): void {
    this.hashes = withRoom(this.hashes, this.count);
    this.keys = this.keys.map((words) => withRoom(words, this.count));
  }

  private rehash(): void {
    const slots = new Int32Array(this.slots.length * 4).fill(-1);
    const mask = slots.length - 1;
    for (let group = 0; group < this.count; group++) {
      let slot = (this.hashes[group] as number) & mask;
      while ((slots[slot] as number) >= 0) slot = (slot + 1) & mask;
      slots[slot] = group;
    }
    this.slots = slots;
  }
}

function hashOf(words: readonly Float64Array[], row: number): number {
  let hash = 0;
  for (let i = 0; i < words.length; i++) {
    hash = mixWord(hash, (words[i] as Float64Array)[row] as number);
  }
  return hash;
}
