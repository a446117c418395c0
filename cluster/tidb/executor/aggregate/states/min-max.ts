import type { Column } from '../../../../shared/columns/column.ts';
import type { Chunk } from '../../../chunk.ts';
import { utf8Bytes } from '../../../memory/chunk-bytes.ts';
import { isWrapped } from '../../../schema/catalog-type.ts';
import type { StatementContext } from '../../context.ts';
import { type Compare, orderOf } from '../../expression/compare.ts';
import { readValue, toStored } from '../../expression/value.ts';
import { columnFor, computeColumn } from '../../rows/columns.ts';
import type { GroupedRows } from './grouped-rows.ts';
import { AggregateState, extendWithNulls } from './state.ts';

/** MIN and MAX. */
export class MinMaxState extends AggregateState {
  private readonly order: Compare = orderOf(this.arg.type);
  private readonly sign = this.aggregate.name === 'MAX' ? 1 : -1;
  private best: Column | undefined = undefined;

  update(ctx: StatementContext, chunk: Chunk, rows: GroupedRows): void {
    const column = computeColumn(ctx, this.arg, chunk);
    const best = this.results(ctx, rows.count);
    const from = this.plain(column);
    const to = this.plain(best);
    if (from === undefined || to === undefined) {
      this.compareAll(column, chunk.length, rows.groups, best);
    } else if (rows.opened === chunk.length) {
      to.set(from.subarray(0, rows.opened), rows.count - rows.opened);
    } else if (rows.sorted) this.compareRuns(from, chunk.length, rows, to);
    else this.compareRows(from, chunk.length, rows.groups, to);
  }

  results(ctx: StatementContext, count: number): Column {
    this.best ??= columnFor(this.arg.type, ctx, Math.max(1, count, this.capacity));
    extendWithNulls(this.best, count);
    return this.best;
  }

  override countValueBytes(): number {
    const { best, arg } = this;
    let bytes = 0;
    for (let group = 0; best && arg.type.kind === 'string' && group < best.length; group++) {
      bytes += utf8Bytes(String(readValue(best, group, arg.type) ?? ''));
    }
    return bytes;
  }

  /** The column's doubles, if they sort like its values. */
  private plain(column: Column): Float64Array | undefined {
    if (column.allNull || column.kind === 'string') return undefined;
    return column.bigs === undefined && !isWrapped(this.arg.type) ? column.floats : undefined;
  }

  private compareRows(
    from: Float64Array,
    length: number,
    groups: Int32Array,
    to: Float64Array,
  ): void {
    const { sign } = this;
    for (let row = 0; row < length; row++) {
      const value = from[row] as number;
      const group = groups[row] as number;
      const before = to[group] as number;
      // NULL is NaN, for which every comparison is false.
      if ((value - before) * sign > 0 || (Number.isNaN(before) && !Number.isNaN(value))) {
        to[group] = value;
      }
    }
  }

  private compareRuns(
    from: Float64Array,
    length: number,
    { fresh, opened, count }: GroupedRows,
    to: Float64Array,
  ): void {
    const { sign } = this;
    let row = 0;
    for (let at = 0; at <= opened; at++) {
      const end = at < opened ? (fresh[at] as number) : length;
      const group = count - opened - 1 + at;
      if (end === row) continue;
      let best = (to[group] as number) * sign;
      while (row < end && Number.isNaN(best)) best = (from[row++] as number) * sign;
      for (; row < end; row++) {
        const value = (from[row] as number) * sign;
        if (value > best) best = value;
      }
      to[group] = best * sign;
    }
  }

  private compareAll(column: Column, length: number, groups: Int32Array, best: Column): void {
    const { type } = this.arg;
    for (let row = 0; row < length; row++) {
      const value = readValue(column, row, type);
      if (value === null) continue;
      const group = groups[row] as number;
      const before = readValue(best, group, type);
      if (before !== null && this.order(value, before) * this.sign <= 0) continue;
      if (typeof value === 'string') {
        this.valueBytes += utf8Bytes(value) - (typeof before === 'string' ? utf8Bytes(before) : 0);
      }
      best.set(group, toStored(value, type));
    }
  }
}
