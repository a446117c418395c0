import type { Column } from '../../../../shared/columns/column.ts';
import type { Chunk } from '../../../chunk.ts';
import { ensureCapacity } from '../../../ensure-capacity.ts';
import { dataBytes, sumOf, utf8Bytes } from '../../../memory/chunk-bytes.ts';
import { RowBuffer, take } from '../../../row-buffer.ts';
import { BIGINT } from '../../../schema/catalog-type.ts';
import type { StatementContext } from '../../context.ts';
import { LOAD_FACTOR } from '../../go-map-bytes.ts';
import { extraBuckets } from '../../held-bytes.ts';
import { computeColumn } from '../../rows/columns.ts';
import { type Aggregate, distinctBucket, isNumber, ownArguments } from '../aggregate.ts';
import { GroupTable } from '../group-table.ts';
import type { GroupedRows } from './grouped-rows.ts';
import { AggregateState, countColumn } from './state.ts';

const NUMBER_BYTES = 8;

/**
 * DISTINCT: passes each argument tuple to the inner aggregate once per group. It has no partial
 * result, so the aggregation is single-threaded. Spilling helps little, because the sets of the
 * groups in memory keep growing.
 */
export class DistinctState extends AggregateState {
  private readonly args = ownArguments(this.aggregate);
  /** The (group, arguments) tuples seen so far. */
  private readonly seen = new GroupTable([BIGINT, ...this.args.map(({ type }) => type)]);
  /** Size and bucket count of each group's set; a count of 0 means the initial bucket. */
  private sizes = new Float64Array(0);
  private buckets = new Float64Array(0);
  /** The members of all sets, which `seen` has only as words. Kept only for the memory audit. */
  private readonly members = new RowBuffer();
  private bucketBytes = 0;

  constructor(
    aggregate: Aggregate,
    private readonly inner: AggregateState,
  ) {
    super(aggregate);
  }

  update(ctx: StatementContext, chunk: Chunk, rows: GroupedRows): void {
    const { length } = chunk;
    this.sizes = ensureCapacity(this.sizes, rows.count);
    this.buckets = ensureCapacity(this.buckets, rows.count);
    const values = this.args.map((arg) => computeColumn(ctx, arg, chunk));
    const owners = countColumn(new Float64Array(rows.groups.subarray(0, length)), length);
    const opened = this.seen.assign([owners, ...values], length);
    const { fresh } = this.seen;
    const groups = new Int32Array(opened);
    let count = 0;
    for (let i = 0; i < opened; i++) {
      const row = fresh[i] as number;
      if (values.some((column) => column.isNull(row))) continue;
      groups[count] = rows.groups[row] as number;
      this.charge(ctx, groups[count] as number, values, row);
      fresh[count++] = row;
    }
    if (count === 0) return;
    const grouped = { groups, count: rows.count, fresh: groups, opened: 0, sorted: false };
    const innerBytes = this.inner.valueBytes;
    this.inner.update(ctx, count === length ? chunk : take(chunk, fresh, 0, count), grouped);
    this.valueBytes += this.inner.valueBytes - innerBytes;
    if (ctx.memory.audit === undefined) return;
    this.members.append({ columns: values, length }, fresh, count);
    this.bucketBytes = distinctBucket(this.args, ctx.tableBytes);
  }

  override countValueBytes(): number {
    const { members, args } = this;
    const bytes = this.inner.countValueBytes() + this.bucketBytes * sumOf(this.sizes, extraBuckets);
    if (isNumber(args)) return bytes + NUMBER_BYTES * members.length;
    return bytes + sumOf(members.columns, (column) => textBytes(column, members.length));
  }

  override partials(): Column[] {
    throw new Error('DISTINCT has no partial results');
  }

  results(ctx: StatementContext, count: number): Column {
    return this.inner.results(ctx, count);
  }

  private charge(ctx: StatementContext, group: number, values: Column[], row: number): void {
    const size = (this.sizes[group] as number) + 1;
    const buckets = this.buckets[group] || 1;
    this.sizes[group] = size;
    if (size > LOAD_FACTOR * buckets) {
      this.valueBytes += distinctBucket(this.args, ctx.tableBytes) * buckets;
      this.buckets[group] = buckets * 2;
    }
    if (isNumber(this.args)) this.valueBytes += NUMBER_BYTES;
    else for (const column of values) this.valueBytes += utf8Bytes(String(column.get(row)));
  }
}

/** Bytes of a column's values as strings. */
function textBytes(column: Column, length: number): number {
  if (column.kind === 'string') return dataBytes(column, length);
  let bytes = 0;
  for (let row = 0; row < length; row++) bytes += String(column.get(row)).length;
  return bytes;
}
