import type { Column, StringColumn } from '../../../shared/columns/column.ts';
import type { Chunk } from '../../chunk.ts';
import type { SqlType } from '../../schema/catalog-type.ts';
import { take } from '../rows/columns.ts';
import { KeyWords, keyColumns, NULL_WORD, WordTable } from '../rows/keys.ts';
import { ensureCapacity } from '../with-room.ts';
import { CodeGroups } from './code-groups.ts';

/**
 * Numbers the distinct keys of rows from 0 in order of first appearance. One string column is
 * looked up by dictionary code. Anything else goes through an open-addressing table of words.
 */
export class GroupTable {
  /** Groups so far. */
  count = 0;
  private readonly words = new KeyWords();
  private readonly byCode = new CodeGroups();
  /** Takes over once keys are no codes. */
  private byWords: WordTable | undefined = undefined;
  /** Groups of the last chunk's rows, and the rows that opened one. */
  groups = new Int32Array(0);
  fresh = new Int32Array(0);

  /** @param types of the key columns; none makes one group of everything */
  constructor(private readonly types: readonly SqlType[]) {}

  /** Finds or opens the group of every row; how many were opened. */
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
    // Without keys all rows are in the group of the first, 0.
    const looked = words.length === 0 ? Math.min(1, length) : length;
    for (let row = 0; row < looked; row++) {
      groups[row] = table.numberOf(words, row);
      if (table.count > this.count) fresh[this.count++ - before] = row;
    }
    return this.count - before;
  }

  /** As `assign`, where whole rows are keys: those that were not there before. */
  unseen(chunk: Chunk): Chunk {
    const count = this.assign(chunk.columns, chunk.length);
    return count === chunk.length ? chunk : take(chunk, this.fresh, 0, count);
  }

  /** Tells of each row whether its key has a group. */
  knows(keys: readonly Column[], length: number): (row: number) => boolean {
    const columns = keyColumns(keys, this.types);
    const codes = this.denseCodes(columns);
    if (codes !== undefined) return (row) => this.byCode.has(codes[row] as number);
    const words = columns.map((column) => this.words.of(column, length));
    return (row) => (this.byWords as WordTable).has(words, row);
  }

  /** All groups in order of their codes; undefined where keys have none. */
  ordered(): Int32Array | undefined {
    return this.byWords === undefined && this.count > 0 ? this.byCode.ordered() : undefined;
  }

  /** No more keys will be looked up. */
  close(): void {
    this.byCode.close();
  }

  /** The codes by which groups are looked up, for as long as all keys have had such. */
  private denseCodes(columns: readonly Column[]): Int32Array | undefined {
    if (this.byWords !== undefined) return undefined;
    const codes = columns.length === 1 ? this.words.codesOf(columns[0]) : undefined;
    if (codes !== undefined) return codes;
    // The groups so far move into the table of words.
    const words = Float64Array.from(this.byCode.codes(), (code) => (code < 0 ? NULL_WORD : code));
    this.byWords = new WordTable(columns.length);
    for (let group = 0; group < this.count; group++) this.byWords.numberOf([words], group);
    return undefined;
  }
}
