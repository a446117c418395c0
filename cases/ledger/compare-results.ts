import { differingRows } from '../../checker/evidence-parts.ts';
import type { ReaderQueryValue } from '../../checker/ledger/ledger-ops.ts';
import type { Datum } from '../../cluster/shared/datum.ts';
import type { QueryResult } from '../../cluster/shared/session.ts';
import type { InvolvedStatement } from '../../rules/evidence.ts';
import { digestOf } from '../shared/pressure/result-digest.ts';
import { integerOrNull } from '../shared/responses.ts';

/** Results of up to this many rows are stored verbatim. */
const ROWS_SHOWN = 4;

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
  return `${rows.length} rows, ${digestOf({ rows, affectedRows: 0 }).sequence.hex()}`;
}

/** Formats equal numbers identically, whatever their type. */
function datumText(datum: Datum): string {
  if (typeof datum === 'string') return `'${datum}'`;
  return String(integerOrNull(datum) ?? 'NULL');
}
