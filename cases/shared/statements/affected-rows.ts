import type { RowState } from '../../../checker/timestamps/transaction.ts';

/**
 * The count of affected rows for one row, by the state in which a statement finds it. A row that
 * stays as it is counts under CLIENT_FOUND_ROWS, and REPLACE may or may not rewrite it.
 * Source: the MySQL manual on `mysql_affected_rows`.
 */
const COUNTS = {
  insert: { absent: [1], different: [], equal: [] },
  update: { absent: [0], different: [1], equal: [0] },
  upsert: { absent: [1], different: [2], equal: [0] },
  replace: { absent: [1], different: [2], equal: [1, 2] },
  delete: { absent: [0], different: [1], equal: [1] },
} as const;

export type WriteVerb = keyof typeof COUNTS;

export const ABSENT: readonly RowState[] = ['absent'];
export const PRESENT: readonly RowState[] = ['different', 'equal'];
export const ANY_STATE: readonly RowState[] = [...ABSENT, ...PRESENT];

/** @param newRows further rows of the statement, which do not exist */
export function countsOf(
  { countsFoundRows }: { readonly countsFoundRows: boolean },
  verb: WriteVerb,
  states: readonly RowState[],
  newRows = 0,
): number[] {
  const ofNew = newRows * COUNTS[verb].absent[0];
  return states.flatMap((state) => {
    const least = countsFoundRows && state === 'equal' ? 1 : 0;
    return COUNTS[verb][state].map((count) => Math.max(least, count) + ofNew);
  });
}
