/** Generates subqueries, most of them correlated. */
import type { Cursor, ModelExpression } from '../model/expression.ts';
import { evaluate, type ModelSelect, selectSql } from '../model/select.ts';
import { COLLATED, type ModelValue, truth } from '../model/values.ts';
import { basicAggregate, COUNT_ALL, extreme } from './aggregates.ts';
import {
  allOf,
  anyOf,
  type ComparisonSymbol,
  logical,
  negated,
  OPERATORS,
  test,
} from './comparisons.ts';
import { compared, joinCondition, randomCondition } from './expressions.ts';
import type { ColumnScope } from './scope.ts';
import { opaque, widened } from './workarounds.ts';

/** A server may run a correlated subquery for each row, which costs far more than a join. */
const CORRELATED_COST = 8;

/** A query of one table without its select list, and the scope of that list. */
function innerQuery(outer: ColumnScope): readonly [Omit<ModelSelect, 'items'>, ColumnScope] {
  const { choices, statement } = outer;
  const from = [statement.source()];
  const inner = statement.scope(from);
  const correlated = (condition: ModelExpression): ModelExpression => {
    const value = (cursor: Cursor): ModelValue => {
      cursor.evaluation.visit(CORRELATED_COST);
      return condition.value(cursor);
    };
    return { ...condition, value };
  };
  const where = choices.weighted<ModelExpression | undefined>([
    [1, () => undefined],
    [2, () => randomCondition(inner, 1)],
    [3, () => correlated(joinCondition(outer, inner))],
    [1, () => logical(correlated(joinCondition(outer, inner)), 'OR', randomCondition(inner, 0))],
  ]);
  return [{ from, where }, inner];
}

function valuesOf(select: ModelSelect, cursor: Cursor): ModelValue[] {
  return evaluate(select, cursor).map(([value = null]) => value);
}

function scalar(query: Omit<ModelSelect, 'items'>, item: ModelExpression): ModelExpression {
  const select = { ...query, items: [item], groupBy: [] };
  const value = (cursor: Cursor): ModelValue => valuesOf(select, cursor)[0] ?? null;
  return { kind: item.kind, sql: `(${selectSql(select)})`, value };
}

/** A scalar subquery for a select list. */
export function subqueryValue(outer: ColumnScope): ModelExpression {
  return scalarOver(...innerQuery(outer));
}

/** A random aggregate over the rows of a query. */
export function scalarOver(query: Omit<ModelSelect, 'items'>, inner: ColumnScope): ModelExpression {
  const item = basicAggregate(inner);
  // MIN and MAX may return any of several equal strings.
  return scalar(query, COLLATED.includes(item.kind) ? COUNT_ALL : item);
}

export function subqueryCondition(outer: ColumnScope): ModelExpression {
  const { choices } = outer;
  const [query, inner] = innerQuery(outer);
  const candidate = outer.column();
  const item = inner.find(candidate.kind);
  const isNegated = choices.oneIn(3);
  // MariaDB ignores the NULLs of a subquery if the candidate is out of the range of its column.
  const select = { ...query, items: [item ? widened(inner, item) : inner.column()] };
  if (item === undefined) return exists(select, isNegated);
  const withExtreme = (): ModelExpression => {
    const limit = scalar(query, extreme(inner, choices.pick(['MIN', 'MAX']), item));
    return compared(outer, candidate, choices.pick(OPERATORS), limit);
  };
  return choices.weighted([
    [2, () => exists(select, isNegated)],
    [3, () => among(candidate, select, isNegated)],
    [1, () => quantified(outer, candidate, choices.pick(['ANY', 'ALL']), select)],
    [1, withExtreme],
  ]);
}

function condition(
  words: string,
  select: ModelSelect,
  value: (cursor: Cursor) => ModelValue,
): ModelExpression {
  return { kind: 'int', sql: `(${words} (${selectSql(select)}))`, value };
}

export function exists(select: ModelSelect, isNegated: boolean): ModelExpression {
  return condition(`${isNegated ? 'NOT ' : ''}EXISTS`, select, (cursor) =>
    truth(evaluate(select, cursor).length > 0 !== isNegated),
  );
}

/** Compares the candidate with each row of the subquery. */
function tests(
  candidate: ModelExpression,
  operator: ComparisonSymbol,
  select: ModelSelect,
  cursor: Cursor,
): ModelValue[] {
  const own = candidate.value(cursor);
  return valuesOf(select, cursor).map((value) => test(candidate.kind, own, operator, value));
}

export function among(
  candidate: ModelExpression,
  select: ModelSelect,
  isNegated: boolean,
): ModelExpression {
  return condition(`${candidate.sql} ${isNegated ? 'NOT ' : ''}IN`, select, (cursor) => {
    const found = anyOf(tests(candidate, '=', select, cursor));
    return isNegated ? negated(found) : found;
  });
}

export function quantified(
  outer: ColumnScope,
  candidate: ModelExpression,
  word: 'ANY' | 'ALL',
  select: ModelSelect,
): ModelExpression {
  const operator = outer.choices.pick(['=', '<>', '<', '>=']);
  const holds = condition(`${candidate.sql} ${operator} ${word}`, select, (cursor) =>
    (word === 'ANY' ? anyOf : allOf)(tests(candidate, operator, select, cursor)),
  );
  // MariaDB's rewrite to MIN or MAX ignores UNSIGNED, and a sort can turn NULL into 0.
  return opaque(outer, holds);
}
