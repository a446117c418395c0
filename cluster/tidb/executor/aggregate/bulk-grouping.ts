import type { Dictionary } from '../../../shared/columns/dictionary.ts';
import type { PickedRows } from '../../../tikv/columns/settled-rows.ts';
import type { BulkGrouping } from '../../../tikv/reading/cop-program.ts';
import type { StatementContext } from '../context.ts';
import { hasPadding } from '../rows/keys.ts';
import { hasSortKeys } from '../rows/sort-keys.ts';
import { Grouping, type GroupingSpec, mergingSpec } from './grouping.ts';

/**
 * A cache key that is equal for equivalent groupings. Undefined unless the group key is a single
 * dictionary-coded string and the results depend only on the set of rows, not on their order.
 */
export function groupingSignature(
  { keys, aggregates }: GroupingSpec,
  strings: Dictionary,
): string | undefined {
  const key = keys.length === 1 ? keys[0] : undefined;
  if (key?.column === undefined || key.type.kind !== 'string') return undefined;
  const args = aggregates.flatMap((aggregate) => aggregate.args);
  const plain =
    aggregates.every(({ name }) => name === 'COUNT' || name === 'MIN' || name === 'MAX') &&
    args.every(({ column, type }) => column !== undefined && type.kind === 'int');
  if (!plain || hasSortKeys(key.type) || hasPadding(strings)) return undefined;
  const calls = aggregates.map((aggregate) => [aggregate.name, aggregate.args.length]);
  return JSON.stringify([calls, [key, ...args].map(({ column, type }) => [column, type])]);
}

/** A store-side aggregation that can be updated incrementally; undefined if this one cannot. */
export function bulkGrouping(
  ctx: StatementContext,
  spec: GroupingSpec,
  strings: Dictionary,
): BulkGrouping | undefined {
  const name = groupingSignature(spec, strings);
  if (name === undefined) return undefined;
  return {
    name,
    groups(added, earlier) {
      if (earlier !== undefined && added.rows === 0) return earlier;
      const fresh = groupsOf(ctx, spec, [added]);
      return earlier ? groupsOf(ctx, mergingSpec(spec), [earlier, fresh], earlier.rows) : fresh;
    },
  };
}

function groupsOf(ctx: StatementContext, spec: GroupingSpec, parts: PickedRows[], expected = 0) {
  const grouping = new Grouping(spec);
  grouping.expect(expected);
  for (const { columns, rows } of parts) grouping.addAll(ctx, { columns, length: rows });
  const { columns, length } = grouping.ordered(ctx);
  return { columns, rows: length };
}
