import type { Comparison } from '../../../checker/contract/execution.ts';
import type { Datum } from '../../../cluster/shared/datum.ts';
import type { QueryResult } from '../../../cluster/shared/session.ts';

const FNV_PRIME = 0x0100_0193;
const FNV_OFFSET = 0x811c_9dc5;
const TWO_32 = 2 ** 32;

/** Words that no byte or character equals. */
export const NULL_WORD = -1;
export const END_OF_VALUE = -2;

/** A 64-bit hash of a sequence of 32-bit words. */
export class Hash64 {
  low = FNV_OFFSET;
  high = ~FNV_OFFSET;

  add(word: number): void {
    const mixed = Math.imul(this.low ^ word, FNV_PRIME);
    this.low = mixed ^ (mixed >>> 15);
    this.high = Math.imul(this.high ^ this.low, FNV_PRIME) + 1;
  }

  reset(): void {
    this.low = FNV_OFFSET;
    this.high = ~FNV_OFFSET;
  }

  hex(): string {
    const hex = (word: number): string => (word >>> 0).toString(16).padStart(8, '0');
    return `${hex(this.high)}${hex(this.low)}`;
  }
}

/** A result as its number of rows and its checksums. For a write, `rows` are those affected. */
export class ResultDigest {
  rows = 0;
  readonly sequence = new Hash64();
  /** Sums ignore the order of the rows, but not how often one occurs. */
  private lowSum = 0;
  private highSum = 0;
  private approximateSum = 0;

  /**
   * Adds a row by the two halves of its hash.
   *
   * @param approximate its hash without the parts that may differ between two correct results
   */
  add(low: number, high = 0, approximate = low): void {
    this.rows++;
    this.lowSum = (this.lowSum + low) | 0;
    this.highSum = (this.highSum + high) | 0;
    this.approximateSum = (this.approximateSum + approximate) | 0;
    this.sequence.add(low);
    this.sequence.add(high);
  }

  /** @param isOrdered whether the order of the rows is part of the result */
  comparedWith(reference: ResultDigest, isOrdered: boolean): Comparison {
    if (reference === this) return 'reference';
    if (this.rows !== reference.rows) return 'different';
    if (this.lowSum !== reference.lowSum || this.highSum !== reference.highSum)
      return this.approximateSum === reference.approximateSum ? 'approximate' : 'different';
    return isOrdered && this.sequence.hex() !== reference.sequence.hex() ? 'reordered' : 'same';
  }
}

/** The digest of a result whose rows have been decoded. */
export function digestOf({
  rows,
  affectedRows,
}: Pick<QueryResult, 'rows' | 'affectedRows'>): ResultDigest {
  const digest = new ResultDigest();
  const hash = new Hash64();
  digest.rows = affectedRows;
  for (const row of rows) {
    hash.reset();
    for (const datum of row) {
      addDatum(hash, datum);
      hash.add(END_OF_VALUE);
    }
    digest.add(hash.low, hash.high);
  }
  return digest;
}

/** An integer is hashed as its two halves, whatever its type. Formatting it would be slow. */
function addDatum(hash: Hash64, datum: Datum): void {
  if (datum === null) hash.add(NULL_WORD);
  else if (typeof datum === 'number') {
    hash.add(datum | 0);
    hash.add(Math.floor(datum / TWO_32));
  } else if (typeof datum === 'bigint') {
    hash.add(Number(BigInt.asIntN(32, datum)));
    hash.add(Number(BigInt.asIntN(32, datum >> 32n)));
  } else {
    const text = typeof datum === 'string' ? datum : Object.values(datum).join();
    for (let i = 0; i < text.length; i++) hash.add(text.charCodeAt(i));
  }
}

/** A result that could not be read contradicts nothing. */
export function areEqual(
  a: ResultDigest | undefined,
  b: ResultDigest | undefined,
  isOrdered = false,
): boolean {
  return a === undefined || b === undefined || a.comparedWith(b, isOrdered) === 'same';
}
