import type { Chunk } from '../../chunk.ts';
import type { Holding } from '../../memory/audit/holders.ts';
import type { SqlType } from '../../schema/catalog-type.ts';
import { type Compiled, NO_ROW, type StatementContext } from '../context.ts';
import { withBlockingCalls } from '../expression/blocking-call.ts';
import { type Executor, executorOfChunk, mapChunks, Plan } from '../plan.ts';
import { computeColumn } from '../rows/columns.ts';

/** Computes expressions. Plain column references are passed through without copying. */
export class Projection extends Plan {
  readonly name = 'Projection';
  readonly holds: readonly Holding[] = [];
  /** The child and the columns, if this only selects distinct columns; else undefined. */
  readonly picks: { readonly from: Plan; readonly columns: readonly number[] } | undefined;

  constructor(
    private readonly child: Plan,
    private readonly items: readonly Compiled[],
    override readonly info: string,
  ) {
    super([child]);
    this.types = items.map((item) => item.type);
    const columns = items.flatMap(({ column }) => column ?? []);
    this.picks = new Set(columns).size === items.length ? { from: child, columns } : undefined;
    const reads = columnsRead(items, child.types.length);
    if (reads !== undefined) child.setNeededColumns(reads);
  }

  /** A copy with different EXPLAIN info. */
  described(info: string): Projection {
    return new Projection(this.child, this.items, info).withEstimate(this.estimate);
  }

  override get returnsLongChunks(): boolean {
    return this.child.returnsLongChunks;
  }

  protected start(ctx: StatementContext): Executor {
    const { items } = this;
    const compute = (chunk: Chunk): Chunk => ({
      columns: items.map((item) => computeColumn(ctx, item, chunk)),
      length: chunk.length,
    });
    return mapChunks(this.child.open(ctx), (chunk) => withBlockingCalls(ctx, () => compute(chunk)));
  }
}

/** Which columns the items reference; undefined unless all are plain columns or constants. */
function columnsRead(items: readonly Compiled[], width: number): boolean[] | undefined {
  const reads = new Array<boolean>(width).fill(false);
  for (const { column, constant } of items) {
    if (column !== undefined) reads[column] = true;
    else if (!constant) return undefined;
  }
  return reads;
}

/** One row with no columns, for SELECT without FROM, or no rows at all. */
export class TableDual extends Plan {
  readonly name = 'TableDual';
  readonly holds = [];
  override readonly info: string;

  /** @param rows 1, or 0 for a condition that can never hold */
  constructor(rows: 0 | 1, types: readonly SqlType[] = []) {
    super([], types, rows);
    this.info = `rows:${rows}`;
  }

  protected start(): Executor {
    return executorOfChunk(this.estimate === 0 ? undefined : NO_ROW);
  }
}
