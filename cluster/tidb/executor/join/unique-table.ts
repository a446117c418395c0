import { cached } from '../../../shared/cached.ts';
import { CodeSet } from '../rows/code-set.ts';
import { isNullWord } from '../rows/keys.ts';
import { ensureCapacity } from '../with-room.ts';

const TAG_WIDTH = 7;
const TAG_BITS = 2 ** TAG_WIDTH - 1;
const NO_ROW = -1;
const ZEROS = new Float64Array(4096);

/** The keys of a chunk's rows: codes of strings, and the words of a second key if there is one. */
export interface CodedKeys {
  readonly codes: Int32Array;
  readonly seconds: Float64Array | undefined;
  readonly length: number;
}

/** The `rows` of a lent page that were not below `tags`, two words each: see `candidates`. */
interface Sifted {
  readonly codes: Int32Array;
  readonly length: number;
  readonly tags: Int8Array;
  readonly rows: Int32Array;
}

/** By the array of the second keys, then by the page's place in it. */
const SIFTED = new WeakMap<ArrayBufferLike, Map<number, Sifted>>();

/** Rows that a tag can match: the code, then the row's number above its second key. */
function candidates(codes: Int32Array, seconds: Float64Array, length: number): Int32Array {
  const rows = new Int32Array(2 * length);
  let end = 0;
  for (let row = 0; row < length; row++) {
    const second = seconds[row] as number;
    if ((second & TAG_BITS) !== second) continue;
    rows[end++] = codes[row] as number;
    rows[end++] = (row << TAG_WIDTH) | second;
  }
  return rows.subarray(0, end);
}

function sameView(a: Int32Array, b: Int32Array): boolean {
  return a.buffer === b.buffer && a.byteOffset === b.byteOffset;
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
  private readonly seen = new CodeSet();
  /** By code: the row, and the low bits of its second key, which is 0 where there is none. */
  private rows = new Int32Array(0);
  private tags = new Int8Array(0);
  /** The second keys by row, unless the tags say it all. */
  private seconds: Float64Array | undefined = undefined;
  private small = true;
  /** Of the tags of earlier tables: whether none of them is above this table's. */
  private readonly grownFrom = new Map<Int8Array, boolean>();

  /** Keeps the keys, which must not change. False: one is NULL or came twice; the table is void. */
  add(keys: CodedKeys): boolean {
    const { codes, length, seconds = ensureCapacity(ZEROS, length) } = keys;
    for (let row = 0; row < length; row++) {
      const code = codes[row] as number;
      if (code >= this.places) this.places = code + 1;
      if (code < 0) return false;
      const second = seconds[row] as number;
      if ((second & TAG_BITS) === second) continue;
      if (isNullWord(second)) return false;
      this.small = false;
    }
    if (this.seen.add(codes, length, this.places) < length) return false;
    this.chunks.push(keys);
    return true;
  }

  /** All rows, so many, are in. */
  layOut(length: number): void {
    this.rows = new Int32Array(this.places);
    this.tags = new Int8Array(this.places).fill(NO_ROW);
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
   *
   * @param lent a store gives these very rows to statement after statement
   */
  find(keys: CodedKeys, lent: boolean): number {
    const { codes, length, seconds: others = ensureCapacity(ZEROS, length) } = keys;
    this.probe = ensureCapacity(this.probe, length);
    this.build = ensureCapacity(this.build, length);
    const { probe, build, rows, seconds } = this;
    if (lent && this.small) return this.sift(codes, others, length);
    const likely = this.tagged(codes, others, length);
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

  /** Puts the rows whose second key has their code's tag into `probe`; how many. */
  private tagged(codes: Int32Array, seconds: Float64Array, length: number): number {
    const { tags, probe } = this;
    let likely = 0;
    for (let row = 0; row < length; row++) {
      const tag = (seconds[row] as number) & TAG_BITS;
      if (tags[codes[row] as number] === tag) probe[likely++] = row;
    }
    return likely;
  }

  /**
   * Finds the pairs where the tags say it all. A row that is below its tag matches in no table
   * whose tags have only grown, as those of a MAX do when rows are added: it is passed over.
   */
  private sift(codes: Int32Array, seconds: Float64Array, length: number): number {
    const { tags, probe, build } = this;
    const pages = cached(SIFTED, seconds.buffer, () => new Map<number, Sifted>());
    const last = pages.get(seconds.byteOffset);
    const holds = last?.length === length && sameView(last.codes, codes) && this.grew(last.tags);
    const rows = holds ? last.rows : candidates(codes, seconds, length);
    let [count, end] = [0, 0];
    for (let i = 0; i < rows.length; i += 2) {
      const code = rows[i] as number;
      const word = rows[i + 1] as number;
      const above = (word & TAG_BITS) - (tags[code] ?? NO_ROW);
      if (above < 0) continue;
      rows[end++] = code;
      rows[end++] = word;
      if (above > 0) continue;
      probe[count] = word >> TAG_WIDTH;
      build[count++] = code;
    }
    const left = holds ? rows.subarray(0, end) : rows.slice(0, end);
    pages.set(seconds.byteOffset, { codes, length, tags, rows: left });
    for (let i = 0; i < count; i++) build[i] = this.rows[build[i] as number] as number;
    return count;
  }

  private grew(earlier: Int8Array): boolean {
    return cached(this.grownFrom, earlier, () => {
      const { tags } = this;
      let code = 0;
      while (code < earlier.length && (earlier[code] as number) <= (tags[code] ?? NO_ROW)) code++;
      return code === earlier.length;
    });
  }

  private enter(
    { codes, length, seconds = ensureCapacity(ZEROS, length) }: CodedKeys,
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
