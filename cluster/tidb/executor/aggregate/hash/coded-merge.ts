import type { StringColumn } from '../../../../shared/columns/column.ts';
import { hasNull } from '../../../../shared/columns/column-nulls.ts';
import type { Chunk } from '../../../chunk.ts';
import { take } from '../../../row-buffer.ts';
import type { StatementContext } from '../../context.ts';
import { CodeSet } from '../../rows/code-set.ts';
import { groupingSignature } from '../bulk-grouping.ts';
import { type GroupingSpec, Groups } from '../grouping.ts';
import type { GroupedRows } from '../states/grouped-rows.ts';
import { newState } from '../states/new-state.ts';
import type { PartialGroups } from './partial-groups.ts';

/** Every dictionary string gets a state, so limit the number of strings per group. */
const MAX_STRINGS_PER_GROUP = 8;

/**
 * Merges the groups of all final workers at once, using each key's dictionary code as its state
 * index, so that no hash lookup is needed. The workers then need only the keys, to track their
 * memory and to order the results. Undefined if the merge order matters or the keys have no codes.
 */
export function mergeByCode(
  ctx: StatementContext,
  spec: GroupingSpec,
  workers: readonly { readonly groups: PartialGroups }[],
): (() => CodedShare) | undefined {
  const filled = workers.map(({ groups }) => groups).filter(({ count }) => count > 0);
  const strings = filled[0]?.dictionary;
  if (strings === undefined || filled.some((each) => each.dictionary !== strings)) return undefined;
  const length = strings.strings.length + 1;
  const total = filled.reduce((sum, { count }) => sum + count, 0);
  if (length > MAX_STRINGS_PER_GROUP * total || groupingSignature(spec, strings) === undefined)
    return undefined;
  const states = spec.aggregates.map(newState);
  for (const chunk of filled.flatMap((each) => each.partials())) {
    const groups = stateIndexes(chunk, length);
    const rows = { groups, count: length, fresh: groups, opened: 0, sorted: false };
    for (const state of states) state.merge(ctx, chunk, rows);
  }
  const merged = { columns: states.map((state) => state.results(ctx, length)), length };
  const known = new CodeSet();
  return () => new CodedShare(spec, merged, known);
}

/** The state index of each row: its key's code, or the last index for NULL. */
function stateIndexes({ columns, length }: Chunk, stateCount: number): Int32Array {
  const key = columns[0] as StringColumn;
  return hasNull(key, length)
    ? key.codes.map((code) => (code < 0 ? stateCount - 1 : code))
    : key.codes;
}

/** One final worker's share of the groups that `mergeByCode` has merged. */
export class CodedShare extends Groups {
  constructor(
    spec: GroupingSpec,
    private readonly merged: Chunk,
    private readonly known: CodeSet,
  ) {
    super({ ...spec, aggregates: [] });
  }

  add(ctx: StatementContext, keys: Chunk): GroupedRows {
    const { codes } = keys.columns[0] as StringColumn;
    const opened = this.known.add(codes, keys.length, this.merged.length);
    const { fresh } = this.known;
    const rows = { groups: fresh, count: this.count + opened, fresh, opened, sorted: false };
    this.take(ctx, keys, keys.columns, rows);
    return rows;
  }

  override results(ctx: StatementContext): Chunk {
    const { merged, count } = this;
    const keys = super.results(ctx);
    const { columns } = take(merged, stateIndexes(keys, merged.length), 0, count);
    return { columns: [...keys.columns, ...columns], length: count };
  }
}
