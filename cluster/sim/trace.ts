/**
 * The trace: a rolling 64-bit hash over every event (time, sequence, kind, node, payload digest),
 * with a checkpoint every 4,096 events. Two runs are the same run iff their hashes agree; if not,
 * the first differing checkpoint bounds where they diverged.
 */

/** Events between two checkpoints. */
export const CHECKPOINT_EVENTS = 4096;

/** The hash after `events` events, at virtual time `timeUs`. */
export interface Checkpoint {
  readonly events: number;
  readonly timeUs: number;
  readonly hash: string;
}

/** The rolling hash of one run. */
export class Trace {
  events = 0;
  readonly checkpoints: Checkpoint[] = [];
  private high = 0x6a09e667;
  private low = 0xbb67ae85 | 0;

  /** Folds one event in, and returns whether that made a checkpoint. */
  add(timeUs: number, kind: number, node: number, digest: number): boolean {
    const timeLow = timeUs | 0;
    const timeHigh = (timeUs / 4294967296) | 0;
    let h = this.high ^ timeLow;
    h = Math.imul(h ^ (h >>> 15), 0x2c1b3c6d) ^ digest;
    h = Math.imul(h ^ (h >>> 13), 0x297a2d39) + timeHigh;
    let l = this.low + (((kind << 16) ^ node) | 0);
    l = Math.imul(l ^ (l >>> 16), 0x7feb352d) ^ h;
    l = Math.imul(l ^ (l >>> 15), 0x846ca68b);
    this.high = (h ^ l) | 0;
    this.low = (l + 0x9e3779b9) | 0;
    if (++this.events % CHECKPOINT_EVENTS !== 0) return false;
    this.checkpoints.push({ events: this.events, timeUs, hash: this.hash() });
    return true;
  }

  /** 16 hexadecimal digits. */
  hash(): string {
    return hex(this.high) + hex(this.low);
  }
}

function hex(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0');
}
