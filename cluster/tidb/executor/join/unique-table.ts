import { isNullWord } from '../rows/keys.ts';
import { withRoom } from '../with-room.ts';

const TAG_BITS = 127;
const NO_ROW = 255;
const ZEROS = new Float64Array(4096);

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
  /** By code: the row, and the low bits of its second key, which is 0 where there is none. */
  private rows = new Int32Array(0);
  private tags = new Uint8Array(0);
  /** The second keys by row, unless the tags say it all. */
  private seconds: Float64Array | undefined = undefined;
  private small = true;

  /** Keeps the keys, which must not change. False: one is NULL or came twice; the table is void. */
  add(keys: CodedKeys): boolean {
    const { codes, length, seconds = withRoom(ZEROS, length) } = keys;
    for (let row = 0; row < length; row++) {
      const code = codes[row] as number;
      if (code >= this.places) this.places = code + 1;
      if (code >> 5 >= this.seen.length) this.seen = withRoom(this.seen, (code >> 5) + 1);
      const bit = 1 << (code & 31);
      if (code < 0 || ((this.seen[code >> 5] as number) & bit) !== 0) return false;
      (this.seen[code >> 5] as number) |= bit;
      const second = seconds[row] as number;
      if ((second & TAG_BITS) === second) continue;
      if (isNullWord(second)) return false;
      this.small = false;
    }
    this.chunks.push(keys);
    return true;
  }

  /** All rows, so many, are in. */
  layOut(length: number): void {
    this.rows = new Int32Array(this.places);
    this.tags = new Uint8Array(this.places).fill(NO_ROW);
    if (!this.small) this.seconds = new Float64Array(length);
    let first = 0;
    for (const keys of this.chunks) {
      this.enter(keys, first);
      first += keys.length;
    }
  }

  /**
   * Finds the pairs of a chunk's rows; how many. Rows in no order are all over a large table: the
   * tags, which stay in the cache, rule most of them out, and in a loop that does nothing but read
   * the processor waits for many reads at once.
   */
  find({ codes, length, seconds: others = withRoom(ZEROS, length) }: CodedKeys): number {
    this.probe = withRoom(this.probe, length);
    this.build = withRoom(this.build, length);
    const { probe, build, rows, tags, seconds } = this;
    let likely = 0;
    for (let row = 0; row < length; row++) {
      const tag = (others[row] as number) & TAG_BITS;
      if (tags[codes[row] as number] === tag) probe[likely++] = row;
    }
    for (let i = 0; i < likely; i++) build[i] = rows[codes[probe[i] as number] as number] as number;
    let count = 0;
    for (let i = 0; i < likely; i++) {
      const word = others[probe[i] as number] as number;
      if (word !== (seconds === undefined ? word & TAG_BITS : seconds[build[i] as number]))
        continue;
      probe[count] = probe[i] as number;
      build[count++] = build[i] as number;
    }
    return count;
  }

  private enter(
    { codes, length, seconds = withRoom(ZEROS, length) }: CodedKeys,
    first: number,
  ): void {
    const { rows, tags } = this;
    for (let row = 0; row < length; row++) {
      rows[codes[row] as number] = first + row;
      tags[codes[row] as number] = (seconds[row] as number) & TAG_BITS;
    }
    this.seconds?.set(seconds.subarray(0, length), first);
  }
}
