import type { Column, StringColumn } from '../../../shared/columns/column.ts';
import type { Chunk } from '../../chunk.ts';
import { ensureCapacity } from '../../ensure-capacity.ts';
import { take } from '../../row-buffer.ts';
import type { SqlType } from '../../schema/catalog-type.ts';
import { KeyWords, NULL_WORD, WordTable } from '../rows/keys.ts';
import { keyColumns } from '../rows/sort-keys.ts';
import { CodeGroups } from './code-groups.ts';

/**
 * Assigns group numbers to distinct keys, from 0 in order of first appearance. A single string
 * column is looked up by dictionary code; other keys use an open-addressing table of key words.
 */
export class GroupTable {
  /** Groups so far. */
  count = 0;
  private readonly words = new KeyWords();
  private readonly byCode = new CodeGroups();
  /** Replaces `byCode` once the keys cannot be looked up by code. */
  private byWords: WordTable | undefined = undefined;
  /** The group of each row of the last chunk; `fresh` lists the rows that started a group. */
  groups = new Int32Array(0);
  fresh = new Int32Array(0);

  /** @param types of the key columns; with none, all rows form one group */
  constructor(private readonly types: readonly SqlType[]) {}

  /** Finds or creates the group of every row; returns the number of new groups. */
  assign(keys: readonly Column[], length: number): number {
    this.groups = ensureCapacity(this.groups, length);
    this.fresh = ensureCapacity(this.fresh, length);
    const { groups, fresh, count: before } = this;
    const columns = keyColumns(keys, this.types);
    const codes = this.denseCodes(columns);
    if (codes !== undefined) {
      this.byCode.reserve(length, (columns[0] as StringColumn).dictionary);
      this.byCode.assign(codes, length, groups, fresh);
      this.count = this.byCode.count;
      return this.count - before;
    }
    const words = columns.map((column) => this.words.of(column, length));
    const table = this.byWords as WordTable;
    // Without keys, every row is in group 0.
    const looked = words.length === 0 ? Math.min(1, length) : length;
    for (let row = 0; row < looked; row++) {
      groups[row] = table.numberOf(words, row);
      if (table.count > this.count) fresh[this.count++ - before] = row;
    }
    return this.count - before;
  }

  /** Like `assign` with whole rows as keys; returns the rows not seen before. */
  unseen(chunk: Chunk): Chunk {
    const count = this.assign(chunk.columns, chunk.length);
    return count === chunk.length ? chunk : take(chunk, this.fresh, 0, count);
  }

  /** Returns a test for whether a row's key already has a group. */
  membership(keys: readonly Column[], length: number): (row: number) => boolean {
    const columns = keyColumns(keys, this.types);
    const codes = this.denseCodes(columns);
    if (codes !== undefined) return (row) => this.byCode.has(codes[row] as number);
    const words = columns.map((column) => this.words.of(column, length));
    return (row) => (this.byWords as WordTable).has(words, row);
  }

  /** All groups in dictionary code order; undefined if the keys have no codes. */
  ordered(): Int32Array | undefined {
    return this.byWords === undefined && this.count > 0 ? this.byCode.ordered() : undefined;
  }

  /** No more keys will be looked up. */
  close(): void {
    this.byCode.close();
  }

  /** The keys' dictionary codes; undefined once any key has lacked one. */
  private denseCodes(columns: readonly Column[]): Int32Array | undefined {
    if (this.byWords !== undefined) return undefined;
    const codes = columns.length === 1 ? this.words.codesOf(columns[0]) : undefined;
    if (codes !== undefined) return codes;
    // Move the existing groups into the word table.
    const words = Float64Array.from(this.byCode.codes(), (code) => (code < 0 ? NULL_WORD : code));
    this.byWords = new WordTable(columns.length);
    for (let group = 0; group < this.count; group++) this.byWords.numberOf([words], group);
    return undefined;
  }
}
