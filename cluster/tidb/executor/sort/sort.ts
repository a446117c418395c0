import type { Wait } from '../../../sim/index.ts';
import { MAX_CHUNK_ROWS } from '../../chunk.ts';
import type { AuditPoint } from '../../memory/audit/audit-points.ts';
import { listBytes, sumOf } from '../../memory/chunk-bytes.ts';
import { LABEL_SORTED_ROWS } from '../../memory/labels.ts';
import { recovering } from '../../memory/panic.ts';
import { SORT_WORKER } from '../../memory/recover-sites.ts';
import { RowContainer } from '../../memory/row-container.ts';
import { take } from '../../row-buffer.ts';
import type { StatementContext } from '../context.ts';
import { chunkListBytes } from '../held-bytes.ts';
import { concatChunks, type Executor, Operator, operator, Plan, type Rows } from '../plan.ts';
import { pagesOf } from '../rows/columns.ts';
import { HeldRows, SpillableRows } from '../rows/spillable-rows.ts';
import { orderText, type SortKey, sortedNumbers } from './order.ts';
import { merged, SortedRuns, type Sorting } from './sorted-runs.ts';
import { StoredKeys } from './stored-keys.ts';

/** A stable sort of the whole input. */
export class Sort extends Plan {
  readonly name = 'Sort';
  readonly holds = ['sort', 'container', 'file'] as const;
  override readonly info: string;
  private readonly stored: StoredKeys;

  constructor(
    private readonly child: Plan,
    keys: readonly SortKey[],
  ) {
    super([child]);
    this.info = orderText(keys);
    this.stored = new StoredKeys(keys, child.types);
  }

  protected start(ctx: StatementContext): Executor {
    const { id, stored } = this;
    const { keys, types } = stored;
    const child = stored.append(ctx, this.child.open(ctx));
    const tracker = ctx.memory.newExecutorTracker(id);
    const sorting = { ctx, child, keys, types, tracker, disk: ctx.memory.newDiskTracker(id) };
    return stored.remove(
      ctx.tableBytes.hasParallelSpill ? new FlaggedSort(sorting) : new PartitionedSort(sorting),
    );
  }
}

/**
 * Sort until v7. Rows go into one partition until the quota is exceeded; that partition is then
 * sorted and spilled, and a new one is started. At the end the partitions are merged. Source: TiDB
 * `executor/sort.go`.
 */
class PartitionedSort extends Operator {
  private readonly partitions: SpillableRows[] = [];

  constructor(private readonly sorting: Sorting) {
    super([sorting.child]);
  }

  protected *rows(): Rows {
    const { ctx, child, tracker } = this.sorting;
    const sorted: Executor[] = [];
    let current = this.begin();
    for (let chunk = yield* child.next(); chunk !== undefined; chunk = yield* child.next()) {
      for (const page of pagesOf(chunk)) {
        if (yield* current.spilled()) {
          sorted.push(this.inOrder(current));
          current.dropCopy();
          current = this.begin();
        }
        yield* current.add(page);
        yield* tracker.consume(ctx.tableBytes.rowPointer * page.length);
      }
    }
    this.audit('at the end of its input');
    if (sorted.length > 0 && ctx.bugs.has('mem.sortPartitionLost')) current.close();
    else sorted.push(this.inOrder(current));
    yield* sorted.length === 1 ? concatChunks(...sorted) : merged(this.sorting, sorted);
    this.audit('at the end of its output');
  }

  /** The row pointers stay in memory when their partition is spilled. */
  private audit(point: AuditPoint): void {
    const { ctx, tracker } = this.sorting;
    if (ctx.memory.audit === undefined) return;
    const rows = sumOf(this.partitions, ({ length }) => length);
    ctx.memory.audit.compare('sort', tracker, ctx.tableBytes.rowPointer * rows, point);
    for (const { container } of this.partitions) container.audit(point);
  }

  override close(): void {
    super.close();
    this.sorting.tracker.close();
  }

