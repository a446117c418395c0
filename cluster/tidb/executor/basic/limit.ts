import { SqlError } from '../../../shared/errors.ts';
import type { SqlType } from '../../schema/catalog-type.ts';
import { type Compiled, constantValue, type StatementContext } from '../context.ts';
import { type Executor, operator, Plan, picked, type Rows, ready } from '../plan.ts';
import { take } from '../rows/columns.ts';

/** LIMIT count OFFSET offset, known when the statement runs. */
export interface RowWindow {
  readonly count: Compiled;
  readonly offset: Compiled | undefined;
}

/** The numbers of a LIMIT. Throws 1210 for a value that is not a count. */
export function windowOf(ctx: StatementContext, window: RowWindow) {
  const offset = window.offset === undefined ? 0 : rowCount(ctx, window.offset);
  return { offset, count: rowCount(ctx, window.count) };
}

function rowCount(ctx: StatementContext, compiled: Compiled): number {
  const value = constantValue(compiled, ctx);
  const isWhole = !ctx.session.profile.sql.limitIsNumber || compiled.type.kind === 'int';
  if (isWhole && typeof value === 'number' && value >>> 0 === value) return value;
  const count = isWhole && /^\d+$/.test(String(value)) ? Number(value) : undefined;
  if (count === undefined) throw new SqlError(1210, 'Incorrect arguments to LIMIT');
  return Math.min(count, Number.MAX_SAFE_INTEGER);
}

/** Passes on a window of the rows, in the order in which they come. */
export class Limit extends Plan {
  readonly name = 'Limit';
  /** Columns of its child that the operator above asks for; undefined: all. */
  private given: readonly number[] | undefined = undefined;

  constructor(
    private readonly child: Plan,
    private readonly window: RowWindow,
    override readonly info: string,
  ) {
    super([child]);
    this.estimate = Math.min(child.estimate, 1);
  }

  override giveOnly(columns: readonly number[]): boolean {
    if (!this.child.giveOnly(columns)) this.given = columns;
    this.types = columns.map((at) => this.types[at] as SqlType);
    return true;
  }

  protected start(ctx: StatementContext): Executor {
    const { offset, count } = windowOf(ctx, this.window);
    if (count === 0) return ready();
    return limited(picked(this.child.open(ctx), this.given), offset, count);
  }
}

/** Skips `offset` rows, then gives `count`. */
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
