import { folds } from '../../../shared/collations/sort-key.ts';
import { StringColumn } from '../../../shared/columns/column.ts';
import type { Dictionary } from '../../../shared/columns/dictionary.ts';
import type { BulkGrouping } from '../../../tikv/reading/cop-program.ts';
import type { Chunk } from '../../chunk.ts';
import type { StatementContext } from '../context.ts';
import { hasPadding } from '../rows/keys.ts';
import { Grouping, type GroupingSpec, mergingSpec, sealed } from './grouping.ts';
import { newState } from './states.ts';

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
    groups(added, earlier) {
      if (earlier !== undefined && added.rows === 0) return earlier;
      const grouping = new Grouping(spec);
      grouping.addAll(ctx, { columns: added.columns, length: added.rows });
      const fresh = grouping.ordered(ctx);
      const before = earlier && { columns: earlier.columns, length: earlier.rows };
      const { columns, length } = before ? merged(ctx, mergingSpec(spec), before, fresh) : fresh;
      return { columns, rows: length };
    },
  };
}

/** The groups of two lists of partial results; all are in order of their codes. */
function merged(ctx: StatementContext, spec: GroupingSpec, some: Chunk, others: Chunk): Chunk {
  const [left, right] = [some.columns[0] as StringColumn, others.columns[0] as StringColumn];
  const key = new StringColumn(some.length + others.length, left.dictionary);
  const [ofSome, ofOthers] = [new Int32Array(some.length), new Int32Array(others.length)];
  const count = unite(left.codes, ofSome, right.codes, ofOthers, key.codes);
  key.length = count;
  const results = spec.aggregates.map(newState).flatMap((state) => {
    const rows = { count, fresh: new Int32Array(0), opened: 0, sorted: false };
    state.merge(ctx, some, { ...rows, groups: ofSome });
    state.merge(ctx, others, { ...rows, groups: ofOthers });
    return state.partials(ctx, count);
  });
  return sealed({ columns: [key, ...results], length: count });
}

/** Merges ascending codes into `all`, and notes where each has gone; how many there are. */
function unite(a: Int32Array, ofA: Int32Array, b: Int32Array, ofB: Int32Array, all: Int32Array) {
  let count = 0;
  for (let i = 0, j = 0; i < ofA.length || j < ofB.length; count++) {
    const isA = j === ofB.length || (i < ofA.length && (a[i] as number) <= (b[j] as number));
    all[count] = (isA ? a[i] : b[j]) as number;
    if (isA) ofA[i++] = count;
    if (j < ofB.length && b[j] === all[count]) ofB[j++] = count;
  }
  return count;
}
