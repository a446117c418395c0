import type { Compiled } from '../executor/context.ts';
import { constant } from '../executor/expression/expression-constant.ts';
import { NULL_TYPE } from '../schema/catalog-type.ts';
import type { ColumnReference, QueryExpression, SelectExpression } from '../sql/ast/ast.ts';
import { itemNamed } from './clause-names.ts';
import { OuterQuery, PlanState, ScopeResolver } from './scope.ts';

/** The outer columns that a subquery references, found by planning it. */
export function outerColumnsOf(
  query: QueryExpression,
  items: readonly SelectExpression[],
  { env, scope }: ScopeResolver,
): readonly ColumnReference[] {
  const { memo } = env.state;
  const known = memo.outerColumns.get(query);
  if (known !== undefined) return known;
  const columns: ColumnReference[] = [];
  class Mentions extends ScopeResolver {
    override resolveForSubquery(reference: ColumnReference): Compiled | undefined {
      const column = this.ownColumn(reference);
      if (column !== undefined) columns.push(reference);
      return column ?? (itemNamed(reference, items) && constant(NULL_TYPE, () => null));
    }
  }
  const outer = new OuterQuery(new Mentions(env, scope));
  env.planQuery(query, { ...env, state: new PlanState(memo), texts: undefined, outer });
  memo.outerColumns.set(query, columns);
  return columns;
}
