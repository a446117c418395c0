import { cached } from '../../../../base/cached.ts';
import type { Dictionary } from '../../../shared/columns/dictionary.ts';
import { ensureCapacity } from '../../ensure-capacity.ts';

/** Index directly by code once the dictionary has fewer than this many strings per row. */
const MAX_SLOTS_PER_ROW = 64;
const NONE = new Int32Array(0);

/** Pool of zeroed slot arrays: allocating one costs more than using it. */
const SLOT_POOLS = new WeakMap<Dictionary, Int32Array[]>();
const MAX_POOLED = 8;

/**
 * Assigns group numbers to dictionary codes (-1 for NULL), from 0 in order of first appearance. A
 * small subset of a large dictionary, as in a spill partition, is hashed into a table that fits in
 * the CPU cache.
 */
export class CodeGroups {
  count = 0;
  /** Group number + 1, indexed by code + 1 or by the code's hash. */
  private slots: Int32Array = NONE;
  /** The code of each group; undefined once slots are indexed directly. */
  private hashed: Int32Array | undefined = NONE;
  /** The pool to return `slots` to. */
  private pool: Int32Array[] | undefined = undefined;

  /** Ensures capacity for `rows` more rows. */
  reserve(rows: number, dictionary: Dictionary): void {
    const strings = dictionary.strings.length;
    const { hashed, count } = this;
    const maxGroups = count + rows;
    if (hashed === undefined) this.slots = ensureCapacity(this.slots, strings + 1);
    else if (maxGroups > hashed.length) {
      const capacity = 2 ** (32 - Math.clz32(maxGroups));
      const direct = strings < MAX_SLOTS_PER_ROW * maxGroups;
      this.hashed = direct ? undefined : ensureCapacity(hashed, capacity);
      if (direct) this.pool = cached(SLOT_POOLS, dictionary, () => []);
      this.slots = ensureCapacity(this.pool?.pop() ?? NONE, direct ? strings + 1 : 4 * capacity);
      for (let at = 0; at < count; at++) this.slots[this.slotOf(hashed[at] as number)] = at + 1;
    }
  }

  /** Writes each row's group into `groups`, and the rows that start a new group into `fresh`. */
  assign(codes: Int32Array, length: number, groups: Int32Array, fresh: Int32Array): void {
    const { slots, hashed, count: before } = this;
    let count = before;
    for (let row = 0; row < length; row++) {
      const code = codes[row] as number;
      const slot = hashed === undefined ? code + 1 : hashedSlot(slots, hashed, code);
      if (slots[slot] === 0) {
        if (hashed !== undefined) hashed[count] = code;
        fresh[count - before] = row;
        slots[slot] = ++count;
      }
      groups[row] = (slots[slot] as number) - 1;
    }
    this.count = count;
  }

  /** Returns the slots to the pool. The table must not be used afterwards. */
  close(): void {
    const { pool, slots } = this;
    if (pool !== undefined && pool.length < MAX_POOLED) pool.push(slots.fill(0));
    this.pool = undefined;
  }

  has(code: number): boolean {
    return this.count > 0 && (this.slots[this.slotOf(code)] ?? 0) > 0;
  }

  /** The code of each group. */
  codes(): Int32Array {
    if (this.hashed !== undefined) return this.hashed.subarray(0, this.count);
    const codes = new Int32Array(this.count);
    for (const [slot, group] of this.slots.entries()) if (group > 0) codes[group - 1] = slot - 1;
    return codes;
  }

  /** All groups in order of their codes. */
  ordered(): Int32Array {
    const { slots, hashed, count } = this;
    if (hashed !== undefined) {
      const codes = hashed.slice(0, count).sort((a, b) => a - b);
      return codes.map((code) => (slots[this.slotOf(code)] as number) - 1);
    }
    const groups = new Int32Array(count);
    for (let slot = 0, at = 0; at < count; slot++) {
      const group = (slots[slot] as number) - 1;
      groups[at] = group;
      at += 1 + (group >> 31);
    }
    return groups;
  }

  private slotOf(code: number): number {
    return this.hashed === undefined ? code + 1 : hashedSlot(this.slots, this.hashed, code);
  }
}

/** The slot that holds a code, or the free slot where it belongs. */
function hashedSlot(slots: Int32Array, codes: Int32Array, code: number): number {
  const mask = slots.length - 1;
  for (let slot = Math.imul(code, 0x9e3779b1) >>> Math.clz32(mask); ; slot = (slot + 1) & mask) {
    const group = slots[slot] as number;
    if (group === 0 || codes[group - 1] === code) return slot;
  }
}
