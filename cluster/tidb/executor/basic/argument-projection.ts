import type { Column } from '../../../shared/columns/column.ts';
import { type Chunk, MAX_CHUNK_ROWS } from '../../chunk.ts';
import { columnBytes, decodedChunkBytes, sumOf } from '../../memory/chunk-bytes.ts';
import type { Tracker } from '../../memory/tracker.ts';
import type { SqlType } from '../../schema/catalog-type.ts';
import { type Aggregate, typesWithSumCasts } from '../aggregate/aggregate.ts';
import type { Compiled, StatementContext } from '../context.ts';
import { type Executor, operator, type Plan, type Rows } from '../plan.ts';
import { pagesOf } from '../rows/columns.ts';
import { Projection } from './projection.ts';

/**
 * The Projection that computes the arguments of an aggregation. Its workers take turns, and each
 * keeps its last chunk. With few estimated rows it has no workers, and writes into its parent's
 * chunk. Source: TiDB `InjectProjBelowAgg`, `ProjectionExec.parallelExecute`.
 */
export class ArgumentProjection extends Projection {
  override readonly holds = ['projected-chunks'] as const;
  /** Positions of the arguments that are plain columns, and so are in the input chunk too. */
  private readonly copied: readonly number[];
  /** The types of those columns, followed by the types of the output chunk. */
  private readonly heldTypes: readonly SqlType[];

  constructor(
    child: Plan,
    items: readonly Compiled[],
    info: string,
    aggregates: readonly Aggregate[],
  ) {
    super(child, items, info);
    this.copied = items.flatMap(({ column }, at) => (column === undefined ? [] : [at]));
    const inputTypes = this.copied.map((at) => this.types[at] as SqlType);
    this.heldTypes = [...inputTypes, ...typesWithSumCasts(this.types, aggregates)];
  }

  protected override start(ctx: StatementContext): Executor {
    const projected = super.start(ctx);
    if (this.estimate < MAX_CHUNK_ROWS) return projected;
    const tracker = ctx.memory.newExecutorTracker(this.id);
    return operator(() => this.rows(ctx, projected, tracker), projected, tracker);
  }

  private *rows(ctx: StatementContext, projected: Executor, tracker: Tracker): Rows {
    const { session, costs, tableBytes } = ctx;
    const full = sumOf(this.heldTypes, (type) => columnBytes(type, MAX_CHUNK_ROWS, 0));
    const initial = session.hasFullChunks === true ? Math.ceil(full * costs.bufferScale) : 0;
    const byWorker = new Array<number>(ctx.variable('tidb_executor_concurrency')).fill(initial);
    yield* tracker.consume(initial * byWorker.length);
    let turn = 0;
    let rows = 0;
    for (
      let chunk = yield* projected.next();
      chunk !== undefined;
      chunk = yield* projected.next()
    ) {
      for (const page of pagesOf(chunk)) {
        const worker = turn++ % byWorker.length;
        const growth = Math.max(0, this.bytesOf(ctx, page) - (byWorker[worker] as number));
        (byWorker[worker] as number) += growth;
        yield* tracker.consume(growth);
      }
      rows += chunk.length;
      if (rows >= MAX_CHUNK_ROWS) session.hasFullChunks = tableBytes.reusesChunks;
      yield chunk;
    }
    const held = sumOf(byWorker, (bytes) => bytes);
    ctx.memory.audit?.compare('projected-chunks', tracker, held, 'at the end of its output');
  }

  private bytesOf({ costs }: StatementContext, { columns, length }: Chunk): number {
    const input = this.copied.map((at) => columns[at] as Column);
    const both = { columns: [...input, ...columns], length };
    return Math.ceil(decodedChunkBytes(both, this.heldTypes) * costs.bufferScale);
  }
}
