import { Hash64 } from '../../../cases/ledger/result-digest.ts';
import type { Comparison } from '../../../checker/contract/execution.ts';
import type { RowSink } from '../../../runner/servers/mysql-session.ts';

/** FLOAT and DOUBLE in the MySQL protocol. */
const FLOATING_POINT: ReadonlySet<unknown> = new Set([4, 5]);

/** Words that no byte equals. */
const NULL = -1;
const END_OF_VALUE = -2;
const SPACE = 0x20;

/** A sum of row hashes. It ignores the order of the rows, but not how often one occurs. */
class RowSet {
  private low = 0;
  private high = 0;

  add(row: Hash64): void {
    this.low = (this.low + row.low) | 0;
    this.high = (this.high + row.high) | 0;
  }

  equals(other: RowSet): boolean {
    return this.low === other.low && this.high === other.high;
  }
}

/** Checksums of a result that is streamed. Their size is constant, and no value is retained. */
export class ResultChecksum implements RowSink {
  rows = 0;
  private readonly sequence = new Hash64();
  private readonly exact = new RowSet();
  /**
   * Ignores what may depend on the order of rows: the rounding of a floating-point sum, and which
   * of the strings that a collation treats as equal represents a group.
   */
  private readonly approximate = new RowSet();
  private isFloat: readonly boolean[] = [];

  columns(fields: readonly { readonly columnType?: number }[]): void {
    this.isFloat = fields.map(({ columnType }) => FLOATING_POINT.has(columnType));
  }

  row(values: readonly (Uint8Array | null)[]): void {
    const exact = new Hash64();
    const approximate = new Hash64();
    for (let column = 0; column < values.length; column++) {
      const value = values[column] ?? null;
      if (value === null) {
        exact.add(NULL);
        approximate.add(NULL);
      } else {
        for (let i = 0; i < value.length; i++) exact.add(value[i] as number);
        if (this.isFloat[column] !== true) addFolded(approximate, value);
      }
      exact.add(END_OF_VALUE);
      approximate.add(END_OF_VALUE);
    }
    this.rows++;
    this.exact.add(exact);
    this.approximate.add(approximate);
    this.sequence.add(exact.low);
    this.sequence.add(exact.high);
  }

  /** @param isOrdered whether the query has ORDER BY; otherwise any order is the same */
  comparedWith(reference: ResultChecksum, isOrdered: boolean): Comparison {
    if (reference === this) return 'reference';
    if (this.rows !== reference.rows) return 'different';
    if (!this.exact.equals(reference.exact)) {
      return this.approximate.equals(reference.approximate) ? 'approximate' : 'different';
    }
    return isOrdered && this.sequence.hex() !== reference.sequence.hex() ? 'reordered' : 'same';
  }
}

/** Adds a value without its trailing spaces, and with its ASCII letters in lower case. */
function addFolded(hash: Hash64, value: Uint8Array): void {
  let length = value.length;
  while (value[length - 1] === SPACE) length--;
  for (let i = 0; i < length; i++) {
    const byte = value[i] as number;
    hash.add(byte >= 0x41 && byte <= 0x5a ? byte + 0x20 : byte);
  }
}
