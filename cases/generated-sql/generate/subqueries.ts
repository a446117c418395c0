/** Generates subqueries, most of them correlated. */
import type { Cursor, Expression } from '../model/expression.ts';
import { evaluate, type Select, selectSql } from '../model/select.ts';
import { COLLATED, truth, type Value } from '../model/values.ts';
import { basicAggregate, COUNT_ALL, extreme } from './aggregates.ts';
import { allOf, anyOf, logical, negated, OPERATORS, type Operator, test } from './comparisons.ts';
import { compared, joinCondition, randomCondition } from './expressions.ts';
import type { Scope } from './scope.ts';
import { opaque, widened } from './workarounds.ts';

/** A server may run a correlated subquery for each row, which costs far more than a join. */
const CORRELATED_COST = 8;

/** A query of one table without its select list, and the scope of that list. */
function innerQuery(outer: Scope): readonly [Omit<Select, 'items'>, Scope] {
  const { choices, statement } = outer;
  const from = [statement.source()];
  const inner = statement.scope(from);
  const correlated = (condition: Expression): Expression => {
    const value = (cursor: Cursor): Value => {
      cursor.evaluation.visit(CORRELATED_COST);
      return condition.value(cursor);
    };
    return { ...condition, value };
  };
  const where = choices.weighted<Expression | undefined>([
    [1, () => undefined],
    [2, () => randomCondition(inner, 1)],
    [3, () => correlated(joinCondition(outer, inner))],
    [1, () => logical(correlated(joinCondition(outer, inner)), 'OR', randomCondition(inner, 0))],
  ]);
  return [{ from, where }, inner];
}

function valuesOf(select: Select, cursor: Cursor): Value[] {
  return evaluate(select, cursor).map(([value = null]) => value);
}

function scalar(query: Omit<Select, 'items'>, item: Expression): Expression {
  const select = { ...query, items: [item], groupBy: [] };
  const value = (cursor: Cursor): Value => valuesOf(select, cursor)[0] ?? null;
  return { kind: item.kind, sql: `(${selectSql(select)})`, value };
}

/** A scalar subquery for a select list. */
export function subqueryValue(outer: Scope): Expression {
  return scalarOver(...innerQuery(outer));
}

/** A random aggregate over the rows of a query. */
export function scalarOver(query: Omit<Select, 'items'>, inner: Scope): Expression {
  const item = basicAggregate(inner);
  // MIN and MAX may return any of several equal strings.
  return scalar(query, COLLATED.includes(item.kind) ? COUNT_ALL : item);
}

export function subqueryCondition(outer: Scope): Expression {
  const { choices } = outer;
  const [query, inner] = innerQuery(outer);
  const candidate = outer.column();
  const item = inner.find(candidate.kind);
  const isNegated = choices.oneIn(3);
  // MariaDB ignores the NULLs of a subquery if the candidate is out of the range of its column.
  const select = { ...query, items: [item ? widened(inner, item) : inner.column()] };
  if (item === undefined) return exists(select, isNegated);
  const withExtreme = (): Expression => {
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

function condition(words: string, select: Select, value: (cursor: Cursor) => Value): Expression {
  return { kind: 'int', sql: `(${words} (${selectSql(select)}))`, value };
}

export function exists(select: Select, isNegated: boolean): Expression {
  return condition(`${isNegated ? 'NOT ' : ''}EXISTS`, select, (cursor) =>
    truth(evaluate(select, cursor).length > 0 !== isNegated),
  );
}

/** Compares the candidate with each row of the subquery. */
function tests(candidate: Expression, operator: Operator, select: Select, cursor: Cursor): Value[] {
  const own = candidate.value(cursor);
  return valuesOf(select, cursor).map((value) => test(candidate.kind, own, operator, value));
}

export function among(candidate: Expression, select: Select, isNegated: boolean): Expression {
  return condition(`${candidate.sql} ${isNegated ? 'NOT ' : ''}IN`, select, (cursor) => {
    const found = anyOf(tests(candidate, '=', select, cursor));
    return isNegated ? negated(found) : found;
  });
}

export function quantified(
  outer: Scope,
  candidate: Expression,
  word: 'ANY' | 'ALL',
  select: Select,
): Expression {
  const operator = outer.choices.pick(['=', '<>', '<', '>=']);
  const holds = condition(`${candidate.sql} ${operator} ${word}`, select, (cursor) =>
    (word === 'ANY' ? anyOf : allOf)(tests(candidate, operator, select, cursor)),
  );
  // MariaDB's rewrite to MIN or MAX ignores UNSIGNED, and a sort can turn NULL into 0.
  return opaque(outer, holds);
}
