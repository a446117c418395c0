import { ensureCapacity } from '../../ensure-capacity.ts';

/** A bitset of dictionary codes (-1 for NULL), so that a million fit in the CPU cache. */
export class CodeSet {
  /** The rows of the last `add` that had a new code. */
  fresh = new Int32Array(0);
  private words = new Int32Array(0);

  /** Adds the codes of some rows, all below `end`; returns how many were new. */
  add(codes: Int32Array, length: number, end: number): number {
    this.words = ensureCapacity(this.words, (end >> 5) + 1);
    this.fresh = ensureCapacity(this.fresh, length);
    const { words, fresh } = this;
    let count = 0;
    for (let row = 0; row < length; row++) {
      const bit = (codes[row] as number) + 1;
      const word = words[bit >> 5] as number;
      if ((word & (1 << bit)) !== 0) continue;
      words[bit >> 5] = word | (1 << bit);
      fresh[count++] = row;
    }
    return count;
  }
}
