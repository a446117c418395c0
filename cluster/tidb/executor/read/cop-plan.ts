/**
 * The operators that a reader pushes down to the stores. The planner chooses them,
 * `ReaderOptions.pushed` carries them, and `cop-program.ts` compiles them into a request's program.
 *
 * ```
 *   scan ── selection ── one of: partial aggregation, TopN, limit
 * ```
 *
 * Expressions refer to the reader's columns: column `i` is `ReaderOptions.positions[i]`. They must
 * be pure, so no subqueries, user variables or functions with side effects. Literals, parameters
 * and correlated columns are allowed, because they are constant while the reader is open.
 *
 * What the reader returns, and what its parent must still do:
 *
 * - selection: the matching rows; nothing.
 * - `hash-agg`, `stream-agg`: per region and group, the keys followed by each aggregate's
 *   `partialTypes` columns; merge them with `finalAggregate`, grouped by columns `0 … keys-1`.
 * - `top-n`: the first `offset + count` rows of each region; the same TopN.
 * - `limit`: at most `offset + count` rows of each region; the same Limit.
 *
 * `stream-agg` requires the keys to be a prefix of the scan order. Its groups come in that order,
 * across regions too if `keepOrder` is set. An aggregation without keys is also a `stream-agg`, and
 * returns one row per non-empty region. Source: TiDB `planner/core/task.go` (`attach2Task` of each
 * operator), tipb `Executor`.
 */
import type { Aggregate } from '../aggregate/aggregate.ts';
import type { RowWindow } from '../basic/limit.ts';
import type { Compiled } from '../context.ts';
import type { SortKey } from '../sort/order.ts';

/** A pushed-down operator, as EXPLAIN shows it. */
interface CopExecutor {
  /** `operator info`. */
  readonly info: string;
  /** Estimated row count over all regions. */
  readonly estimate: number;
}

/** Returns the rows for which every condition is true. */
export interface CopSelection extends CopExecutor {
  readonly conditions: readonly Compiled[];
}

/** A partial aggregation; no aggregate may be DISTINCT, and GROUP_CONCAT has no partial form. */
export interface CopAggregation extends CopExecutor {
  readonly kind: 'hash-agg' | 'stream-agg';
  readonly keys: readonly Compiled[];
  readonly aggregates: readonly Aggregate[];
}

/** ORDER BY with LIMIT. */
export interface CopTopN extends CopExecutor {
  readonly kind: 'top-n';
  readonly keys: readonly SortKey[];
  readonly window: RowWindow;
}

/** The first rows of the scan. */
export interface CopLimit extends CopExecutor {
  readonly kind: 'limit';
  readonly window: RowWindow;
}

export interface CopPlan {
  readonly selection: CopSelection | undefined;
  readonly top: CopAggregation | CopTopN | CopLimit | undefined;
}
