import { hashText } from '../../sim/rng.ts';
import { StringOrder } from './string-order.ts';

/** Strings by code, in order of first appearance. One per cluster: codes compare across nodes. */
export class Dictionary {
  /**
   * A hash table of (code + 1, hash) pairs, doubled when half full. A `Map` with millions of
   * entries reads every string in a bucket, and the garbage collector has to scan all of it.
   */
  private slots = new Int32Array(16);
  readonly strings: string[] = [];
  /** The order of the strings, as numbers. */
  readonly order = new StringOrder(this.strings);
  /** The last argument of `code`: a range often begins and ends with the same string. */
  private latest: string | undefined = undefined;
  private latestCode = -1;

  /** The code of `text`, assigned on first use. */
  code(text: string): number {
    if (text === this.latest) return this.latestCode;
    const hash = hashText(text) | 0;
    const at = this.slotOf(hash, text);
    let code = (this.slots[at] as number) - 1;
    if (code < 0) {
      code = this.strings.length;
      this.slots[at] = this.strings.push(text);
      this.slots[at + 1] = hash;
      if (4 * code >= this.slots.length) this.grow();
    }
    this.latest = text;
    this.latestCode = code;
    return code;
  }

  /** The code of `text`, or -1 if it was never stored, which equals no stored code. */
  find(text: string): number {
    return (this.slots[this.slotOf(hashText(text) | 0, text)] as number) - 1;
  }

  /** The slot of a string, or else the first free slot for its hash. */
  private slotOf(hash: number, text?: string): number {
    const { slots, strings } = this;
    const mask = slots.length - 2;
    for (let at = hash & mask; ; at = (at + 2) & mask) {
      const code = (slots[at] as number) - 1;
      if (code < 0 || (slots[at + 1] === hash && strings[code] === text)) return at;
    }
  }

  private grow(): void {
    const old = this.slots;
    this.slots = new Int32Array(2 * old.length);
    for (let from = 0; from < old.length; from += 2) {
      if (old[from] === 0) continue;
      const at = this.slotOf(old[from + 1] as number);
      this.slots[at] = old[from] as number;
      this.slots[at + 1] = old[from + 1] as number;
    }
  }
}
