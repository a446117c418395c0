import { type Column, NumberColumn } from '../../../../shared/columns/column.ts';
import type { Chunk } from '../../../chunk.ts';
import { ensureCapacity } from '../../../ensure-capacity.ts';
import type { SqlType } from '../../../schema/catalog-type.ts';
import type { Compiled, StatementContext } from '../../context.ts';
import { toStored, type Value } from '../../expression/value.ts';
import { columnFor } from '../../rows/columns.ts';
import type { Aggregate } from '../aggregate.ts';
import type { GroupedRows } from './grouped-rows.ts';

/**
 * The state of one aggregate function for all groups. Wherever possible it is stored in columns
 * with one row per group, so there is no object per group. Partial results use the same columns on
 * the network, between workers and on disk.
 */
export abstract class AggregateState {
  /** Bytes used by variable-length values so far. */
  valueBytes = 0;
  /** Number of groups to reserve capacity for. */
  capacity = 0;
  /** The first argument; COUNT(*) has none. */
  protected readonly arg: Compiled;

  constructor(protected readonly aggregate: Aggregate) {
    this.arg = aggregate.args[0] as Compiled;
  }

  abstract update(ctx: StatementContext, chunk: Chunk, rows: GroupedRows): void;

  /**
   * Merges partial results from the argument columns. By default they are treated as input values.
   */
  merge(ctx: StatementContext, chunk: Chunk, rows: GroupedRows): void {
    this.update(ctx, chunk, rows);
  }

  /** Partial results of groups `[0, count)`; the columns may be the state's own. */
  partials(ctx: StatementContext, count: number): Column[] {
    return [this.results(ctx, count)];
  }

  /** Results of groups `[0, count)`, even empty ones; the column may be the state's own. */
  abstract results(ctx: StatementContext, count: number): Column;

  /** For the memory audit: `valueBytes`, recomputed from the values. */
  countValueBytes(): number {
    return 0;
  }
}

/** A column with a value for each of the groups `[0, count)`. */
export function columnOfValues(
  ctx: StatementContext,
  type: SqlType,
  count: number,
  compute: (group: number) => Value,
): Column {
  const column = columnFor(type, ctx, Math.max(1, count));
  for (let group = 0; group < count; group++) column.push(toStored(compute(group), type));
  return column;
}

/** Extends a state's column to `count` groups, filling with NULL. */
export function extendWithNulls(column: Column, count: number): void {
  if (column.length >= count) return;
  column.reserve(count);
  const { length } = column;
  column.length = count;
  if (column.kind === 'string') column.codes.fill(-1, length, count);
  else if (column.kind === 'int' && column.bigs !== undefined) column.nulls?.fill(1, length, count);
  else column.floats.fill(Number.NaN, length, count);
}

export function countColumn(counts: Float64Array, count: number): NumberColumn {
  const column = new NumberColumn(0);
  column.allNull = false;
  column.floats = ensureCapacity(counts, count);
  column.length = count;
  return column;
}
