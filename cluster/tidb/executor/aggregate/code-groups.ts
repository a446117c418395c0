import { cached } from '../../../shared/cached.ts';
import type { Dictionary } from '../../../shared/columns/dictionary.ts';
import { ensureCapacity } from '../with-room.ts';

/** Each code gets a slot of its own once that makes no more slots than this for a row. */
const SPREAD = 64;
const NONE = new Int32Array(0);

/** Slots that were given back, all 0: fresh memory costs more than all that is done with it. */
const SPARE = new WeakMap<Dictionary, Int32Array[]>();
const MOST_SPARE = 8;

/**
 * Numbers codes of strings, and -1 for NULL, from 0 in order of first appearance. A few of a large
 * dictionary, as in a partition of a spill, are hashed into a table that stays in the cache.
 */
export class CodeGroups {
  count = 0;
  /** Group + 1; by code + 1, or by its hash. */
  private slots: Int32Array = NONE;
  /** The code of each group, while they are hashed. */
  private hashed: Int32Array | undefined = NONE;
  /** Where slots by code came from. */
  private spare: Int32Array[] | undefined = undefined;

  /** Makes room for so many more rows. */
  reserve(rows: number, dictionary: Dictionary): void {
    const strings = dictionary.strings.length;
    const { hashed, count } = this;
    const most = count + rows;
    if (hashed === undefined) this.slots = ensureCapacity(this.slots, strings + 1);
    else if (most > hashed.length) {
      const room = 2 ** (32 - Math.clz32(most));
      const direct = strings < SPREAD * most;
      this.hashed = direct ? undefined : ensureCapacity(hashed, room);
      if (direct) this.spare = cached(SPARE, dictionary, () => []);
      this.slots = ensureCapacity(this.spare?.pop() ?? NONE, direct ? strings + 1 : 4 * room);
      for (let at = 0; at < count; at++) this.slots[this.slotOf(hashed[at] as number)] = at + 1;
    }
  }

  /** Writes the group of each row into `groups`, and the rows that open one into `fresh`. */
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

  /** No more rows will come, and nothing more is asked. */
  close(): void {
    const { spare, slots } = this;
    if (spare !== undefined && spare.length < MOST_SPARE) spare.push(slots.fill(0));
    this.spare = undefined;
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

/** Slot of a code, or a free one for it. */
function hashedSlot(slots: Int32Array, codes: Int32Array, code: number): number {
  const mask = slots.length - 1;
  for (let slot = Math.imul(code, 0x9e3779b1) >>> Math.clz32(mask); ; slot = (slot + 1) & mask) {
    const group = slots[slot] as number;
    if (group === 0 || codes[group - 1] === code) return slot;
  }
}
