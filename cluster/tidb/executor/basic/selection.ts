import type { Column } from '../../../shared/columns/column.ts';
import { hasNull } from '../../../shared/columns/column-nulls.ts';
import type { Chunk } from '../../chunk.ts';
import { take } from '../../row-buffer.ts';
import type { Compiled, StatementContext } from '../context.ts';
import { withBlockingCalls } from '../expression/blocking-call.ts';
import { truth } from '../expression/coerce.ts';
import { type Executor, mapChunks, Plan } from '../plan.ts';

/** Returns the rows for which every condition is true. */
export class Selection extends Plan {
  readonly name = 'Selection';
  readonly holds = [];

  constructor(
    private readonly child: Plan,
    private readonly conditions: readonly Compiled[],
    override readonly info: string,
  ) {
    super([child]);
    this.estimate = child.estimate * 0.8;
  }

  protected start(ctx: StatementContext): Executor {
    const filter = (chunk: Chunk) => filterChunk(ctx, chunk, this.conditions);
    return mapChunks(this.child.open(ctx), (chunk) => withBlockingCalls(ctx, () => filter(chunk)));
  }
}

export function filterChunk(
  ctx: StatementContext,
  chunk: Chunk,
  conditions: readonly Compiled[],
): Chunk {
  if (conditions.every((condition) => holdsThroughout(condition, chunk))) return chunk;
  const rows = new Int32Array(chunk.length);
  const count = selectRows(ctx, chunk, conditions, rows);
  return count === chunk.length ? chunk : take(chunk, rows, 0, count);
}

/** Whether a condition is IS NOT NULL of a column that has no NULL in this chunk. */
function holdsThroughout({ notNull }: Compiled, { columns, length }: Chunk): boolean {
  return notNull !== undefined && !hasNull(columns[notNull] as Column, length);
}

/** Writes the indices of the rows that satisfy every condition into `rows`; returns the count. */
export function selectRows(
  ctx: StatementContext,
  chunk: Chunk,
  conditions: readonly Compiled[],
  rows: Int32Array,
): number {
  let count = 0;
  for (let row = 0; row < chunk.length; row++) {
    let passes = true;
    for (let i = 0; i < conditions.length && passes; i++) {
      const { evaluate, type } = conditions[i] as Compiled;
      passes = truth(evaluate(ctx, chunk, row), type, ctx) === true;
    }
    if (passes) rows[count++] = row;
  }
  return count;
}
