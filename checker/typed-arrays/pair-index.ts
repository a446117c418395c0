import { resized } from './growing.ts';

/** Pairs whose low halves differ only in these bits get adjacent slots. */
const BLOCK_BITS = 4;

/**
 * A hash table from pairs of 32-bit integers, such as the halves of a posting group, to small
 * numbers: 0, 1, 2, … in order of first appearance. Open addressing over typed arrays; no object
 * per pair.
 */
export class PairIndex {
  count = 0;
  highs: Int32Array;
  lows: Int32Array;
  /** Number plus one; 0 is an empty slot. */
  private slots: Int32Array;
  private mask: number;

  /** An index that grows when it holds more than `capacity` pairs. */
  constructor(capacity: number) {
    let size = 16;
    while (size < capacity * 2) size *= 2;
    this.slots = new Int32Array(size);
    this.mask = size - 1;
    this.highs = new Int32Array(size / 2);
    this.lows = new Int32Array(size / 2);
  }

  /** The number of a pair; assigns the next one to a new pair. */
  numberOf(high: number, low: number): number {
    const slot = this.slotOf(high, low);
    const found = this.slots[slot] as number;
    if (found !== 0) return found - 1;
    if (this.count === this.highs.length) {
      this.grow();
      return this.numberOf(high, low);
    }
    this.highs[this.count] = high;
    this.lows[this.count] = low;
    this.slots[slot] = this.count + 1;
    return this.count++;
  }

  /** The number of a pair, or -1 if it was never seen. */
  find(high: number, low: number): number {
    return (this.slots[this.slotOf(high, low)] as number) - 1;
  }

  private grow(): void {
    const { highs, lows } = this;
    this.highs = resized(highs, this.count * 2);
    this.lows = resized(lows, this.count * 2);
    this.slots = new Int32Array(this.slots.length * 2);
    this.mask = this.slots.length - 1;
    for (let number = 0; number < highs.length; number++) {
      this.slots[this.slotOf(highs[number] as number, lows[number] as number)] = number + 1;
    }
  }

  /**
   * The slot that holds the pair, or the empty one where it would go. Consecutive low halves, such
   * as the values of one key, get adjacent slots for cache locality.
   */
  private slotOf(high: number, low: number): number {
    let hash = Math.imul(high ^ Math.imul(low >> BLOCK_BITS, 0x9e3779b1), 0x85ebca6b);
    hash = Math.imul(hash ^ (hash >>> 15), 0xc2b2ae35);
    let slot = (((hash ^ (hash >>> 13)) << BLOCK_BITS) ^ (hash >>> 28) ^ low) & this.mask;
    for (;;) {
      const found = this.slots[slot] as number;
      if (found === 0) return slot;
      if (this.highs[found - 1] === high && this.lows[found - 1] === low) return slot;
      slot = (slot + 1) & this.mask;
    }
  }
}
