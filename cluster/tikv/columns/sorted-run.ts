import { countBefore } from '../../../base/binary-search.ts';
import { appendRows } from '../../shared/columns/append-rows.ts';
import { type Column, newColumn } from '../../shared/columns/column.ts';
import { hasNull } from '../../shared/columns/column-nulls.ts';
import { columnView, share } from '../../shared/columns/column-view.ts';
import type { Dictionary } from '../../shared/columns/dictionary.ts';
import { encodeTuple, type KeySpace, type StorageKind } from '../../shared/key.ts';
import { Leaf } from './leaf.ts';
import { LeafRows } from './leaf-rows.ts';
import { rowOrder } from './row-order.ts';

/** Rows per leaf of a run: many, because they are read more often than written. */
const RUN_LEAF_ROWS = 4096;

/**
 * Records of one key space in key order, all puts of one transaction: TiKV's SST file for
 * ingestion. All stores that ingest it share its rows, like hard links to one file.
 */
export interface SortedRun {
  readonly space: KeySpace;
  /** At least one, none of them empty. */
  readonly leaves: readonly Leaf[];
  readonly rows: number;
}

/**
 * Sorts rows by key, and returns them as leaves. Adjacent leaves are contiguous in memory, so that
 * a scan can return many of them as one zero-copy view.
 *
 * @param columns the key's values, then the stored values; in any order, with distinct keys
 */
export function sortIntoLeaves(
  space: KeySpace,
  dictionary: Dictionary,
  columns: readonly Column[],
  rows: number,
  commitTs: number,
): Leaf[] {
  const order = rowOrder(columns.slice(0, space.keyKinds.length), rows);
  const kinds = [...space.keyKinds, ...space.valueKinds];
  // An index may contain a column of the table's key; it is stored once.
  const gathered = new Map<Column, Column>();
  const sorted = columns.map((column, i) => {
    const kept = gathered.get(column) ?? gather(column, kinds[i] as StorageKind, dictionary, order);
    gathered.set(column, kept);
    return kept;
  });
  const times = new Float64Array(RUN_LEAF_ROWS).fill(commitTs);
  const counting = Int32Array.from(times, (_, row) => row);
  const leaves: Leaf[] = [];
  for (let from = 0; from < rows; from += RUN_LEAF_ROWS) {
    const count = Math.min(RUN_LEAF_ROWS, rows - from);
    const part = sorted.map((column) => columnView(column, from, count));
    const puts = LeafRows.ofPuts(space, dictionary, {
      columns: part,
      rows: count,
      times: times.subarray(0, count),
      counting: counting.subarray(0, count),
    });
    const first = part.slice(0, space.keyKinds.length).map((column) => column.get(0));
    leaves.push(new Leaf(encodeTuple(space, first), first, puts, count));
  }
  return leaves;
}

/** A run's leaves within `[start, end)`; a leaf that crosses a boundary is cut. */
export function runWithin(
  space: KeySpace,
  leaves: readonly Leaf[],
  start: string,
  end: string,
): SortedRun | undefined {
  const from = Math.max(0, countBefore(leaves, ({ firstKey }) => firstKey <= start) - 1);
  const until = countBefore(leaves, ({ firstKey }) => firstKey < end);
  const inside = leaves.slice(from, until).flatMap((leaf) => leaf.part(start, end));
  const rows = inside.reduce((sum, leaf) => sum + leaf.rows, 0);
  return rows === 0 ? undefined : { space, leaves: inside, rows };
}

function gather(
  column: Column,
  kind: StorageKind,
  dictionary: Dictionary,
  rows: Int32Array,
): Column {
  const taken = newColumn(kind, dictionary, column.allNull ? 0 : rows.length);
  if (column.allNull) taken.length = rows.length;
  else appendRows(taken, column, rows, 0, rows.length);
  taken.nullFree = !hasNull(taken, rows.length);
  share(taken, 'import');
  return taken;
}
