import type { Compiled } from '../../../executor/context.ts';
import { SemiJoin } from '../../../executor/join/semi-join.ts';
import { isWrapped, type SqlType } from '../../../schema/catalog-type.ts';
import type { Expression, Query, Select } from '../../ast/ast.ts';
import { allOf, itemNode } from '../../ast/nodes.ts';
import { isPlain, uncorrelatedTypes } from '../rewrite.ts';
import type { PlanResolver, Pool } from '../source.ts';
import { aliasesIn, columnsIn, conjuncts, equalSides, hasSubquery } from '../walk.ts';

/** Keys that must, or must not, occur in the result of an uncorrelated query. */
interface Membership {
  readonly keys: readonly Expression[];
  readonly query: Select;
  readonly anti: boolean;
  readonly isNullAware: boolean;
}

/**
 * Plans EXISTS, NOT EXISTS and NOT IN as semi joins if the subquery is correlated only through
 * equalities. Other subqueries run once per row. Source: TiDB
 * `expressionRewriter.handleExistSubquery`.
 */
export function joinSubqueries(pool: Pool, where: PlanResolver): void {
  if (where.env.outer !== undefined) return;
  for (const condition of [...pool]) {
    const found = membershipOf(condition);
    if (found !== undefined && joinOne(found, where)) pool.delete(condition);
  }
}

function joinOne({ keys, query, anti, isNullAware }: Membership, where: PlanResolver): boolean {
  const { env } = where;
  const types = uncorrelatedTypes(query, env);
  if (types?.length !== keys.length) return false;
  const compiled = keys.map((key) => where.bind(key));
  if (!compiled.every((key, i) => haveSameKeyType(key, types[i] as SqlType))) return false;
  const { plan: right, columns } = env.planQuery(query, { ...env, outer: undefined });
  const pairs = compiled.map((key, i) => `eq(${key.text}, ${columns[i]?.label})`);
  const info = `equal:[${pairs.join(' ')}]`;
  where.plan = new SemiJoin({
    left: where.plan,
    right,
    keys: compiled,
    anti,
    isNullAware,
    info,
  });
  return true;
}

/** Whether equal values of both types have the same key encoding. */
function haveSameKeyType({ type }: Compiled, other: SqlType): boolean {
  if (type.json === true || other.json === true) return false;
  const plain = type.kind === 'int' || (type.kind === 'string' && !type.bytes && !other.bytes);
  const alike = type.kind === other.kind && type.collation === other.collation;
  return plain && alike && isWrapped(type) === isWrapped(other);
}

function membershipOf(condition: Expression): Membership | undefined {
  const negated = condition.kind === 'unary' && condition.operator === 'NOT';
  const inner = negated ? condition.operand : condition;
  if (inner.kind === 'exists') return decorrelated(inner.query, negated);
  if (inner.kind !== 'in-subquery' || inner.negated === negated) return undefined;
  const { operand, query } = inner;
  if (operand.kind === 'row' || hasSubquery(operand) || query.kind !== 'select') return undefined;
  return { keys: [operand], query, anti: true, isNullAware: true };
}

/** Decorrelates EXISTS: the columns equated with outer ones become the subquery's output. */
function decorrelated(query: Query, anti: boolean): Membership | undefined {
  if (query.kind !== 'select' || query.from === undefined || !isPlain(query)) return undefined;
  const tables = new Set(aliasesIn(query.from));
  const isOwn = (node: Expression): boolean =>
    columnsIn(node).every(({ table }) => table === undefined || tables.has(table.toLowerCase()));
  const isForeign = (node: Expression): boolean =>
    columnsIn(node).length > 0 &&
    columnsIn(node).every(({ table = '' }) => table !== '' && !tables.has(table.toLowerCase()));
  const keys: Expression[] = [];
  const own: Expression[] = [];
  const rest: Expression[] = [];
  for (const condition of conjuncts(query.where)) {
    const sides: Expression[] = equalSides(condition);
    const [outer, inner] = [sides.find(isForeign), sides.find(isOwn)];
    if (isOwn(condition)) rest.push(condition);
    else if (outer === undefined || inner === undefined) return undefined;
    else {
      keys.push(outer);
      own.push(inner);
    }
  }
  if (keys.length === 0 || hasSubquery(keys)) return undefined;
  const items = own.map((expression) => itemNode(expression));
  const inner: Select = { ...query, items, where: allOf(rest), orderBy: [] };
  return { keys, query: inner, anti, isNullAware: false };
}
