import { SqlError } from '../../shared/errors.ts';
import type { SqlType } from '../schema/catalog-type.ts';
import type {
  DerivedTable,
  Expression,
  JoinClause,
  QueryExpression,
  Select,
} from '../sql/ast/ast.ts';
import {
  allOf,
  binaryNode,
  columnNode,
  innerJoin,
  isNotNull,
  itemNode,
  limitNode,
  selectNode,
} from '../sql/ast/nodes.ts';
import {
  aggregatesIn,
  aliasesIn,
  columnsIn,
  conjuncts,
  hasSubquery,
  rebuilt,
  windowsIn,
} from '../sql/ast/walk.ts';
import { type PlanEnvironment, PlanState } from './scope.ts';
import type { Pool } from './source.ts';

/** Prefix of internal names, which SQL cannot spell. Their columns are excluded from `*`. */
export const HIDDEN = '#';

/** Rewrites a query to an equivalent, cheaper form. Correlated subqueries are left unchanged. */
export function rewritten(select: Select, env: PlanEnvironment): Select {
  if (select.from === undefined || env.outer !== undefined) return select;
  const { rewritten: known } = env.state.memo;
  const form = known.get(select) ?? eliminateMaxMin(withJoinedSubqueries(select, env), env);
  known.set(select, form);
  return form;
}

/**
 * Rewrites `x IN (SELECT y …)` to an inner join with the distinct values of y, so that it can be
 * reordered. Source: TiDB `expressionRewriter.handleInSubquery`.
 */
function withJoinedSubqueries(select: Select, env: PlanEnvironment): Select {
  const rest: Expression[] = [];
  let { from } = select;
  for (const [i, condition] of conjuncts(select.where).entries()) {
    const isIn = condition.kind === 'in-subquery' && !condition.negated;
    const plain = isIn && condition.operand.kind !== 'row' && !hasSubquery(condition.operand);
    if (!plain || from === undefined || !returnsIntegers(condition.query, env)) {
      rest.push(condition);
      continue;
    }
    const alias = `${HIDDEN}in${i}`;
    const on = binaryNode('=', condition.operand, columnNode(HIDDEN, alias));
    from = innerJoin(from, hiddenTable(distinctRows(condition.query), alias), on);
  }
  return from === select.from ? select : { ...select, from, where: allOf(rest) };
}

/** Only integers are safe: with other types, two distinct values may equal the same one. */
function returnsIntegers(query: QueryExpression, env: PlanEnvironment): boolean {
  const [type, ...more] = uncorrelatedTypes(query, env) ?? [];
  return more.length === 0 && type?.kind === 'int';
}

/** The column types of a subquery; undefined if it is correlated. */
export function uncorrelatedTypes(
  query: QueryExpression,
  env: PlanEnvironment,
): readonly SqlType[] | undefined {
  const { types: known } = env.state.memo;
  if (!known.has(query)) known.set(query, learnTypes(query, env));
  return known.get(query);
}

function learnTypes(query: QueryExpression, env: PlanEnvironment): readonly SqlType[] | undefined {
  const state = new PlanState(env.state.memo);
  try {
    const alone = { ...env, outer: undefined, texts: undefined, state };
    const { types } = env.planQuery(query, alone).plan;
    return state.volatile ? undefined : types;
  } catch (error) {
    if (error instanceof SqlError) return undefined;
    throw error;
  }
}

function distinctRows(query: QueryExpression): QueryExpression {
  if (query.kind === 'select' && isPlain(query)) return { ...query, distinct: true };
  const items = [itemNode(columnNode(HIDDEN, HIDDEN))];
  return selectNode({ distinct: true, items, from: hiddenTable(query) });
}

/** Wraps a one-column query as a derived table. */
function hiddenTable(query: QueryExpression, alias = HIDDEN): DerivedTable {
  return { kind: 'derived', query, alias, columns: [HIDDEN] };
}

/** Whether each row that passes FROM and WHERE gives exactly one result row. */
export function isPlain(select: Select): boolean {
  const { distinct, groupBy, having, limit, items } = select;
  const whole = !distinct && groupBy.length === 0 && having === undefined && limit === undefined;
  return whole && aggregatesIn(items).length === 0 && windowsIn(items).length === 0;
}

/**
 * Rewrites a query's only MIN or MAX to ORDER BY … LIMIT 1. Source: TiDB
 * `rule_max_min_eliminate.go`.
 */
function eliminateMaxMin(select: Select, env: PlanEnvironment): Select {
  const { items, from, where, groupBy, having, orderBy, lock } = select;
  const [call, ...more] = aggregatesIn([items, orderBy]);
  const column = call?.args[0];
  const extreme = call?.name === 'MAX' || call?.name === 'MIN';
  if (!extreme || column?.kind !== 'column' || more.length > 0 || groupBy.length > 0) return select;
  const others = columnsIn([items, orderBy]).length > 1 || hasSubquery([items, orderBy, where]);
  if (others || having !== undefined || lock !== undefined) return select;
  const first = selectNode({
    items: [itemNode(column)],
    from,
    where: allOf([...conjuncts(where), isNotNull(column)]),
    orderBy: [{ expression: column, descending: call?.name === 'MAX' }],
    limit: limitNode(1),
  });
  // An ENUM sorts by member index, but MIN and MAX compare it as a string.
  if (uncorrelatedTypes(first, env)?.[0]?.members !== undefined) return select;
  const value = columnNode(HIDDEN, HIDDEN);
  const ofValue = rebuilt(items, ({ kind }) => (kind === 'column' ? value : undefined));
  return { ...select, items: ofValue, from: hiddenTable(first), where: undefined };
}

/**
 * Converts an outer join to an inner join if WHERE rejects all NULL-extended rows. Source: TiDB
 * `rule_outer_to_inner_join.go`.
 */
export function simplifyOuterJoin(join: JoinClause, pool: Pool): JoinClause {
  if (join.type === 'inner' || join.natural || join.using.length > 0) return join;
  const optional = new Set(aliasesIn(join.type === 'left' ? join.right : join.left));
  const rejectsPadding = [...pool].some((condition) => rejectsNull(condition, optional));
  return rejectsPadding ? { ...join, type: 'inner' } : join;
}

const COMPARISONS: readonly string[] = ['=', '!=', '<', '<=', '>', '>='];

/** Whether a condition compares a column of these tables with a constant. */
function rejectsNull(condition: Expression, tables: ReadonlySet<string>): boolean {
  const isTheirs = (operand: Expression): boolean =>
    operand.kind === 'column' && tables.has(operand.table?.toLowerCase() ?? '');
  switch (condition.kind) {
    case 'binary': {
      const { operator, left, right } = condition;
      if (!COMPARISONS.includes(operator)) return false;
      const [column, other] = isTheirs(left) ? [left, right] : [right, left];
      return isTheirs(column) && other.kind === 'literal';
    }
    case 'in-list':
    case 'between':
    case 'like':
      return isTheirs(condition.operand);
    case 'is':
      return condition.truth === 'NULL' && condition.negated && isTheirs(condition.operand);
    default:
      return false;
  }
}
