/** Key words: each key value as one double, so that grouping and joining compare only numbers. */

import { cached } from '../../../../base/cached.ts';
import { trimEnd } from '../../../shared/collations/sort-key.ts';
import type { Column, NumberColumn, StringColumn } from '../../../shared/columns/column.ts';
import type { Dictionary } from '../../../shared/columns/dictionary.ts';
import { ensureCapacity } from '../../ensure-capacity.ts';

const TWO_32 = 2 ** 32;

/** Whether a dictionary has a string with a trailing space; updated as the dictionary grows. */
const paddingChecks = new WeakMap<Dictionary, { checked: number; found: boolean }>();

export function hasPadding(dictionary: Dictionary): boolean {
  const check = cached(paddingChecks, dictionary, () => ({ checked: 0, found: false }));
  const { strings } = dictionary;
  for (; check.checked < strings.length && !check.found; check.checked++) {
    check.found = (strings[check.checked] as string).endsWith(' ');
  }
  return check.found;
}

/** The word for NULL, which is neither a safe integer nor a code. */
export const NULL_WORD = -(2 ** 60);
/** First word for strings that are not in the first dictionary. */
const FOREIGN_BASE = 2 ** 33;
/** First word for integers above 2^53. These words are eight apart and are not safe integers. */
const WIDE_BASE = 2 ** 55;

/**
 * Maps each value of a key column to a double, its *word*. Equal values have equal words, so
 * grouping and joining compare only doubles. Strings that are equal under PAD SPACE share a word.
 */
export class KeyWords {
  private home: Dictionary | undefined = undefined;
  private readonly foreign = new Map<string, number>();
  /** Integers above 2^53, keyed by their two halves. */
  private wide: WordTable | undefined = undefined;

  /** The words of a column. The array may be longer than `length`, and may be the column's own. */
  of(column: Column, length: number): Float64Array {
    if (column.allNull) return new Float64Array(length).fill(NULL_WORD);
    if (column.kind === 'string') return this.ofStrings(column, length);
    return column.bigs ? this.ofWide(column, length) : this.ofFloats(column.floats, length);
  }

  /** Like `of`, for joins: NULL may stay NaN, since neither equals anything. */
  ofUnequalNulls(column: Column, length: number): Float64Array {
    const plain = !column.allNull && column.kind !== 'string' && column.bigs === undefined;
    return plain ? column.floats : this.of(column, length);
  }

  /** The column's codes, if they can serve directly as words (with -1 for NULL). */
  codesOf(column: Column | undefined): Int32Array | undefined {
    if (column?.kind !== 'string' || column.allNull) return undefined;
    this.home ??= column.dictionary;
    const isHome = this.home === column.dictionary && this.foreign.size === 0;
    return isHome && !hasPadding(this.home) ? column.codes : undefined;
  }

  /** Without NULLs, doubles are their own words; +0 and -0 already compare equal. */
  private ofFloats(floats: Float64Array, length: number): Float64Array {
    let plain = 0;
    while (plain < length && !Number.isNaN(floats[plain])) plain++;
    if (plain === length) return floats;
    const words = floats.slice(0, length);
    for (let row = plain; row < length; row++) {
      if (Number.isNaN(words[row])) words[row] = NULL_WORD;
    }
    return words;
  }

  private ofStrings(column: StringColumn, length: number): Float64Array {
    const words = new Float64Array(length);
    const codes = this.codesOf(column);
    if (codes !== undefined) {
      for (let row = 0; row < length; row++) {
        const code = codes[row] as number;
        words[row] = code < 0 ? NULL_WORD : code;
      }
      return words;
    }
    for (let row = 0; row < length; row++) {
      const text = column.get(row);
      words[row] = text === null ? NULL_WORD : this.stringWord(trimEnd(text));
    }
    return words;
  }

  private stringWord(text: string): number {
    const known = this.foreign.get(text);
    if (known !== undefined) return known;
    const code = this.home?.find(text) ?? -1;
    if (code >= 0) return code;
    const word = FOREIGN_BASE + this.foreign.size;
    this.foreign.set(text, word);
    return word;
  }

