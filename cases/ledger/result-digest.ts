import { differingRows } from '../../checker/evidence-parts.ts';
import type { ReaderQueryValue } from '../../checker/ledger/ledger-ops.ts';
import type { Datum } from '../../cluster/shared/datum.ts';
import type { InvolvedStatement } from '../../cluster/shared/evidence.ts';
import type { QueryResult } from '../../cluster/shared/session.ts';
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

/**
 * A short form of a query result: its rows if there are few, or else the row count and an
 * order-dependent 64-bit hash.
 */
export function resultDigest(rows: readonly (readonly Datum[])[]): string {
  if (rows.length <= ROWS_SHOWN) {
    return rows.map((row) => `(${row.map(datumText).join(', ')})`).join(' ');
  }
  let low = FNV_OFFSET;
  let high = ~FNV_OFFSET;
  const add = (word: number): void => {
    const mixed = Math.imul(low ^ word, FNV_PRIME);
    low = mixed ^ (mixed >>> 15);
    high = Math.imul(high ^ low, FNV_PRIME) + 1;
  };
  // Integers are hashed as two 32-bit halves whatever their type; formatting them would be slow.
  const whole = new BigInt64Array(1);
  const halves = new Int32Array(whole.buffer);
  for (const row of rows) {
    for (const datum of row) {
      const value = typeof datum === 'string' ? datum : integerOrNull(datum);
      if (value === null) add(NULL);
      else if (typeof value === 'string') {
        add(value.length);
        for (let i = 0; i < value.length; i++) add(value.charCodeAt(i));
      } else if (typeof value === 'number') {
        add(value | 0);
        add(Math.floor(value / TWO_32));
      } else {
        whole[0] = value;
        add(halves[0] as number);
        add(halves[1] as number);
      }
    }
    add(END_OF_ROW);
  }
  const hex = (word: number): string => (word >>> 0).toString(16).padStart(8, '0');
  return `${rows.length} rows, ${hex(high)}${hex(low)}`;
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
