import { cached } from '../../../shared/cached.ts';
import type { Derived, SharedArray } from '../../../shared/columns/shared-array.ts';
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

/** The rows of one page of a flat copy that may still match, as of the table with these `tags`. */
interface Candidates {
  readonly codes: Int32Array;
  readonly length: number;
  readonly tags: Int8Array;
  /** Two words for each row: see `allCandidates`. */
  readonly rows: Int32Array;
}

/** Cached with the array of the second keys, by the byte offset of the page. */
const CANDIDATES: Derived<Map<number, Candidates>> = { create: () => new Map() };

/** Rows whose second key fits in a tag, as two words: the code, and `row << TAG_WIDTH | key`. */
function allCandidates(codes: Int32Array, seconds: Float64Array, length: number): Int32Array {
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
  /** The second keys by row, unless they all fit in their tags. */
  private seconds: Float64Array | undefined = undefined;
  private tagsAreKeys = true;
  /** Cached results of `noTagDecreased`, by the tags of an earlier table. */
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
      this.tagsAreKeys = false;
    }
    if (this.seen.add(codes, length, this.places) < length) return false;
    this.chunks.push(keys);
    return true;
  }

  /** All rows, so many, are in. */
  layOut(length: number): void {
    this.rows = new Int32Array(this.places);
    this.tags = new Int8Array(this.places).fill(NO_ROW);
    if (!this.tagsAreKeys) this.seconds = new Float64Array(length);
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
   * @param shared the array of the second keys, if both keys are views of a store's flat copy
   */
  find(keys: CodedKeys, shared: SharedArray | undefined): number {
    const { codes, length, seconds: others = ensureCapacity(ZEROS, length) } = keys;
    this.probe = ensureCapacity(this.probe, length);
    this.build = ensureCapacity(this.build, length);
    const { probe, build, rows, seconds } = this;
    // Keys that had to be converted are in a scratch array, and may differ between statements.
    if (shared !== undefined && shared.buffer === others.buffer && this.tagsAreKeys) {
      return this.findAmongCandidates(codes, others, length, shared);
    }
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
   * Finds the pairs for a page of a flat copy, when the tags are the whole second keys. The tags of
   * a MAX only grow while rows are added, so a row that is below its tag now cannot match in a later
   * table either. It is dropped from the page's cached candidates.
   */
  private findAmongCandidates(
    codes: Int32Array,
    seconds: Float64Array,
    length: number,
    shared: SharedArray,
  ): number {
    const { tags, probe, build } = this;
    const pages = shared.get(CANDIDATES);
    const last = pages.get(seconds.byteOffset);
    const isCacheValid =
      last?.length === length && sameView(last.codes, codes) && this.noTagDecreased(last.tags);
    const rows = isCacheValid ? last.rows : allCandidates(codes, seconds, length);
    let pairs = 0;
    let keptWords = 0;
    for (let i = 0; i < rows.length; i += 2) {
      const code = rows[i] as number;
      const rowAndKey = rows[i + 1] as number;
      const second = rowAndKey & TAG_BITS;
      const tag = tags[code] ?? NO_ROW;
      if (second < tag) continue;
      rows[keptWords++] = code;
      rows[keptWords++] = rowAndKey;
      if (second > tag) continue;
      probe[pairs] = rowAndKey >> TAG_WIDTH;
      build[pairs++] = code;
    }
    // The first pass drops most rows, so their memory is released by copying the rest.
    const kept = isCacheValid ? rows.subarray(0, keptWords) : rows.slice(0, keptWords);
    pages.set(seconds.byteOffset, { codes, length, tags, rows: kept });
    // A separate loop lets the processor overlap these cache misses.
    for (let i = 0; i < pairs; i++) build[i] = this.rows[build[i] as number] as number;
    return pairs;
  }

  private noTagDecreased(earlier: Int8Array): boolean {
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
