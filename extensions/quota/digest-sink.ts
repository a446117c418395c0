import {
  END_OF_VALUE,
  Hash64,
  NULL_WORD,
  ResultDigest,
} from '../../cases/shared/pressure/result-digest.ts';
import type { RowSink } from '../../runner/mysql-client/mysql-session.ts';

/** FLOAT and DOUBLE in the MySQL protocol. */
const FLOATING_POINT: ReadonlySet<unknown> = new Set([4, 5]);

const SPACE = 0x20;

/**
 * Streams a user's result into a digest, and retains no value. The approximate hash ignores what
 * may depend on the order of rows: the rounding of a floating-point sum, and which of the strings
 * that a collation treats as equal represents a group.
 */
export class DigestSink implements RowSink {
  readonly digest = new ResultDigest();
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
        exact.add(NULL_WORD);
        approximate.add(NULL_WORD);
      } else {
        for (let i = 0; i < value.length; i++) exact.add(value[i] as number);
        if (this.isFloat[column] !== true) addFolded(approximate, value);
      }
      exact.add(END_OF_VALUE);
      approximate.add(END_OF_VALUE);
    }
    this.digest.add(exact.low, exact.high, approximate.low);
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
