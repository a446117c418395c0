import { ER } from '../../../../base/error-codes.ts';
import { SqlError } from '../../../shared/errors.ts';
import { take } from '../../row-buffer.ts';
import type { SqlType } from '../../schema/catalog-type.ts';
import { type Compiled, constantValue, type StatementContext } from '../context.ts';
import {
  beforePruning,
  type Executor,
  executorOfChunk,
  operator,
  Plan,
  type Rows,
  selectColumns,
} from '../plan.ts';

/** LIMIT count OFFSET offset, evaluated at execution time. */
export interface RowWindow {
  readonly count: Compiled;
  readonly offset: Compiled | undefined;
}

/** Evaluates a LIMIT. Throws 1210 for a value that is not a row count. */
export function windowOf(ctx: StatementContext, window: RowWindow) {
  const offset = window.offset === undefined ? 0 : rowCount(ctx, window.offset);
  return { offset, count: rowCount(ctx, window.count) };
}

function rowCount(ctx: StatementContext, compiled: Compiled): number {
  const value = constantValue(compiled, ctx);
  const isWhole = !ctx.session.profile.sql.limitIsNumber || compiled.type.kind === 'int';
  if (isWhole && typeof value === 'number' && value >>> 0 === value) return value;
  const count = isWhole && /^\d+$/.test(String(value)) ? Number(value) : undefined;
  if (count === undefined) throw new SqlError(ER.WRONG_ARGUMENTS, 'Incorrect arguments to LIMIT');
  return Math.min(count, Number.MAX_SAFE_INTEGER);
}

/** LIMIT: returns a range of the input rows, in input order. */
export class Limit extends Plan {
  readonly name = 'Limit';
  readonly holds = [];
  /** The child's columns that the parent needs; undefined for all. */
  private output: readonly number[] | undefined = undefined;

  constructor(
    private readonly child: Plan,
    private readonly window: RowWindow,
    override readonly info: string,
  ) {
    super([child]);
    this.estimate = Math.min(child.estimate, 1);
  }

  override pruneColumns(columns: readonly number[]): boolean {
    if (!this.child.pruneColumns(columns)) this.output = beforePruning(this.output, columns);
    this.types = columns.map((at) => this.types[at] as SqlType);
    return true;
  }

  protected start(ctx: StatementContext): Executor {
    const { offset, count } = windowOf(ctx, this.window);
    if (count === 0) return executorOfChunk();
    return limited(selectColumns(this.child.open(ctx), this.output), offset, count);
  }
}

/** Skips `offset` rows, then returns `count`. */
export function limited(child: Executor, offset: number, count: number): Executor {
  return operator(() => limitedRows(child, offset, count), child);
}

function* limitedRows(child: Executor, offset: number, count: number): Rows {
  let [skip, left] = [offset, count];
  while (left > 0) {
    const chunk = yield* child.next();
    if (chunk === undefined) return;
    const from = Math.min(skip, chunk.length);
    const kept = Math.min(left, chunk.length - from);
    skip -= from;
    left -= kept;
    yield kept === chunk.length ? chunk : take(chunk, undefined, from, kept);
  }
  child.close();
}
