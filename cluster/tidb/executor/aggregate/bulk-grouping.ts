import { folds } from '../../../shared/collations/sort-key.ts';
import { appendRows } from '../../../shared/columns/append-rows.ts';
import type { Column, StringColumn } from '../../../shared/columns/column.ts';
import { hasNull } from '../../../shared/columns/column-nulls.ts';
import type { Dictionary } from '../../../shared/columns/dictionary.ts';
import type { PickedRows } from '../../../tikv/columns/settled-rows.ts';
import type { BulkGrouping } from '../../../tikv/reading/cop-program.ts';
import type { Chunk } from '../../chunk.ts';
import type { StatementContext } from '../context.ts';
import { emptyLike, pagesOf, take } from '../rows/columns.ts';
import { hasPadding } from '../rows/keys.ts';
import { Grouping, type GroupingSpec, mergingSpec } from './grouping.ts';

/** Rows that are grouped at a time: their group numbers stay in the processor's cache. */
const CACHED_ROWS = 16_384;

/**
 * The same text for groupings that compute the same; undefined unless a string's code is their key,
 * and their results depend on nothing but the rows, not even on the order of these.
 */
export function nameOf(
  { keys, aggregates }: GroupingSpec,
  strings: Dictionary,
): string | undefined {
  const key = keys.length === 1 ? keys[0] : undefined;
  if (key?.column === undefined || key.type.kind !== 'string') return undefined;
  const args = aggregates.flatMap((aggregate) => aggregate.args);
  const plain =
    aggregates.every(({ name }) => name === 'COUNT' || name === 'MIN' || name === 'MAX') &&
    args.every(({ column, type }) => column !== undefined && type.kind === 'int');
  if (!plain || folds(key.type.collation) || hasPadding(strings)) return undefined;
  const calls = aggregates.map((aggregate) => [aggregate.name, aggregate.args.length]);
  return JSON.stringify([calls, [key, ...args].map(({ column, type }) => [column, type])]);
}

/** A store's aggregation, if new rows can be added to its last result. */
export function bulkGrouping(
  ctx: StatementContext,
  spec: GroupingSpec,
  strings: Dictionary,
): BulkGrouping | undefined {
  const name = nameOf(spec, strings);
  if (name === undefined) return undefined;
  return {
    name,
    groups({ columns, rows }, earlier) {
      if (earlier !== undefined && rows === 0) return earlier;
      const fresh = groupsOf(ctx, spec, pagesOf({ columns, length: rows }, CACHED_ROWS));
      if (earlier === undefined) return { columns: fresh.columns, rows: fresh.length };
      return merged(ctx, spec, { columns: earlier.columns, length: earlier.rows }, fresh);
    },
  };
}

function groupsOf(ctx: StatementContext, spec: GroupingSpec, chunks: Iterable<Chunk>): Chunk {
  const grouping = new Grouping(spec);
  for (const chunk of chunks) grouping.add(ctx, chunk);
  const groups = grouping.ordered(ctx);
  for (const column of groups.columns) column.nullFree = !hasNull(column, groups.length);
  return groups;
}

/** Both are in order of their codes; earlier groups between the fresh ones are only moved. */
function merged(
  ctx: StatementContext,
  spec: GroupingSpec,
  earlier: Chunk,
  fresh: Chunk,
): PickedRows {
  const old = codesOf(earlier);
  const codes = codesOf(fresh);
  const places = placesAmong(old, codes);
  const met = places.filter((place, i) => old[place] === codes[i]);
  const changed = groupsOf(ctx, mergingSpec(spec), [fresh, take(earlier, met, 0, met.length)]);
  const rows = earlier.length + fresh.length - met.length;
  const columns = earlier.columns.map((before, at) => {
    const after = changed.columns[at] as Column;
    const column = emptyLike(before, rows);
    let from = 0;
    places.forEach((place, i) => {
      appendRows(column, before, undefined, from, place - from);
      appendRows(column, after, undefined, i, 1);
      from = old[place] === codes[i] ? place + 1 : place;
    });
    appendRows(column, before, undefined, from, earlier.length - from);
    column.nullFree = before.nullFree && after.nullFree;
    return column;
  });
  return { columns, rows };
}

function codesOf({ columns, length }: Chunk): Int32Array {
  return (columns[0] as StringColumn).codes.subarray(0, length);
}

/** For each of some ascending codes, how many of the `others` are less. */
function placesAmong(others: Int32Array, codes: Int32Array): Int32Array {
  const places = new Int32Array(codes.length);
  for (let i = 0, place = 0; i < codes.length; i++) {
    while (place < others.length && (others[place] as number) < (codes[i] as number)) place++;
    places[i] = place;
  }
  return places;
}
