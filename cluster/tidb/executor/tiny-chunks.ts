/** Fault points that make small tables cross the boundaries of chunks and batches. */
import { columnView } from '../../shared/columns/column-view.ts';
import { fire } from '../../shared/fault-points.ts';
import type { Rng, Wait } from '../../sim/index.ts';
import type { Chunk } from '../chunk.ts';
import type { StatementContext } from './context.ts';
import type { Executor } from './plan.ts';

/** A kept chunk is tracked at its full capacity, so many more would exceed any quota. */
const MAX_CUTS = 4;
/** Where a breach is a panic, chunks are cut only below this fraction of the quota. */
const SAFE_SHARE = 1 / 8;
const MAX_FIRST_BATCH = 8;

/** `sql.tiny-chunk`: an operator returns its first rows in more chunks than necessary. */
export function withTinyChunks(ctx: StatementContext, executor: Executor): Executor {
  const point = fire(ctx.memory.process.world, 'sql.tiny-chunk');
  return point === undefined ? executor : new CutChunks(ctx, executor, point.rng);
}

/**
 * `sql.tiny-batch`: the rows in the next batch of a lookup. They double from batch to batch, as in
 * TiDB, so the number of requests stays small.
 */
export function batchSizes(ctx: StatementContext, largest: number, first = largest): () => number {
  const point = fire(ctx.memory.process.world, 'sql.tiny-batch');
  let next = point === undefined ? first : 1 + point.rng.nextInt(MAX_FIRST_BATCH);
  return () => {
    const rows = next;
    next = Math.min(largest, 2 * rows);
    return rows;
  };
}

class CutChunks implements Executor {
  private rest: Chunk | undefined = undefined;
  private cuts = 0;

  constructor(
    private readonly ctx: StatementContext,
    private readonly input: Executor,
    private readonly rng: Rng,
  ) {}

  *next(): Wait<Chunk | undefined> {
    const chunk = this.rest ?? (yield* this.input.next());
    this.rest = undefined;
    if (chunk === undefined || chunk.length === 1 || !this.mayCut()) return chunk;
    this.cuts++;
    const rows = this.rng.chance(1, 3) ? 1 : 1 + this.rng.nextInt(chunk.length - 1);
    const part = (start: number, length: number): Chunk => ({
      columns: chunk.columns.map((column) => columnView(column, start, length)),
      length,
    });
    this.rest = part(rows, chunk.length - rows);
    return part(0, rows);
  }

  close(): void {
    this.rest = undefined;
    this.input.close();
  }

  private mayCut(): boolean {
    const { profile, quota, consumed } = this.ctx.memory;
    const isSafe =
      profile.memory.quotaError === 'typed' || quota <= 0 || consumed < SAFE_SHARE * quota;
    return isSafe && this.cuts < MAX_CUTS;
  }
}