  private ofWide(column: NumberColumn, length: number): Float64Array {
    const { words: halves } = column;
    const nulls = column.nulls as Uint8Array;
    const words = new Float64Array(length);
    const [lows, highs] = [new Float64Array(1), new Float64Array(1)];
    const pair = [lows, highs];
    this.wide ??= new WordTable(pair.length);
    for (let row = 0; row < length; row++) {
      const low = halves[2 * row] as number;
      const high = halves[2 * row + 1] as number;
      lows[0] = low;
      highs[0] = high;
      const value = high * TWO_32 + (low >>> 0);
      if (nulls[row] === 1) words[row] = NULL_WORD;
      else if (Number.isSafeInteger(value)) words[row] = value;
      else words[row] = WIDE_BASE + 8 * this.wide.numberOf(pair, 0);
    }
    return words;
  }
}

/** Numbers distinct tuples of doubles from 0 in order of first appearance, by open addressing. */
export class WordTable {
  count = 0;
  private keys: Float64Array[];
  private slots = new Int32Array(8).fill(-1);
  private hashes = new Int32Array(8);

  constructor(width: number) {
    this.keys = Array.from({ length: width }, () => new Float64Array(8));
  }

  /** The number of a row's tuple, assigned when it is first seen. */
  numberOf(words: readonly Float64Array[], row: number): number {
    const hash = hashOf(words, row);
    const slot = this.slotOf(words, row, hash);
    const known = this.slots[slot] as number;
    return known < 0 ? this.open(words, row, hash, slot) : known;
  }

  has(words: readonly Float64Array[], row: number): boolean {
    return this.slots[this.slotOf(words, row, hashOf(words, row))] !== -1;
  }

  /** The slot that holds a key, or the free slot where it belongs. */
  private slotOf(words: readonly Float64Array[], row: number, hash: number): number {
    const mask = this.slots.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const at = this.slots[slot] as number;
      if (at < 0 || (this.hashes[at] === hash && sameWords(this.keys, at, words, row))) return slot;
    }
  }

  private open(words: readonly Float64Array[], row: number, hash: number, slot: number): number {
    const at = this.count++;
    this.slots[slot] = at;
    if (at === this.hashes.length) this.growKeys();
    this.hashes[at] = hash;
    for (let i = 0; i < words.length; i++) {
      (this.keys[i] as Float64Array)[at] = (words[i] as Float64Array)[row] as number;
    }
    if (this.count * 2 > this.slots.length) this.rehash();
    return at;
  }

  private growKeys(): void {
    this.hashes = ensureCapacity(this.hashes, this.count);
    this.keys = this.keys.map((words) => ensureCapacity(words, this.count));
  }

  private rehash(): void {
    const slots = new Int32Array(this.slots.length * 4).fill(-1);
    const mask = slots.length - 1;
    for (let at = 0; at < this.count; at++) {
      let slot = (this.hashes[at] as number) & mask;
      while ((slots[slot] as number) >= 0) slot = (slot + 1) & mask;
      slots[slot] = at;
    }
    this.slots = slots;
  }
}

export function sameWords(
  own: readonly Float64Array[],
  at: number,
  words: readonly Float64Array[],
  row: number,
): boolean {
  for (let i = 0; i < words.length; i++) {
    if ((own[i] as Float64Array)[at] !== (words[i] as Float64Array)[row]) return false;
  }
  return true;
}

export function mixWord(hash: number, word: number): number {
  const high = Math.imul((word / TWO_32) | 0, 0x85ebca6b);
  const product = Math.imul(hash ^ word ^ high, 0x9e3779b1);
  return product ^ (product >>> 15);
}

function hashOf(words: readonly Float64Array[], row: number): number {
  let hash = 0;
  for (let i = 0; i < words.length; i++) {
    hash = mixWord(hash, (words[i] as Float64Array)[row] as number);
  }
  return hash;
}

export function isNullWord(word: number): boolean {
  return word === NULL_WORD || Number.isNaN(word);
}
