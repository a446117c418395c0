import { SqlError } from '../../../shared/errors.ts';
import type { SqlType } from '../../schema/catalog-type.ts';
import type { DerivedTable, Expression, Join, Query, Select } from '../ast/ast.ts';
import {
  allOf,
  binaryNode,
  columnNode,
  innerJoin,
  isNotNull,
  itemNode,
  limitNode,
  selectNode,
} from '../ast/nodes.ts';
import { type PlanEnvironment, PlanState } from './scope.ts';
import type { Pool } from './source.ts';
import {
  aggregatesIn,
  aliasesIn,
  columnsIn,
  conjuncts,
  hasSubquery,
  rebuilt,
  windowsIn,
} from './walk.ts';

/** Names that no statement can spell: their columns are no part of `*`. */
export const HIDDEN = '#';

/**
 * A query in another form that gives the same rows for less. Subqueries of expressions are left as
 * they are.
 */
export function rewritten(select: Select, env: PlanEnvironment): Select {
  if (select.from === undefined || env.outer !== undefined) return select;
  const { rewritten: known } = env.state.learnt;
  const form = known.get(select) ?? firstOfOrder(withJoinedSubqueries(select, env), env);
  known.set(select, form);
  return form;
}

/**
 * `x IN (SELECT y …)` is a join with the different values of y, in the cheapest order and way.
 * Source: TiDB `expressionRewriter.handleInSubquery`.
 */
function withJoinedSubqueries(select: Select, env: PlanEnvironment): Select {
  const rest: Expression[] = [];
  let { from } = select;
  for (const [i, condition] of conjuncts(select.where).entries()) {
    const isIn = condition.kind === 'in-subquery' && !condition.negated;
    const plain = isIn && condition.operand.kind !== 'row' && !hasSubquery(condition.operand);
    if (!plain || from === undefined || !givesIntegers(condition.query, env)) {
      rest.push(condition);
      continue;
    }
    const alias = `${HIDDEN}in${i}`;
    const on = binaryNode('=', condition.operand, columnNode(HIDDEN, alias));
    from = innerJoin(from, hiddenTable(differentRows(condition.query), alias), on);
  }
  return from === select.from ? select : { ...select, from, where: allOf(rest) };
}

/** Of other types different values may equal one and the same. */
function givesIntegers(query: Query, env: PlanEnvironment): boolean {
  const [type, ...more] = typesAlone(query, env) ?? [];
  return more.length === 0 && type?.kind === 'int';
}

/** The types of a subquery's columns; undefined if it depends on anything around it. */
export function typesAlone(query: Query, env: PlanEnvironment): readonly SqlType[] | undefined {
  const { types: known } = env.state.learnt;
  if (!known.has(query)) known.set(query, learnTypes(query, env));
  return known.get(query);
}

function learnTypes(query: Query, env: PlanEnvironment): readonly SqlType[] | undefined {
  const state = new PlanState(env.state.learnt);
  try {
    const alone = { ...env, outer: undefined, texts: undefined, state };
    const { types } = env.planQuery(query, alone).plan;
    return state.volatile ? undefined : types;
  } catch (error) {
    if (error instanceof SqlError) return undefined;
    throw error;
  }
}

function differentRows(query: Query): Query {
  if (query.kind === 'select' && isPlain(query)) return { ...query, distinct: true };
  const items = [itemNode(columnNode(HIDDEN, HIDDEN))];
  return selectNode({ distinct: true, items, from: hiddenTable(query) });
}

/** A query of one column, to stand in FROM. */
function hiddenTable(query: Query, alias = HIDDEN): DerivedTable {
  return { kind: 'derived', query, alias, columns: [HIDDEN] };
}

/** Whether every row that FROM and WHERE let pass is one of the answer, by itself. */
export function isPlain(select: Select): boolean {
  const { distinct, groupBy, having, limit, items } = select;
  const whole = !distinct && groupBy.length === 0 && having === undefined && limit === undefined;
  return whole && aggregatesIn(items).length === 0 && windowsIn(items).length === 0;
}

/**
 * The only MIN or MAX of a query is the first row of an order. Source: TiDB
 * `rule_max_min_eliminate.go`.
 */
function firstOfOrder(select: Select, env: PlanEnvironment): Select {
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
  // An ENUM is sorted by the places of its members, but the largest is that of the largest text.
  if (typesAlone(first, env)?.[0]?.members !== undefined) return select;
  const value = columnNode(HIDDEN, HIDDEN);
  const ofValue = rebuilt(items, ({ kind }) => (kind === 'column' ? value : undefined));
  return { ...select, items: ofValue, from: hiddenTable(first), where: undefined };
}

/**
 * An outer join is an inner one where a condition of WHERE can hold for no row whose optional side
 * is missing. Source: TiDB `rule_outer_to_inner_join.go`.
 */
export function innerIfFilled(join: Join, pool: Pool): Join {
  if (join.type === 'inner' || join.natural || join.using.length > 0) return join;
  const optional = new Set(aliasesIn(join.type === 'left' ? join.right : join.left));
  const filled = [...pool].some((condition) => rejectsNull(condition, optional));
  return filled ? { ...join, type: 'inner' } : join;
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
