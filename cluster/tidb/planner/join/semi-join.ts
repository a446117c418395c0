import { HashJoin } from '../../executor/join/hash-join.ts';
import { SEMI_JOIN_SELECTIVITY, SemiJoin } from '../../executor/join/semi-join.ts';
import type { Expression, QueryExpression } from '../../sql/ast/ast.ts';
import { columnsIn, hasSubquery, rebuilt } from '../../sql/ast/walk.ts';
import { isPlain, uncorrelatedTypes } from '../rewrite.ts';
import { ScopeResolver } from '../scope.ts';
import type { PlanResolver, Pool } from '../source.ts';
import {
  correlationOf,
  type Decorrelated,
  innerColumn,
  isJoinable,
  planInner,
  returning,
} from './correlation.ts';

/** A condition that keeps the rows which have, or do not have, a match in a query. */
interface Membership extends Decorrelated {
  /** Further conditions for a match, on the outer row and the columns of the query. */
  readonly other: readonly Expression[];
  readonly anti: boolean;
  readonly isNullAware: boolean;
}

const ALIAS = 'exists';

/**
 * Plans EXISTS and NOT EXISTS as semi joins if the subquery is correlated through at least one
 * equality, and NOT IN if it is uncorrelated. Source: TiDB
 * `expressionRewriter.handleExistSubquery`.
 */
export function joinSubqueries(pool: Pool, where: PlanResolver): void {
  if (where.env.outer !== undefined) return;
  for (const condition of [...pool]) {
    const found = membershipOf(condition, where);
    if (found === undefined || !isJoinable(found, where)) continue;
    where.plan = found.other.length === 0 ? byKeys(found, where) : byRows(found, where);
    pool.delete(condition);
  }
}

/** Without other conditions, only the distinct keys of the subquery matter. */
function byKeys({ keys, query, anti, isNullAware }: Membership, where: PlanResolver): SemiJoin {
  const { env } = where;
  const compiled = keys.map((key) => where.bind(key));
  const { plan: right, columns } = env.planQuery(query, env);
  const pairs = compiled.map((key, i) => `eq(${key.text}, ${columns[i]?.label})`);
  const info = `equal:[${pairs.join(' ')}]`;
  return new SemiJoin({ left: where.plan, right, keys: compiled, anti, isNullAware, info });
}

function byRows({ keys, query, other, anti }: Membership, where: PlanResolver): HashJoin {
  const { env, plan: left } = where;
  const { plan: right, scope } = planInner(query, ALIAS, env);
  const inner = new ScopeResolver(env, scope);
  const both = new ScopeResolver(env, [...where.scope, ...scope]);
  const equal = keys.map((key, i) => ({
    left: where.bind(key),
    right: inner.bind(innerColumn(ALIAS, i)),
  }));
  const pairs = equal.map((pair) => `eq(${pair.left.text}, ${pair.right.text})`);
  return new HashJoin({
    type: anti ? 'anti semi' : 'semi',
    left,
    right,
    equal,
    other: other.map((condition) => both.bind(condition)),
    info: `equal:[${pairs.join(' ')}], other cond:${both.describe(other)}`,
  }).withEstimate(left.estimate * SEMI_JOIN_SELECTIVITY);
}

function membershipOf(condition: Expression, where: PlanResolver): Membership | undefined {
  const negated = condition.kind === 'unary' && condition.operator === 'NOT';
  const inner = negated ? condition.operand : condition;
  if (inner.kind === 'exists') return existence(inner.query, negated, where);
  if (inner.kind !== 'in-subquery' || inner.negated === negated) return undefined;
  const { operand, query } = inner;
  if (operand.kind === 'row' || hasSubquery(operand) || query.kind !== 'select') return undefined;
  if (uncorrelatedTypes(query, where.env)?.length !== 1) return undefined;
  return { keys: [operand], query, other: [], anti: true, isNullAware: true };
}

/** Decorrelates EXISTS: the subquery returns the columns that its correlated conditions read. */
function existence(
  query: QueryExpression,
  anti: boolean,
  where: PlanResolver,
): Membership | undefined {
  if (query.kind !== 'select' || !isPlain(query)) return undefined;
  const correlation = correlationOf(query, where);
  if (correlation === undefined) return undefined;
  const { keys, innerKeys, isOuter } = correlation;
  const columns = columnsIn(correlation.other).filter((column) => !isOuter(column));
  const other = rebuilt(correlation.other, (node) => {
    const at = node.kind === 'column' ? columns.indexOf(node) : -1;
    return at < 0 ? undefined : innerColumn(ALIAS, keys.length + at);
  });
  const inner = returning(correlation.query, [...innerKeys, ...columns]);
  return { keys, query: inner, other, anti, isNullAware: false };
}
