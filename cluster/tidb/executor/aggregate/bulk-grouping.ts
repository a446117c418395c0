import { folds } from '../../../shared/collations/sort-key.ts';
import { hasNull } from '../../../shared/columns/column-nulls.ts';
import type { Dictionary } from '../../../shared/columns/dictionary.ts';
import type { PickedRows } from '../../../tikv/columns/settled-rows.ts';
import type { BulkGrouping } from '../../../tikv/reading/cop-program.ts';
import type { StatementContext } from '../context.ts';
import { pagesOf } from '../rows/columns.ts';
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
      const fresh = groupsOf(ctx, spec, [{ columns, rows }]);
      return earlier === undefined ? fresh : groupsOf(ctx, mergingSpec(spec), [earlier, fresh]);
    },
  };
}

function groupsOf(ctx: StatementContext, spec: GroupingSpec, parts: PickedRows[]): PickedRows {
  const grouping = new Grouping(spec);
  for (const { columns, rows } of parts) {
    for (const page of pagesOf({ columns, length: rows }, CACHED_ROWS)) grouping.add(ctx, page);
  }
  const { columns, length } = grouping.ordered(ctx);
  for (const column of columns) column.nullFree = !hasNull(column, length);
  return { columns, rows: length };
}
