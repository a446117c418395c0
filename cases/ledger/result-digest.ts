import { differingRows } from '../../checker/evidence-parts.ts';
import type { ReaderQueryValue } from '../../checker/ledger/ledger-ops.ts';
import type { Datum } from '../../cluster/shared/datum.ts';
import type { QueryResult } from '../../cluster/shared/session.ts';
import type { InvolvedStatement } from '../../rules/evidence.ts';
import { integerOrNull } from '../responses.ts';

/** Results of up to this many rows are stored verbatim. */
const ROWS_SHOWN = 4;
const FNV_PRIME = 0x0100_0193;
const FNV_OFFSET = 0x811c_9dc5;

/** A result with its digest. */
export interface DigestedResult extends QueryResult {
  readonly digest: string;
}

export function digested(result: QueryResult): DigestedResult {
  return { ...result, digest: resultDigest(result.rows) };
}

/** Compares the results of a statement with and without a quota. Only here are both at hand. */
export function compareResults(
  statement: InvolvedStatement,
  limited: DigestedResult,
  unlimited: DigestedResult,
): Pick<ReaderQueryValue, 'answer' | 'unlimited' | 'mismatch'> {
  const digests = { answer: limited.digest, unlimited: unlimited.digest };
  if (limited.digest === unlimited.digest) return digests;
  const cells = ({ rows }: QueryResult): string[][] => rows.map((row) => row.map(datumText));
  const title = 'Result without a quota (expected) and with it (observed)';
  const rows = differingRows({ title, columns: limited.columns }, cells(unlimited), cells(limited));
  return { ...digests, mismatch: { statement, rows } };
}

/** A 64-bit hash of a sequence of 32-bit words. */
export class Hash64 {
  low = FNV_OFFSET;
  high = ~FNV_OFFSET;

  add(word: number): void {
    const mixed = Math.imul(this.low ^ word, FNV_PRIME);
    this.low = mixed ^ (mixed >>> 15);
    this.high = Math.imul(this.high ^ this.low, FNV_PRIME) + 1;
  }

  hex(): string {
    const hex = (word: number): string => (word >>> 0).toString(16).padStart(8, '0');
    return `${hex(this.high)}${hex(this.low)}`;
  }
}

/**
 * A short form of a query result: its rows if there are few, or else the row count and an
 * order-dependent 64-bit hash.
 */
export function resultDigest(rows: readonly (readonly Datum[])[]): string {
  if (rows.length <= ROWS_SHOWN) {
    return rows.map((row) => `(${row.map(datumText).join(', ')})`).join(' ');
  }
  const hash = new Hash64();
  // Integers are hashed as two 32-bit halves whatever their type; formatting them would be slow.
  const whole = new BigInt64Array(1);
  const halves = new Int32Array(whole.buffer);
  for (const row of rows) {
    for (const datum of row) {
      const value = typeof datum === 'string' ? datum : integerOrNull(datum);
      if (value === null) hash.add(NULL);
      else if (typeof value === 'string') {
        hash.add(value.length);
        for (let i = 0; i < value.length; i++) hash.add(value.charCodeAt(i));
      } else if (typeof value === 'number') {
        hash.add(value | 0);
        hash.add(Math.floor(value / TWO_32));
      } else {
        whole[0] = value;
        hash.add(halves[0] as number);
        hash.add(halves[1] as number);
      }
    }
    hash.add(END_OF_ROW);
  }
  return `${rows.length} rows, ${hash.hex()}`;
}

/** Bytes that stand for the end of a row and for NULL in a digest. */
const END_OF_ROW = 0x0a;
const NULL = 0x4e;
const TWO_32 = 4294967296;

/** Formats equal numbers identically, whatever their type. */
function datumText(datum: Datum): string {
  if (typeof datum === 'string') return `'${datum}'`;
  return String(integerOrNull(datum) ?? 'NULL');
}
