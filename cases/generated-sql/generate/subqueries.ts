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
  const [query, inner] = innerQuery(outer);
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
  const negation = isNegated ? 'NOT ' : '';
  // MariaDB ignores the NULLs of a subquery if the candidate is out of the range of its column.
  const select = { ...query, items: [item ? widened(inner, item) : inner.column()] };
  const condition = (words: string, holds: (values: Value[], own: Value) => Value): Expression => ({
    kind: 'int',
    sql: `(${words} (${selectSql(select)}))`,
    value: (cursor) => holds(valuesOf(select, cursor), candidate.value(cursor)),
  });
  const exists = (): Expression =>
    condition(`${negation}EXISTS`, (values) => truth(values.length > 0 !== isNegated));
  if (item === undefined) return exists();
  const tests = (values: Value[], own: Value, operator: Operator): Value[] =>
    values.map((value) => test(candidate.kind, own, operator, value));
  const among = (): Expression =>
    condition(`${candidate.sql} ${negation}IN`, (values, own) => {
      const found = anyOf(tests(values, own, '='));
      return isNegated ? negated(found) : found;
    });
  const quantified = (): Expression => {
    const operator = choices.pick(['=', '<>', '<', '>=']);
    const [word, combine] = choices.pick([['ANY', anyOf] as const, ['ALL', allOf] as const]);
    const holds = condition(`${candidate.sql} ${operator} ${word}`, (values, own) =>
      combine(tests(values, own, operator)),
    );
    // MariaDB's rewrite to MIN or MAX ignores UNSIGNED, and a sort can turn NULL into 0.
    return opaque(outer, holds);
  };
  const withExtreme = (): Expression => {
    const limit = scalar(query, extreme(choices.pick(['MIN', 'MAX']), item));
    return compared(outer, candidate, choices.pick(OPERATORS), limit);
  };
  return choices.pick([exists, exists, among, among, among, quantified, withExtreme])();
}
