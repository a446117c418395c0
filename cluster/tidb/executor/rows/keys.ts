/**
 * Columns as keys, for collations that ignore upper case or accents: each text is replaced by its
 * sort key, so that grouping, joining and sorting go on comparing codes and characters.
 */

import { cached } from '../../../shared/cached.ts';
import { folds, sortKey, trimEnd } from '../../../shared/collations/sort-key.ts';
import { type Column, type IntColumn, StringColumn } from '../../../shared/columns/column.ts';
import { Dictionary } from '../../../shared/columns/dictionary.ts';
import type { Chunk } from '../../chunk.ts';
import type { SqlType } from '../../schema/catalog-type.ts';
import type { Compiled, StatementContext } from '../context.ts';
import { withRoom } from '../with-room.ts';
import { computeColumn } from './columns.ts';

/** The sort keys of a dictionary's texts in one collation; each is worked out once. */
interface SortKeys {
  readonly keys: Dictionary;
  /** Code of its sort key + 1, by a text's code. */
  known: Int32Array;
}

const SORT_KEYS = new WeakMap<Dictionary, Map<string | undefined, SortKeys>>();

/** A column as a key; itself, where texts compare by their characters. */
export function keyColumn(column: Column, { collation }: SqlType): Column {
  if (column.kind !== 'string' || column.vacant || !folds(collation)) return column;
  const { dictionary, codes, length } = column;
  const all = cached(SORT_KEYS, dictionary, () => new Map<string | undefined, SortKeys>());
  const own = cached(all, collation, () => ({ keys: new Dictionary(), known: new Int32Array(0) }));
  own.known = withRoom(own.known, dictionary.strings.length);
  const { keys, known } = own;
  const keyed = new StringColumn(Math.max(1, length), keys);
  for (let row = 0; row < length; row++) {
    const code = codes[row] as number;
    if (code >= 0) known[code] ||= keys.code(sortKey(column.get(row) as string, collation)) + 1;
    keyed.codes[row] = code < 0 ? code : (known[code] as number) - 1;
  }
  keyed.length = length;
  return keyed;
}

export function keyColumns(columns: readonly Column[], types: readonly SqlType[]): Column[] {
  return columns.map((column, i) => keyColumn(column, types[i] as SqlType));
}

export function computeKey(ctx: StatementContext, compiled: Compiled, chunk: Chunk): Column {
  return keyColumn(computeColumn(ctx, compiled, chunk), compiled.type);
}

const TWO_32 = 2 ** 32;

/** Tells whether a dictionary holds a string that ends with a blank; grows with the dictionary. */
const paddingChecks = new WeakMap<Dictionary, { checked: number; found: boolean }>();

export function hasPadding(dictionary: Dictionary): boolean {
  const check = cached(paddingChecks, dictionary, () => ({ checked: 0, found: false }));
  const { strings } = dictionary;
  for (; check.checked < strings.length && !check.found; check.checked++) {
    check.found = (strings[check.checked] as string).endsWith(' ');
  }
  return check.found;
}

/** Word of NULL: no integer that a double holds exactly and no code. */
export const NULL_WORD = -(2 ** 60);
/** Words of strings that the first dictionary does not know. */
const FOREIGN_BASE = 2 ** 33;
/**
 * Words of integers beyond 2^53 begin here, eight apart: these doubles are no safe integers.
 */
const WIDE_BASE = 2 ** 55;

/**
 * Gives every value of a key column a double of its own, its *word*: equal values have equal words,
 * so that grouping and joining compare doubles only. Strings equal under PAD SPACE share a word.
 */
export class KeyWords {
  private home: Dictionary | undefined = undefined;
  private readonly foreign = new Map<string, number>();
  private readonly wide = new WideNumbers();

  /**
   * The words of a column's rows; the array may be longer, and is the column's own where it can be.
   */
  of(column: Column, length: number): Float64Array {
    if (column.vacant) return new Float64Array(length).fill(NULL_WORD);
    if (column.kind === 'string') return this.ofStrings(column, length);
    if (column.kind === 'real' || column.bigs === undefined) {
      return this.ofFloats(column.floats, length);
    }
    return this.ofWide(column, length);
  }

  /** As `of`, for where NULL equals nothing: NULLs may stay NaN, which equals nothing too. */
  ofUnequalNulls(column: Column, length: number): Float64Array {
    const plain = !column.vacant && column.kind !== 'string';
    if (plain && (column.kind === 'real' || column.bigs === undefined)) return column.floats;
    return this.of(column, length);
  }

  /** The codes of a column, if they are its words as they are, but for NULL, which is -1. */
  codesOf(column: Column | undefined): Int32Array | undefined {
    if (column?.kind !== 'string' || column.vacant) return undefined;
    this.home ??= column.dictionary;
    const isHome = this.home === column.dictionary && this.foreign.size === 0;
    return isHome && !hasPadding(this.home) ? column.codes : undefined;
  }

  /** Without NULLs doubles are their own words: the two zeros are equal anyway. */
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

  private ofWide(column: IntColumn, length: number): Float64Array {
    const { words: halves } = column;
    const nulls = column.nulls as Uint8Array;
    const words = new Float64Array(length);
    for (let row = 0; row < length; row++) {
      const low = halves[2 * row] as number;
      const high = halves[2 * row + 1] as number;
      const value = high * TWO_32 + (low >>> 0);
      if (nulls[row] === 1) words[row] = NULL_WORD;
      else if (Number.isSafeInteger(value)) words[row] = value;
      else words[row] = WIDE_BASE + 8 * this.wide.numberOf(low, high);
    }
    return words;
  }
}

/** Numbers 64-bit integers, given in halves, from 0 in order of their first appearance. */
class WideNumbers {
  private count = 0;
  private slots = new Int32Array(64).fill(-1);
  private halves = new Int32Array(64);

  numberOf(low: number, high: number): number {
    const slot = this.slotOf(low, high);
    const known = this.slots[slot] as number;
    if (known >= 0) return known;
    const number = this.count++;
    this.slots[slot] = number;
    this.halves[2 * number] = low;
    this.halves[2 * number + 1] = high;
    if (2 * this.count === this.slots.length) this.grow();
    return number;
  }

  private slotOf(low: number, high: number): number {
    const { slots, halves } = this;
    const mask = slots.length - 1;
    for (let slot = mixed(low, high) & mask; ; slot = (slot + 1) & mask) {
      const number = slots[slot] as number;
      if (number < 0) return slot;
      if (halves[2 * number] === low && halves[2 * number + 1] === high) return slot;
    }
  }

  private grow(): void {
    const { halves } = this;
    this.halves = withRoom(halves, 2 * halves.length);
    this.slots = new Int32Array(2 * this.slots.length).fill(-1);
    for (let number = 0; number < this.count; number++) {
      const [low, high] = [halves[2 * number] as number, halves[2 * number + 1] as number];
      this.slots[this.slotOf(low, high)] = number;
    }
  }
}

export function isNullWord(word: number): boolean {
  return word === NULL_WORD || Number.isNaN(word);
}

export function mixWord(hash: number, word: number): number {
  return mixed(hash ^ (word | 0), (word / TWO_32) | 0);
}

function mixed(low: number, high: number): number {
  const product = Math.imul(low ^ Math.imul(high, 0x85ebca6b), 0x9e3779b1);
  return product ^ (product >>> 15);
}
