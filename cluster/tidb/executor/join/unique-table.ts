import { cached } from '../../../../base/cached.ts';
import type { Derived, SharedArray } from '../../../shared/columns/shared-array.ts';
import { ensureCapacity } from '../../ensure-capacity.ts';
import { CodeSet } from '../rows/code-set.ts';
import { isNullWord } from '../rows/keys.ts';

const TAG_WIDTH = 7;
const TAG_BITS = 2 ** TAG_WIDTH - 1;
const NO_ROW = -1;
const ZEROS = new Float64Array(4096);

/** The keys of a chunk's rows: dictionary codes, and the words of a second key if there is one. */
export interface CodedKeys {
  readonly codes: Int32Array;
  readonly secondKeys: Float64Array | undefined;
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

/** Cached on the array of the second keys, by the byte offset of the page. */
const CANDIDATES: Derived<Map<number, Candidates>> = { create: () => new Map() };

/** Rows whose second key fits in a tag, as two words: the code, and `row << TAG_WIDTH | key`. */
function allCandidates(codes: Int32Array, secondKeys: Float64Array, length: number): Int32Array {
  const rows = new Int32Array(2 * length);
  let end = 0;
  for (let row = 0; row < length; row++) {
    const secondKey = secondKeys[row] as number;
    if ((secondKey & TAG_BITS) !== secondKey) continue;
    rows[end++] = codes[row] as number;
    rows[end++] = (row << TAG_WIDTH) | secondKey;
  }
  return rows.subarray(0, end);
}

function sameView(a: Int32Array, b: Int32Array): boolean {
  return a.buffer === b.buffer && a.byteOffset === b.byteOffset;
}

/**
 * A join table for a unique string as first key, as after a GROUP BY. It is indexed directly by
 * dictionary code and needs no chains. Each code also has a *tag*, the low bits of its second key,
 * in an array small enough to stay in the CPU cache.
 */
export class UniqueTable {
  readonly chunks: CodedKeys[] = [];
  /** The greatest code + 1. */
  codeLimit = 0;
  /** Probe rows of the last `find`'s matches; `build` has their build rows. */
  probe = new Int32Array(0);
  build = new Int32Array(0);
  /** Detects duplicate codes. */
  private readonly seen = new CodeSet();
  /** Build row by code. */
  private rows = new Int32Array(0);
  /** Tag by code: 0 without a second key, `NO_ROW` for a code that is not in the table. */
  private tags = new Int8Array(0);
  /** Second keys by build row; undefined if they all fit in their tags. */
  private secondKeys: Float64Array | undefined = undefined;
  /** Every second key fits in its tag, so equal tags mean equal keys. */
  private tagsAreKeys = true;
  /** Cached results of `noTagDecreased`, by the tags of an earlier table. */
  private readonly monotonicSince = new Map<Int8Array, boolean>();

  /**
   * Adds keys, which must not change. Returns false, invalidating the table, on NULL or a
   * duplicate.
   */
  add(keys: CodedKeys): boolean {
    const { codes, length, secondKeys = ensureCapacity(ZEROS, length) } = keys;
    for (let row = 0; row < length; row++) {
      const code = codes[row] as number;
      if (code >= this.codeLimit) this.codeLimit = code + 1;
      if (code < 0) return false;
      const secondKey = secondKeys[row] as number;
      if ((secondKey & TAG_BITS) === secondKey) continue;
      if (isNullWord(secondKey)) return false;
      this.tagsAreKeys = false;
    }
    if (this.seen.add(codes, length, this.codeLimit) < length) return false;
    this.chunks.push(keys);
    return true;
  }

  /** Builds the index once all `length` rows have been added. */
  finishBuild(length: number): void {
    this.rows = new Int32Array(this.codeLimit);
    this.tags = new Int8Array(this.codeLimit).fill(NO_ROW);
    if (!this.tagsAreKeys) this.secondKeys = new Float64Array(length);
    let first = 0;
    for (const keys of this.chunks) {
      this.insert(keys, first);
      first += keys.length;
    }
  }

