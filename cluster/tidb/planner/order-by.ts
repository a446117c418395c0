import type { RowWindow } from '../executor/basic/limit.ts';
import type { Compiled } from '../executor/context.ts';
import { toInteger } from '../executor/expression/coerce.ts';
import { ofOne } from '../executor/expression/expression-constant.ts';
import type { Plan } from '../executor/plan.ts';
import type { SortKey } from '../executor/sort/order.ts';
import { Sort } from '../executor/sort/sort.ts';
import { TopN } from '../executor/sort/top-n.ts';
import { BIGINT } from '../schema/catalog-type.ts';
import type { Expression, RowLimit as LimitClause, Select } from '../sql/ast/ast.ts';
import { isPure } from '../sql/ast/walk.ts';
import { inClause } from './clause.ts';
import { type PushedLimit, withLimit } from './reading/table-leaf.ts';
import { type PlanEnvironment, ScopeResolver } from './scope.ts';
import type { PlanResolver } from './source.ts';

/**
 * TopN is pushed down only if it keeps less than this fraction of the rows, because 15 coprocessor
 * workers share the cost. Source: TiDB `getPlanCostVer24PhysicalTopN`.
 */
const MAX_PUSHED_FRACTION = 14 / 15;

/**
 * Plans ORDER BY and LIMIT over a resolver's plan. It uses a key's order if there is one, and
 * pushes TopN or Limit down to the stores where it can.
 */
export function sortAndLimit(
  query: Pick<Select, 'orderBy' | 'limit'>,
  resolver: PlanResolver,
): Plan {
  const keys = query.orderBy.map(({ expression, descending }) => ({
    compiled: inClause('order clause', () => ranked(resolver.bind(expression))),
    descending,
  }));
  const { plan, leaf, env } = resolver;
  const limit = query.limit && pushedLimit(plan, query.limit, env);
  const ascending = keys.every(({ descending }) => !descending);
  // Without FROM there is a single row, with no column to sort by.
  const isSorted = keys.length === 0 || plan.types.length === 0;
  if (isSorted || (ascending && plan.isOrderedBy(keys.map(({ compiled }) => compiled.column)))) {
    return limit === undefined ? plan : (leaf?.limited(limit) ?? withLimit(plan, limit));
  }
  const inKeyOrder = leaf?.ordered(keys, limit);
  if (inKeyOrder !== undefined) return inKeyOrder;
  if (limit === undefined) return new Sort(plan, keys);
  const { estimate } = limit.pushed;
  const isWorthPushing = estimate < MAX_PUSHED_FRACTION * plan.estimate || plan.estimate <= 1;
  const pure = query.orderBy.every(({ expression }) => isPure(expression));
  const top = pure && isWorthPushing ? leaf?.top(keys, limit) : undefined;
  return new TopN(top ?? plan, keys, limit.window, limit.text).withEstimate(estimate);
}

/** An ENUM sorts by member index. */
function ranked(key: Compiled): Compiled {
  if (key.type.members === undefined) return key;
  return { ...key, ...ofOne(BIGINT, key, (value, ctx) => toInteger(value, key.type, ctx)) };
}

function pushedLimit(plan: Plan, limit: LimitClause, env: PlanEnvironment): PushedLimit {
  const window = windowFor(limit, env);
  const { offset, count } = window;
  const last = Number(offset?.text ?? 0) + Number(count.text);
  return {
    window,
    text: `offset:${offset?.text ?? 0}, count:${count.text}`,
    pushed: {
      info: `offset:0, count:${last}`,
      estimate: Math.min(plan.estimate, wantedRows(limit)),
    },
  };
}

/** Compiles a LIMIT clause. */
export function windowFor({ offset, count }: LimitClause, env: PlanEnvironment): RowWindow {
  const resolver = new ScopeResolver(env, []);
  const bound = offset === undefined ? undefined : resolver.bind(offset);
  return { count: resolver.bind(count), offset: bound };
}

/** Estimated offset + count; at least 1, since a parameter counts as 0. */
function wantedRows({ offset, count }: LimitClause): number {
  const value = (expression: Expression | undefined): number =>
    expression?.kind === 'literal' ? Number(expression.value) : 0;
  return Math.max(1, value(offset) + value(count));
}

export function ascending(compiled: Compiled): SortKey {
  return { compiled, descending: false };
}
