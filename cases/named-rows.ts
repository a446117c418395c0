import type { Datum } from '../cluster/shared/datum.ts';
import type { QueryResult } from '../cluster/shared/session.ts';
import type { NamedResult, NamedRow } from './case-definition.ts';

/** Properties that `await`, JSON and assertion libraries look for on any value. */
const PROBED =
  /^(?:then|toJSON|asymmetricMatch|nodeType|tagName|hasAttribute|inspect|size)$|^[^a-zA-Z]/;

/** A result for a user's case. The built-in cases read by position, and do not pay for names. */
export function withNamedRows(result: QueryResult, warn: (text: string) => void): NamedResult {
  // `SELECT 1` must not replace the second value, nor a column `length` that of the array.
  const names = [...result.columns.entries()].filter(
    ([, name]) => !(name in Array.prototype || /^\d+$/.test(name)),
  );
  // A misspelt column reads as undefined, with which a case may do nothing and pass.
  const watcher: ProxyHandler<NamedRow> = {
    get(row, name) {
      if (typeof name === 'string' && !(name in row) && !PROBED.test(name))
        warn(`the case read the column ${name}, but the row has only ${result.columns.join(', ')}`);
      return Reflect.get(row, name);
    },
  };
  return { ...result, rows: result.rows.map((row) => new Proxy(withNames(row, names), watcher)) };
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
