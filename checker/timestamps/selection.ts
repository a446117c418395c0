/** A query as data, and what its result shows of the keys of a workload. */
import type { Cell, FurtherRead, KeyModel, KeyRead, SeenKey } from './transaction.ts';

/** Some columns of a row, by their names. */
export type RowCells = Readonly<Record<string, bigint | string>>;

type Bounds = readonly [least: bigint | undefined, most: bigint | undefined];

export interface SelectedRows {
  readonly columns: readonly string[];
  /** A row must equal one of these, which all have the same columns. */
  readonly anyOf: readonly RowCells[];
  /** By column. */
  readonly ranges: Readonly<Record<string, Bounds>>;
  readonly order?: { readonly column: string; readonly isDescending: boolean } | undefined;
  readonly limit?: number | undefined;
}

/** How the rows of a table store the keys of its workload. */
export interface RowLayout extends Pick<KeyModel, 'holds'> {
  /** The columns of the primary key, and the others that make up a value. */
  readonly key: readonly string[];
  readonly values: readonly string[];
  /** The column that is the whole value of a register, or the element of a set. */
  readonly integer?: string | undefined;
  keyOf(row: RowCells): Cell;
  /** Undefined for a row of the setup that the history does not have. */
  valueIn(row: RowCells): KeyRead['value'] | undefined;
}

export function cellsOf(row: RowCells, columns: readonly string[]): RowCells {
  return Object.fromEntries(columns.map((column) => [column, row[column] ?? '']));
}

export function identityOf({ key }: RowLayout, row: RowCells): string {
  return key.map((column) => row[column]).join();
}

/** @param known rows that may exist; those that the query covers and lacks count as absent */
export function shownBy(
  layout: RowLayout,
  selection: SelectedRows,
  rows: readonly RowCells[],
  known: readonly RowCells[],
): Pick<FurtherRead, 'found' | 'absent' | 'flaw'> {
  const covered = upToLimit(selection, rows);
  const missing = new Map<string, SeenKey>();
  for (const row of known) {
    const match = matchOf(covered, row, layout.key);
    if (match === undefined) continue;
    const asked = { ...match, ...cellsOf(row, layout.key) };
    if (matchOf(covered, asked, Object.keys(asked)))
      missing.set(identityOf(layout, row), absenceOf(layout, covered, asked));
  }
  for (const row of rows) missing.delete(identityOf(layout, row));
  const hasValues = selection.columns.length > layout.key.length;
  const found = rows.flatMap((row): SeenKey[] => {
    if (!hasValues) return [{ within: [], ...absenceOf(layout, covered, row), value: 'a row' }];
    const value = layout.valueIn(row);
    return value === undefined ? [] : [{ key: layout.keyOf(row), value }];
  });
  return { found, absent: [...missing.values()], flaw: flawIn(selection, rows) };
}

/** Under a condition on its value, a row that is not returned may have another value. */
function absenceOf(layout: RowLayout, { ranges }: SelectedRows, asked: RowCells): SeenKey {
  const { integer = '', holds } = layout;
  const key = layout.keyOf(asked);
  const bounds = integer in asked ? [asked[integer], asked[integer]] : ranges[integer];
  if (bounds === undefined) return { key, value: holds === 'list' ? [] : null };
  const [least = Number.MIN_SAFE_INTEGER, most = Number.MAX_SAFE_INTEGER] = bounds;
  return { key, value: null, within: [Number(least), Number(most)] };
}

/** A result at its limit says nothing of the rows that tie with its last or follow. */
function upToLimit(selection: SelectedRows, rows: readonly RowCells[]): SelectedRows {
  const { order, limit, ranges } = selection;
  const last = order && rows.at(-1)?.[order.column];
  if (order === undefined || rows.length !== limit || typeof last !== 'bigint') return selection;
  const [least, most] = ranges[order.column] ?? [];
  const bounds: Bounds = order.isDescending ? [last + 1n, most] : [least, last - 1n];
  return { ...selection, ranges: { ...ranges, [order.column]: bounds } };
}

/** The member of `anyOf` that selects a row, as far as these columns tell. */
function matchOf(
  { anyOf, ranges }: SelectedRows,
  row: RowCells,
  columns: readonly string[],
): RowCells | undefined {
  return anyOf.find((wanted) =>
    columns.every((column) => {
      const cell = row[column] ?? '';
      const [least = cell, most = cell] = ranges[column] ?? [];
      return cell === (wanted[column] ?? cell) && cell >= least && cell <= most;
    }),
  );
}

function flawIn(selection: SelectedRows, rows: readonly RowCells[]): FurtherRead['flaw'] {
  const { columns, order, limit = Infinity } = selection;
  if (rows.length > limit || !rows.every((row) => matchOf(selection, row, columns)))
    return 'unwanted row';
  const cells = order ? rows.map((row) => row[order.column] ?? '') : [];
  if (order?.isDescending) cells.reverse();
  return cells.some((cell, at) => cell < (cells[at - 1] ?? cell)) ? 'wrong order' : undefined;
}
