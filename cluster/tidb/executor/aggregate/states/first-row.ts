import type { Column } from '../../../../shared/columns/column.ts';
import { emptyLike } from '../../../../shared/columns/column-view.ts';
import type { Chunk } from '../../../chunk.ts';
import { dataBytes } from '../../../memory/chunk-bytes.ts';
import { append } from '../../../row-buffer.ts';
import type { StatementContext } from '../../context.ts';
import { columnFor, computeColumn } from '../../rows/columns.ts';
import type { GroupedRows } from './grouped-rows.ts';
import { AggregateState, extendWithNulls } from './state.ts';

/** FIRST_ROW, which carries columns that depend on the GROUP BY keys through an aggregation. */
export class FirstRowState extends AggregateState {
  private values: Column | undefined = undefined;

  update(ctx: StatementContext, chunk: Chunk, { fresh, opened }: GroupedRows): void {
    if (opened === 0) return;
    const column = computeColumn(ctx, this.arg, chunk);
    this.values ??= emptyLike(column);
    const { values } = this;
    const before = values.length;
    append(values, column, fresh, 0, opened);
    this.valueBytes += dataBytes(values, values.length, before);
  }

  results(ctx: StatementContext, count: number): Column {
    this.values ??= columnFor(this.arg.type, ctx, Math.max(1, count));
    extendWithNulls(this.values, count);
    return this.values;
  }

  override countValueBytes(): number {
    return this.values === undefined ? 0 : dataBytes(this.values, this.values.length);
  }
}
