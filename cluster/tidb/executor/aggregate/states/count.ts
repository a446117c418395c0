import type { Column } from '../../../../shared/columns/column.ts';
import type { Chunk } from '../../../chunk.ts';
import { ensureCapacity } from '../../../ensure-capacity.ts';
import type { StatementContext } from '../../context.ts';
import { computeColumn } from '../../rows/columns.ts';
import type { GroupedRows } from './grouped-rows.ts';
import { AggregateState, countColumn } from './state.ts';

/** COUNT(*), or COUNT of non-NULL values. */
export class CountState extends AggregateState {
  private counts = new Float64Array(0);

  update(ctx: StatementContext, chunk: Chunk, { groups, count }: GroupedRows): void {
    this.counts = ensureCapacity(this.counts, count);
    const { counts } = this;
    const [arg] = this.aggregate.args;
    const column = arg === undefined ? undefined : computeColumn(ctx, arg, chunk);
    for (let row = 0; row < chunk.length; row++) {
      if (column !== undefined && column.get(row) === null) continue;
      const group = groups[row] as number;
      counts[group] = (counts[group] as number) + 1;
    }
  }

  override merge(ctx: StatementContext, chunk: Chunk, { groups, count }: GroupedRows): void {
    this.counts = ensureCapacity(this.counts, count);
    const column = computeColumn(ctx, this.arg, chunk);
    for (let row = 0; row < chunk.length; row++) {
      const group = groups[row] as number;
      this.counts[group] = (this.counts[group] as number) + Number(column.get(row));
    }
  }

  results(_ctx: StatementContext, count: number): Column {
    return countColumn(this.counts, count);
  }
}
