import type { RowWindow } from '../../executor/basic/limit.ts';
import type { Compiled } from '../../executor/context.ts';
import { toInteger } from '../../executor/expression/coerce.ts';
import { ofOne } from '../../executor/expression/expression-constant.ts';
import type { Plan } from '../../executor/plan.ts';
import type { SortKey } from '../../executor/sort/order.ts';
import { Sort } from '../../executor/sort/sort.ts';
import { TopN } from '../../executor/sort/top-n.ts';
import { BIGINT } from '../../schema/catalog-type.ts';
import type { Expression, Limit as LimitClause, Select } from '../ast/ast.ts';
import { inClause } from './clause.ts';
import { cutOff, type PushedLimit } from './reading/table-leaf.ts';
import { type PlanEnvironment, ScopeResolver } from './scope.ts';
import type { PlanResolver } from './source.ts';
import { isPure } from './walk.ts';

/**
 * Stores sort for a LIMIT if they leave out more than this part of the rows: 15 of them share what
 * the node would do alone. Source: TiDB `getPlanCostVer24PhysicalTopN`.
 */
const PUSHED_PART = 14 / 15;

/**
 * Puts the rows of a resolver's plan in order and keeps the first of them. A key's own order is
 * used where there is one; stores sort and cut down their part where they can.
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
  // Without FROM there is one row, which has no column to be sorted with.
  const isSorted = keys.length === 0 || plan.types.length === 0;
  if (isSorted || (ascending && plan.isOrderedBy(keys.map(({ compiled }) => compiled.column)))) {
    return limit === undefined ? plan : (leaf?.limited(limit) ?? cutOff(plan, limit));
  }
  const inKeyOrder = leaf?.ordered(keys, limit);
  if (inKeyOrder !== undefined) return inKeyOrder;
  if (limit === undefined) return new Sort(plan, keys);
  const { estimate } = limit.pushed;
  const pays = estimate < PUSHED_PART * plan.estimate || plan.estimate <= 1;
  const pure = query.orderBy.every(({ expression }) => isPure(expression));
  const top = pure && pays ? leaf?.top(keys, limit) : undefined;
  return new TopN(top ?? plan, keys, limit.window, limit.text).withEstimate(estimate);
}

/** An ENUM is sorted by the places of its members. */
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

/** LIMIT, ready to run. */
export function windowFor({ offset, count }: LimitClause, env: PlanEnvironment): RowWindow {
  const resolver = new ScopeResolver(env, []);
  const bound = offset === undefined ? undefined : resolver.bind(offset);
  return { count: resolver.bind(count), offset: bound };
}

/** Rows up to the end of the window; a parameter is taken for 1. */
function wantedRows({ offset, count }: LimitClause): number {
  const value = (expression: Expression | undefined): number =>
    expression?.kind === 'literal' ? Number(expression.value) : 0;
  return Math.max(1, value(offset) + value(count));
}

export function ascending(compiled: Compiled): SortKey {
  return { compiled, descending: false };
}
