import type { Datum } from '../../../cluster/shared/datum.ts';
import type { QueryResult } from '../../../cluster/shared/session.ts';
import type { NamedResult, NamedRow } from '../case-definition.ts';

/** Properties that `await`, JSON and assertion libraries look for on any value. */
const PROBED = /^(?:then|toJSON|asymmetricMatch|nodeType|tagName|hasAttribute|inspect|size)$/;

/** A misspelt column reads as undefined, with which a case may do nothing and pass. */
export interface ColumnWatch {
  /** The source text of the operation, any word of which may be meant as a column. */
  readonly source: string;
  warn(text: string): void;
}

/** A result for a user's case. The built-in cases read by position, and do not pay for names. */
export function withNamedRows(result: QueryResult, watch: ColumnWatch): NamedResult {
  // `SELECT 1` must not replace the second value, nor a column `length` that of the array.
  const names = [...result.columns.entries()].filter(
    ([, name]) => !(name in Array.prototype || /^\d+$/.test(name)),
  );
  const rows = result.rows.map((row) => withNames(row, names));
  if (rows[0] !== undefined) watchMissingColumns(rows[0], result.columns, watch);
  return { ...result, rows };
}

/** A proxy would see every name, but `structuredClone` refuses one. */
function watchMissingColumns(row: NamedRow, columns: readonly string[], watch: ColumnWatch): void {
  // Not the words in quotes, so that `'qty' in row` keeps its result.
  for (const name of watch.source.match(/(?<=[.{,]\s*)[a-z]\w*/gi) ?? []) {
    if (name in row || PROBED.test(name) || new RegExp(`['"]${name}['"]`).test(watch.source))
      continue;
    Object.defineProperty(row, name, {
      configurable: true,
      get: () =>
        void watch.warn(
          `the case read the column ${name}, but the row has only ${columns.join(', ')}`,
        ),
      set: (value) => Object.defineProperty(row, name, { value, writable: true, enumerable: true }),
    });
  }
}

/** The names are not enumerable, so a row compares and serializes as a plain array. */
function withNames(values: readonly Datum[], names: readonly [number, string][]): NamedRow {
  const row: readonly Datum[] = values.map(comparable);
  for (const [position, name] of names)
    Object.defineProperty(row, name, { value: row[position], configurable: true, writable: true });
  return row as NamedRow;
}

/** A SUM is an object, for which `total < 0` would otherwise be false whatever its value. */
function comparable(datum: Datum): Datum {
  if (typeof datum !== 'object' || datum === null) return datum;
  const number = datum.kind === 'real' ? datum.value : Number(`${datum.unscaled}e${-datum.scale}`);
  return Object.defineProperty({ ...datum }, 'valueOf', { value: () => number });
}
