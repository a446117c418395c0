import type { Wait } from '../../../sim/index.ts';
import { MAX_CHUNK_ROWS } from '../../chunk.ts';
import { listBytes } from '../../memory/chunk-bytes.ts';
import { LABEL_SORTED_ROWS } from '../../memory/labels.ts';
import { recovering } from '../../memory/panic.ts';
import { SORT_WORKER } from '../../memory/recover-sites.ts';
import { RowContainer } from '../../memory/row-container.ts';
import type { StatementContext } from '../context.ts';
import { type Executor, operator, Plan, type Rows, rowsOf } from '../plan.ts';
import { pagesOf, take } from '../rows/columns.ts';
import { HeldRows, SpillableRows } from '../rows/spillable-rows.ts';
import { orderText, type SortKey, sortedNumbers } from './order.ts';
import { merged, SortedRuns, type Sorting } from './sorted-runs.ts';

/** Sorts everything. Rows that compare equal keep their order. */
export class Sort extends Plan {
  readonly name = 'Sort';
  override readonly info: string;

  constructor(
    private readonly child: Plan,
    private readonly keys: readonly SortKey[],
  ) {
    super([child]);
    this.info = orderText(keys);
  }

  protected start(ctx: StatementContext): Executor {
    const { id, keys, types } = this;
    const child = this.child.open(ctx);
    const tracker = ctx.memory.newExecutorTracker(id);
    const sorting = { ctx, child, keys, types, tracker, disk: ctx.memory.newDiskTracker(id) };
    return ctx.tableBytes.flaggedSpill ? flaggedSort(sorting) : partitionedSort(sorting);
  }
}

/**
 * A sort that runs as until v7. Its rows are one partition until the quota is exceeded; then that
 * is sorted and written to disk, and another one begun. At the end the partitions are merged.
 * Source: TiDB `executor/sort.go`.
 */
function partitionedSort(sorting: Sorting): Executor {
  const { ctx, child, keys, types, tracker, disk } = sorting;
  const partitions: SpillableRows[] = [];
  function begin(): SpillableRows {
    const container = new RowContainer(types, ctx.memory, tracker, disk, LABEL_SORTED_ROWS);
    container.mayBeSpilled('sort-spill');
    const partition = new SpillableRows(container);
    partitions.push(partition);
    return partition;
  }
  // Only numbers are sorted; the rows stay, and are spilled, in the order in which they came.
  function inOrder(partition: SpillableRows): Executor {
    const { inMemory } = partition;
    if (inMemory === undefined) throw new Error('rows are sorted before they are forgotten');
    const order = sortedNumbers(ctx, inMemory, keys);
    return operator(function* () {
      for (let at = 0; at < order.length; at += MAX_CHUNK_ROWS) {
        const numbers = order.subarray(at, at + MAX_CHUNK_ROWS);
        yield yield* partition.gather(numbers, numbers.length);
      }
    });
  }
  function* rows(): Rows {
    const sorted: Executor[] = [];
    let current = begin();
    for (let chunk = yield* child.next(); chunk !== undefined; chunk = yield* child.next()) {
      for (const page of pagesOf(chunk)) {
        if (yield* current.spilled()) {
          sorted.push(inOrder(current));
          current.forget();
          current = begin();
        }
        yield* current.add(page);
        yield* tracker.consume(ctx.tableBytes.rowPointer * page.length);
      }
    }
    if (sorted.length > 0 && ctx.bugs.has('mem.sortPartitionLost')) partitions.pop()?.close();
    else sorted.push(inOrder(current));
    yield* sorted.length === 1 ? rowsOf(sorted[0] as Executor) : merged(sorting, sorted);
  }
  const close = (): void => {
    for (const partition of partitions) partition.close();
  };
  return operator(rows, child, { close }, tracker);
}

/**
 * A sort that runs as since v8. Its rows stay in memory until the quota is exceeded; then all of
 * them are sorted and written, and it begins anew. It can be told so even while it gives its rows,
 * and writes those that are left. Source: TiDB `executor/sortexec/sort.go`.
 */
function flaggedSort(sorting: Sorting): Executor {
  const { ctx, child, keys, types, tracker } = sorting;
  const runs = new SortedRuns(sorting);
  let held = new HeldRows();
  function* spill(order: Int32Array): Wait<void> {
    if (order.length > 0) yield* runs.write(held.plain, order);
    if (runs.files.length > 1 && ctx.bugs.has('mem.sortPartitionLost')) runs.files.pop()?.close();
    held = new HeldRows();
    tracker.close();
  }
  function* read(): Wait<void> {
    for (let chunk = yield* child.next(); chunk !== undefined; chunk = yield* child.next()) {
      for (const page of pagesOf(chunk)) {
        held.add(page);
        yield* tracker.consume(listBytes(page, types) + ctx.tableBytes.rowPointer * page.length);
        if (runs.action.needed) yield* spill(sortedNumbers(ctx, held.plain, keys));
      }
    }
  }
  function* rows(): Rows {
    yield* recovering(read(), SORT_WORKER, ctx.memory, []);
    let order = sortedNumbers(ctx, held.plain, keys);
    while (!runs.action.needed && runs.files.length === 0) {
      if (order.length === 0) return;
      yield take(held.plain, order, 0, Math.min(MAX_CHUNK_ROWS, order.length));
      order = order.subarray(MAX_CHUNK_ROWS);
    }
    yield* spill(order);
    yield* rowsOf(runs.merged());
  }
  return operator(rows, child, runs, tracker);
}
