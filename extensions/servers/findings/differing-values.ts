/** Puts the difference of two results into one clause of a bug report. */
import { serverRows } from '../../../cases/generated-sql/results.ts';
import { without } from '../../../checker/evidence-parts.ts';
import type { QueryResult } from '../../../cluster/shared/session.ts';

type Row = readonly string[];

const VALUE_CHARACTERS = 40;
const COLUMNS_SHOWN = 8;

/** Undefined if they agree. */
export function differingValues(
  right: QueryResult,
  wrong: QueryResult,
  isOrdered: boolean,
): string | undefined {
  const [expected, observed] = [serverRows(right), serverRows(wrong)];
  const [missing] = without(expected, observed);
  const extras = without(observed, expected);
  const [extra] = extras;
  if (missing && extra) return changedRow(right.columns, missing, extras);
  if (missing) return `for example, it lacked the row ${rowText(missing)}`;
  if (extra) return `for example, it had the additional row ${rowText(extra)}`;
  const at = expected.findIndex((row, index) => row.join() !== observed[index]?.join());
  if (!isOrdered || at < 0) return undefined;
  const [wanted = [], got = []] = [expected[at], observed[at]];
  return `their order differed: row ${at + 1} was ${rowText(got)} instead of ${rowText(wanted)}`;
}

/** The wrong row that agrees in the most columns is taken for the same row. */
function changedRow(columns: readonly string[], expected: Row, candidates: readonly Row[]): string {
  const agreement = (row: Row): number => row.filter((value, at) => value === expected[at]).length;
  const observed = candidates.reduce((best, row) =>
    agreement(row) > agreement(best) ? row : best,
  );
  const at = expected.findIndex((value, index) => value !== observed[index]);
  const [wanted = '', got = ''] = [expected[at], observed[at]];
  // Long values are shown from where they begin to differ.
  const common = wanted.split('').findIndex((character, index) => character !== got[index]);
  const from = Math.max(0, (common < 0 ? wanted.length : common) - VALUE_CHARACTERS / 2);
  const values = `${excerpt(got, from)} instead of ${excerpt(wanted, from)}`;
  return `for example, in the row ${rowText(expected)}, ${excerpt(columns[at] ?? '')} was ${values}`;
}

function rowText(row: Row): string {
  const shown = row.slice(0, COLUMNS_SHOWN).map((value) => excerpt(value));
  return `(${[...shown, ...(row.length > COLUMNS_SHOWN ? ['…'] : [])].join(', ')})`;
}

function excerpt(value: string, from = 0): string {
  const until = from + VALUE_CHARACTERS;
  const text = JSON.stringify(value.slice(from, until)).slice(1, -1).replaceAll('\\"', '"');
  return `${from > 0 ? '…' : ''}${text}${value.length > until ? '…' : ''}` || "''";
}
