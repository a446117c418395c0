import { isNullWord } from '../rows/keys.ts';
import { withRoom } from '../with-room.ts';

/** The keys of a chunk's rows: codes of strings, and the words of a second key if there is one. */
export interface CodedKeys {
  readonly codes: Int32Array;
  readonly seconds: Float64Array | undefined;
  readonly length: number;
}

/**
 * The table of a join whose first key is a string that no two rows have, as after a GROUP BY: the
 * code is the place of its row, and there are no chains.
 */
export class UniqueTable {
  readonly chunks: CodedKeys[] = [];
  /** The greatest code + 1. */
  places = 0;
  /** The pairs that were found last. */
  probe = new Int32Array(0);
  build = new Int32Array(0);
  /** A bit for each code. */
  private seen = new Int32Array(0);
  /** By code: the row, and a byte of its second key. */
  private rows = new Int32Array(0);
  private tags = new Uint8Array(0);
  /** The second keys by row, unless the tags say it all. */
  private seconds: Float64Array | undefined = undefined;
  private small = true;
  private read = new Float64Array(0);

  /** Keeps the keys, which must not change. False: one is NULL or came twice; the table is void. */
  add(keys: CodedKeys): boolean {
    const { codes, seconds, length } = keys;
    for (let row = 0; row < length; row++) {
      const code = codes[row] as number;
      if (code >= this.places) this.places = code + 1;
      if (code >> 5 >= this.seen.length) this.seen = withRoom(this.seen, (code >> 5) + 1);
      const bit = 1 << (code & 31);
      if (code < 0 || ((this.seen[code >> 5] as number) & bit) !== 0) return false;
      (this.seen[code >> 5] as number) |= bit;
      const second = seconds === undefined ? 0 : (seconds[row] as number);
      if (tagOf(second) - 1 === second) continue;
      if (isNullWord(second)) return false;
      this.small = false;
    }
    this.chunks.push(keys);
    return true;
  }

  /** All rows, so many, are in. */
  layOut(length: number): void {
    this.rows = new Int32Array(this.places);
    this.tags = new Uint8Array(this.places);
    if (!this.small) this.seconds = new Float64Array(length);
    let first = 0;
    for (const keys of this.chunks) {
      this.enter(keys, first);
      first += keys.length;
    }
  }

  /**
   * Finds the pairs of a chunk's rows; how many. Rows in no order are all over a large table: the
   * tags, which stay in the cache, rule most of them out, and in loops that do nothing but read the
   * processor waits for many reads at once.
   */
  find({ codes, seconds, length }: CodedKeys): number {
    this.probe = withRoom(this.probe, length);
    this.build = withRoom(this.build, length);
    const { probe, build, tags, rows } = this;
    for (let row = 0; row < length; row++) build[row] = tags[codes[row] as number] ?? 0;
    let count = 0;
    for (let row = 0; row < length; row++) {
      const tag = seconds === undefined ? 1 : tagOf(seconds[row] as number);
      probe[count] = row;
      // One more if both are equal: a branch would be mispredicted all the time.
      count += (((build[row] as number) ^ tag) - 1) >>> 31;
    }
    for (let i = 0; i < count; i++) build[i] = rows[codes[probe[i] as number] as number] as number;
    return seconds === undefined ? count : this.confirm(seconds, count);
  }

  private enter({ codes, seconds, length }: CodedKeys, first: number): void {
    const { rows, tags } = this;
    for (let row = 0; row < length; row++) {
      rows[codes[row] as number] = first + row;
      tags[codes[row] as number] = seconds === undefined ? 1 : tagOf(seconds[row] as number);
    }
    if (seconds !== undefined) this.seconds?.set(seconds.subarray(0, length), first);
  }

  private confirm(other: Float64Array, likely: number): number {
    this.read = withRoom(this.read, likely);
    const { probe, build, read, seconds: own } = this;
    for (let i = 0; i < likely; i++) {
      if (own !== undefined) read[i] = own[build[i] as number] as number;
      else read[i] = tagOf(other[probe[i] as number] as number) - 1;
    }
    let count = 0;
    for (let i = 0; i < likely; i++) {
      if (read[i] !== other[probe[i] as number]) continue;
      probe[count] = probe[i] as number;
      build[count++] = build[i] as number;
    }
    return count;
  }
}

/** The low bits + 1: never 0, which stands for no row. */
function tagOf(word: number): number {
  return (word & 127) + 1;
}
