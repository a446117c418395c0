import type { Column } from '../../../../shared/columns/column.ts';
import type { Decimal } from '../../../../shared/datum.ts';
import type { Chunk } from '../../../chunk.ts';
import { addDecimals, decimal, divideDecimals } from '../../../decimal.ts';
import { ensureCapacity } from '../../../ensure-capacity.ts';
import { isWrapped, type SqlType } from '../../../schema/catalog-type.ts';
import type { Compiled, StatementContext } from '../../context.ts';
import { type NotNull, toDecimal, toReal } from '../../expression/coerce.ts';
import { readValue, type Value } from '../../expression/value.ts';
import { computeColumn } from '../../rows/columns.ts';
import { partialTypes } from '../aggregate.ts';
import type { GroupedRows } from './grouped-rows.ts';
import { AggregateState, columnOfValues, countColumn } from './state.ts';

/** SUM and AVG. Sums are kept in doubles while that is exact, and overflow into decimals. */
export class SumState extends AggregateState {
  /** A final AVG has a count and a sum as arguments. */
  private readonly value = this.aggregate.args.at(-1) as Compiled;
  private readonly counted = this.aggregate.args.at(-2);
  private readonly type = this.aggregate.type;
  private readonly average = this.aggregate.name === 'AVG';
  /** Type of the sum; for AVG, of the dividend. */
  private readonly sumType = partialTypes(this.aggregate).at(-1) as SqlType;
  private sums = new Float64Array(0);
  private counts = new Float64Array(0);
  private readonly exact = new Map<number, Decimal>();

  override partials(ctx: StatementContext, count: number): Column[] {
    const sums = columnOfValues(ctx, this.sumType, count, (group) => this.sum(group));
    return this.average ? [countColumn(this.counts, count), sums] : [sums];
  }

  results(ctx: StatementContext, count: number): Column {
    return columnOfValues(ctx, this.type, count, (group) => this.result(group));
  }

  update(ctx: StatementContext, chunk: Chunk, { groups, count }: GroupedRows): void {
    const counts = this.counted && computeColumn(ctx, this.counted, chunk);
    this.sums = ensureCapacity(this.sums, count);
    this.counts = ensureCapacity(this.counts, count);
    const { type } = this.value;
    const column = computeColumn(ctx, this.value, chunk);
    const plain =
      type.kind === 'int' && !isWrapped(type) && column.kind === 'int' && column.bigs === undefined;
    const ints = plain && !column.allNull ? column.floats : undefined;
    const alone = ints !== undefined && count === 1 && counts === undefined;
    for (let row = alone ? this.addInts(ints, chunk.length) : 0; row < chunk.length; row++) {
      const value = ints === undefined ? readValue(column, row, type) : (ints[row] as number);
      if (value === null || Number.isNaN(value)) continue;
      const group = groups[row] as number;
      const added = counts === undefined ? 1 : Number(counts.get(row));
      this.counts[group] = (this.counts[group] as number) + added;
      this.add(ctx, group, value);
    }
  }

  /** Fast path for one group: adds until a NULL or an inexact sum; returns the rows added. */
  private addInts(ints: Float64Array, length: number): number {
    let sum = this.sums[0] as number;
    let row = 0;
    while (row < length && Math.abs(sum + (ints[row] as number)) <= Number.MAX_SAFE_INTEGER) {
      sum += ints[row++] as number;
    }
    this.sums[0] = sum;
    this.counts[0] = (this.counts[0] as number) + row;
    return row;
  }

  private add(ctx: StatementContext, group: number, value: NotNull): void {
    const sum = this.sums[group] as number;
    if (this.type.kind === 'real') {
      this.sums[group] = sum + toReal(value, this.value.type, ctx);
      return;
    }
    const next = sum + wholeNumber(value, this.value.type);
    if (Number.isSafeInteger(next)) {
      this.sums[group] = next;
      return;
    }
    const before = this.exact.get(group);
    const wide = toDecimal(value, this.value.type, ctx);
    this.exact.set(group, before === undefined ? wide : addDecimals(before, wide));
  }

  private sum(group: number): Value {
    if ((this.counts[group] ?? 0) === 0) return null;
    const sum = this.sums[group] as number;
    if (this.type.kind === 'real') return sum;
    const exact = this.exact.get(group) ?? decimal(0n, this.sumType.scale);
    return addDecimals(exact, decimal(BigInt(sum), 0));
  }

  private result(group: number): Value {
    const sum = this.sum(group);
    if (!this.average || sum === null) return sum;
    const count = this.counts[group] as number;
    return typeof sum === 'object'
      ? divideDecimals(sum, decimal(BigInt(count), 0))
      : Number(sum) / count;
  }
}

/** The value as a double if it is a safe integer, else NaN. */
function wholeNumber(value: NotNull, { kind }: SqlType): number {
  if (typeof value === 'number') return kind === 'int' ? value : Number.NaN;
  if (typeof value !== 'object' || value.scale !== 0) return Number.NaN;
  const whole = Number(value.unscaled);
  return Number.isSafeInteger(whole) ? whole : Number.NaN;
}
