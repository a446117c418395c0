/** Compares query results as text. Trailing zeros are ignored, because servers differ in them. */

import { cached } from '../../base/cached.ts';
import { counted } from '../../base/counted.ts';
import { differingRows } from '../../checker/evidence-parts.ts';
import type { Mismatch } from '../../checker/generated-sql/records.ts';
import type { Datum } from '../../cluster/shared/datum.ts';
import type { QueryResult } from '../../cluster/shared/session.ts';
import { type ModelSelect, picksAmongEquals } from './model/select.ts';
import { decimalText, type Kind, type ModelRow, sortKey, valueText } from './model/values.ts';

export type TextRows = readonly (readonly string[])[];

/** How two results of a query are compared. */
export interface ComparisonMode {
  readonly columns: readonly string[];
  /** Strings are compared in the collations of these kinds; absent: exactly. */
  readonly kinds?: readonly Kind[] | undefined;
  readonly isOrdered: boolean;
}

export function comparisonOf(select: ModelSelect): ComparisonMode {
  return {
    columns: select.items.map(({ sql }) => sql),
    kinds: picksAmongEquals(select) ? select.items.map(({ kind }) => kind) : undefined,
    isOrdered: select.orderBy !== undefined,
  };
}

export type Difference = Pick<Mismatch, 'expected' | 'observed' | 'rows'>;

export function modelRows(rows: readonly ModelRow[]): TextRows {
  return rows.map((row) => row.map(valueText));
}

export function serverRows({ rows }: QueryResult): TextRows {
  return rows.map((row) => row.map(datumText));
}

function datumText(datum: Datum): string {
  if (datum === null) return 'NULL';
  if (typeof datum !== 'object') return String(datum);
  return datum.kind === 'real' ? String(datum.value) : decimalText(datum.unscaled, datum.scale);
}

/** Undefined if the results agree. */
export function differenceOf(
  expected: TextRows,
  observed: TextRows,
  { columns, kinds, isOrdered }: ComparisonMode,
): Difference | undefined {
  const keyOf = (row: readonly string[]): string =>
    (kinds ? row.map((cell, at) => sortKey(kinds[at] as Kind, cell)) : row).join('\n');
  const [wanted, got] = [expected.map(keyOf), observed.map(keyOf)];
  const inOrder = (keys: readonly string[]): string => keys.join('\t');
  const sorted = (keys: readonly string[]): string => inOrder([...keys].sort(byCodeUnit));
  const hasSameRows = wanted.length === got.length && sorted(wanted) === sorted(got);
  if (hasSameRows && (!isOrdered || inOrder(wanted) === inOrder(got))) return undefined;
  // Rows that are equal in their collation get one spelling, so that they do not show as different.
  const spellings = new Map<string, readonly string[]>();
  const alike = (rows: TextRows) => rows.map((row) => cached(spellings, keyOf(row), () => row));
  const rows = differingRows({ title: '', columns }, alike(expected), alike(observed));
  const how = hasSameRows ? 'in the wrong order' : `with ${counted(rows.total, 'difference')}`;
  return {
    expected: counted(expected.length, 'row'),
    observed: `${counted(observed.length, 'row')}, ${how}`,
    rows,
  };
}

function byCodeUnit(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}
