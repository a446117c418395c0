import type { Column } from '../../../../shared/columns/column.ts';
import type { Chunk } from '../../../chunk.ts';
import { ensureCapacity } from '../../../ensure-capacity.ts';
import { DOUBLE } from '../../../schema/catalog-type.ts';
import type { StatementContext } from '../../context.ts';
import { toReal } from '../../expression/coerce.ts';
import { readValue } from '../../expression/value.ts';
import { computeColumn } from '../../rows/columns.ts';
import type { GroupedRows } from './grouped-rows.ts';
import { AggregateState, columnOfValues, countColumn } from './state.ts';

/**
 * VARIANCE and STDDEV, from counts, sums and sums of squared deviations. Source: TiDB
 * `aggfuncs/func_varpop.go`.
 */
export class VarianceState extends AggregateState {
  private counts = new Float64Array(0);
  private sums = new Float64Array(0);
  private squares = new Float64Array(0);

  update(ctx: StatementContext, chunk: Chunk, { groups, count }: GroupedRows): void {
    this.reserve(count);
    const { arg } = this;
    const column = computeColumn(ctx, arg, chunk);
    for (let row = 0; row < chunk.length; row++) {
      const value = readValue(column, row, arg.type);
      if (value !== null) this.addValue(groups[row] as number, toReal(value, arg.type, ctx));
    }
  }

  override merge(ctx: StatementContext, chunk: Chunk, { groups, count }: GroupedRows): void {
    this.reserve(count);
    const columns = this.aggregate.args.map((arg) => computeColumn(ctx, arg, chunk));
    for (let row = 0; row < chunk.length; row++) {
      const [values = 0, sum = 0, squares = 0] = columns.map((column) => Number(column.get(row)));
      this.addPart(groups[row] as number, values, sum, squares);
    }
  }

  override partials(ctx: StatementContext, count: number): Column[] {
    this.reserve(count);
    const reals = (of: Float64Array) => columnOfValues(ctx, DOUBLE, count, (at) => of[at] ?? 0);
    return [countColumn(this.counts, count), reals(this.sums), reals(this.squares)];
  }

  results(ctx: StatementContext, count: number): Column {
    this.reserve(count);
    const { name } = this.aggregate;
    const missing = name.endsWith('SAMP') ? 1 : 0;
    return columnOfValues(ctx, DOUBLE, count, (group) => {
      const divisor = (this.counts[group] as number) - missing;
      if (divisor <= 0) return null;
      const variance = (this.squares[group] as number) / divisor;
      return name.startsWith('STD') ? Math.sqrt(variance) : variance;
    });
  }

  private addValue(group: number, value: number): void {
    const count = (this.counts[group] as number) + 1;
    const sum = (this.sums[group] as number) + value;
    this.counts[group] = count;
    this.sums[group] = sum;
    if (count === 1) return;
    const distance = count * value - sum;
    const apart = (distance * distance) / (count * (count - 1));
    this.squares[group] = (this.squares[group] as number) + apart;
  }

  private addPart(group: number, count: number, sum: number, squares: number): void {
    if (count === 0) return;
    const before = this.counts[group] as number;
    const sumBefore = this.sums[group] as number;
    const distance = before === 0 ? 0 : (count / before) * sumBefore - sum;
    const apart = (before / count / (before + count)) * distance * distance;
    this.counts[group] = before + count;
    this.sums[group] = sumBefore + sum;
    this.squares[group] = (this.squares[group] as number) + squares + apart;
  }

  private reserve(count: number): void {
    this.counts = ensureCapacity(this.counts, count);
    this.sums = ensureCapacity(this.sums, count);
    this.squares = ensureCapacity(this.squares, count);
  }
}