  private begin(): SpillableRows {
    const { ctx, types, tracker, disk } = this.sorting;
    const container = new RowContainer(types, ctx.memory, tracker, disk, LABEL_SORTED_ROWS);
    container.enableSpill('Sort');
    const partition = this.hold(new SpillableRows(container));
    this.partitions.push(partition);
    return partition;
  }

  /** Only row indices are sorted; the rows are stored, and spilled, in input order. */
  private inOrder(partition: SpillableRows): Executor {
    const { inMemory } = partition;
    if (inMemory === undefined) throw new Error('rows must be sorted before their copy is dropped');
    const order = sortedNumbers(this.sorting.ctx, inMemory, this.sorting.keys);
    return operator(() => gathered(partition, order));
  }
}

function* gathered(partition: SpillableRows, order: Int32Array): Rows {
  for (let at = 0; at < order.length; at += MAX_CHUNK_ROWS) {
    const numbers = order.subarray(at, at + MAX_CHUNK_ROWS);
    yield yield* partition.gather(numbers, numbers.length);
  }
}

/**
 * Sort since v8. Rows stay in memory until the quota is exceeded; they are then sorted and spilled
 * as one run. A spill can also be requested during output, and writes the remaining rows. Source:
 * TiDB `executor/sortexec/sort.go`.
 */
class FlaggedSort extends Operator {
  private inMemory = new HeldRows();

  constructor(
    private readonly sorting: Sorting,
    private readonly runs = new SortedRuns(sorting, 'Sort'),
  ) {
    super([sorting.child, runs, sorting.tracker]);
  }

  private *spill(order: Int32Array): Wait<void> {
    const { runs } = this;
    const { ctx, tracker } = this.sorting;
    if (order.length > 0) yield* runs.write(this.inMemory.plain, order);
    if (runs.files.length > 1 && ctx.bugs.has('mem.sortPartitionLost')) runs.files.pop()?.close();
    this.inMemory = new HeldRows();
    tracker.close();
    ctx.memory.audit?.spilled(tracker, this.inMemory.plain.length);
    this.audit('after a spill');
  }

  private audit(point: AuditPoint): void {
    const { ctx, types, tracker } = this.sorting;
    if (ctx.memory.audit === undefined) return;
    const { chunks } = this.inMemory;
    const pointers = ctx.tableBytes.rowPointer * sumOf(chunks, ({ length }) => length);
    ctx.memory.audit.compare('sort', tracker, chunkListBytes(chunks, types) + pointers, point);
  }

  private *read(): Wait<void> {
    const { ctx, child, keys, types, tracker } = this.sorting;
    for (let chunk = yield* child.next(); chunk !== undefined; chunk = yield* child.next()) {
      for (const page of pagesOf(chunk)) {
        ctx.memory.audit?.accepted(tracker, this.runs.action, this.runs.action.needed);
        this.inMemory.add(page);
        yield* tracker.consume(listBytes(page, types) + ctx.tableBytes.rowPointer * page.length);
        if (ctx.bugs.has('mem.spillRequestIgnored')) continue;
        if (this.runs.action.needed)
          yield* this.spill(sortedNumbers(ctx, this.inMemory.plain, keys));
      }
    }
  }

  protected *rows(): Rows {
    const { runs } = this;
    const { ctx, keys } = this.sorting;
    yield* recovering(this.read(), SORT_WORKER, ctx.memory, []);
    this.audit('at the end of its input');
    if (ctx.bugs.has('mem.sortReleasesEarly')) this.sorting.tracker.close();
    let order = sortedNumbers(ctx, this.inMemory.plain, keys);
    while (!runs.action.needed && runs.files.length === 0) {
      if (order.length === 0) return;
      yield take(this.inMemory.plain, order, 0, Math.min(MAX_CHUNK_ROWS, order.length));
      order = order.subarray(MAX_CHUNK_ROWS);
      ctx.memory.audit?.compareAgain(this.sorting.tracker, 'while returning rows');
    }
    yield* this.spill(order);
    yield* concatChunks(runs.merged());
    this.audit('at the end of its output');
  }
}