  /**
   * Finds the matches of a chunk's rows and returns their count. Unordered rows access a large
   * table at random, so the cached tags filter most of them first. The remaining reads are in a
   * loop of their own, where the CPU can overlap the cache misses.
   *
   * @param shared the array of the second keys, if both keys are views of a store's flat copy
   */
  find(keys: CodedKeys, shared: SharedArray | undefined): number {
    const { codes, length, secondKeys: probeKeys = ensureCapacity(ZEROS, length) } = keys;
    this.probe = ensureCapacity(this.probe, length);
    this.build = ensureCapacity(this.build, length);
    const { probe, build, rows, secondKeys } = this;
    // Keys that had to be converted are in a scratch array, and may differ between statements.
    if (shared !== undefined && shared.buffer === probeKeys.buffer && this.tagsAreKeys) {
      return this.findAmongCandidates(codes, probeKeys, length, shared);
    }
    const likely = this.filterByTag(codes, probeKeys, length);
    for (let i = 0; i < likely; i++) build[i] = rows[codes[probe[i] as number] as number] as number;
    let count = 0;
    for (let i = 0; i < likely; i++) {
      const word = probeKeys[probe[i] as number] as number;
      if (word !== (secondKeys === undefined ? word & TAG_BITS : secondKeys[build[i] as number]))
        continue;
      probe[count] = probe[i] as number;
      build[count++] = build[i] as number;
    }
    return count;
  }

  /** Writes the rows whose second key matches their code's tag into `probe`; returns the count. */
  private filterByTag(codes: Int32Array, secondKeys: Float64Array, length: number): number {
    const { tags, probe } = this;
    let likely = 0;
    for (let row = 0; row < length; row++) {
      const tag = (secondKeys[row] as number) & TAG_BITS;
      if (tags[codes[row] as number] === tag) probe[likely++] = row;
    }
    return likely;
  }

  /**
   * Finds the pairs for a page of a flat copy, when the tags are the whole second keys. The tags of
   * a MAX only grow while rows are added, so a row now below its tag cannot match in a later
   * table either. It is dropped from the page's cached candidates.
   */
  private findAmongCandidates(
    codes: Int32Array,
    secondKeys: Float64Array,
    length: number,
    shared: SharedArray,
  ): number {
    const { tags, probe, build } = this;
    const pages = shared.get(CANDIDATES);
    const last = pages.get(secondKeys.byteOffset);
    const isCacheValid =
      last?.length === length && sameView(last.codes, codes) && this.noTagDecreased(last.tags);
    const rows = isCacheValid ? last.rows : allCandidates(codes, secondKeys, length);
    let pairs = 0;
    let keptWords = 0;
    for (let i = 0; i < rows.length; i += 2) {
      const code = rows[i] as number;
      const rowAndKey = rows[i + 1] as number;
      const secondKey = rowAndKey & TAG_BITS;
      const tag = tags[code] ?? NO_ROW;
      if (secondKey < tag) continue;
      rows[keptWords++] = code;
      rows[keptWords++] = rowAndKey;
      if (secondKey > tag) continue;
      probe[pairs] = rowAndKey >> TAG_WIDTH;
      build[pairs++] = code;
    }
    // The first pass drops most rows, so their memory is released by copying the rest.
    const kept = isCacheValid ? rows.subarray(0, keptWords) : rows.slice(0, keptWords);
    pages.set(secondKeys.byteOffset, { codes, length, tags, rows: kept });
    // A separate loop lets the processor overlap these cache misses.
    for (let i = 0; i < pairs; i++) build[i] = this.rows[build[i] as number] as number;
    return pairs;
  }

  private noTagDecreased(earlier: Int8Array): boolean {
    return cached(this.monotonicSince, earlier, () => {
      const { tags } = this;
      let code = 0;
      while (code < earlier.length && (earlier[code] as number) <= (tags[code] ?? NO_ROW)) code++;
      return code === earlier.length;
    });
  }

  private insert(
    { codes, length, secondKeys = ensureCapacity(ZEROS, length) }: CodedKeys,
    first: number,
  ): void {
    const { rows, tags } = this;
    for (let row = 0; row < length; row++) {
      rows[codes[row] as number] = first + row;
      tags[codes[row] as number] = (secondKeys[row] as number) & TAG_BITS;
    }
    this.secondKeys?.set(secondKeys.subarray(0, length), first);
  }
}
