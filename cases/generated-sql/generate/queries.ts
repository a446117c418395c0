/** Generates the queries that the model evaluates. */
import { type Cursor, constant, type ModelExpression } from '../model/expression.ts';
import {
  columnsOf,
  derivedRelation,
  distinctRows,
  evaluate,
  type FromItem,
  type ModelSelect,
  type Relation,
  selectSql,
  tableRelation,
} from '../model/select.ts';
import type { Table } from '../model/tables.ts';
import { COLLATED, type ModelRow, NUMERIC, UNIT, whole } from '../model/values.ts';
import { anyAggregate, basicAggregate, COUNT_ALL } from './aggregates.ts';
import { comparison, logical, OPERATORS } from './comparisons.ts';
import { indexCondition, joinCondition, randomCondition, randomExpression } from './expressions.ts';
import type { ColumnScope, StatementState } from './scope.ts';
import { subqueryCondition, subqueryValue } from './subqueries.ts';
import { randomWindow } from './windows.ts';

export function randomQuery(statement: StatementState): ModelSelect {
  const { choices } = statement;
  const select = choices.weighted([
    [6, () => plainQuery(randomFrom(statement))],
    [5, () => groupedQuery(randomFrom(statement), anyAggregate)],
    [2, () => windowQuery(statement)],
    [2, () => setOperation(statement)],
    [2, () => indexQuery(statement)],
  ]);
  return select.orderBy || choices.oneIn(2) ? select : sorted(statement, select);
}

/** A query whose operators hold all rows of a table, so that they can spill. */
export function largeQuery(statement: StatementState, table: Table): ModelSelect {
  const { choices } = statement;
  const [left, right] = [0, 1].map(() => statement.source(tableRelation(table))) as [
    FromItem,
    FromItem,
  ];
  const [a, b] = [left, right].map((source) => columnsOf(source)[0]) as [
    ModelExpression,
    ModelExpression,
  ];
  const join = choices.pick(['JOIN', 'LEFT JOIN', 'RIGHT JOIN']);
  const on = comparison(statement.scope([left]).find('int') ?? a, '=', b);
  const scope = statement.scope(choices.oneIn(2) ? [left] : [left, { ...right, join, on }]);
  const keys = [a, ...choices.some(scope.columns.slice(1), 1, 3)];
  const rows = { items: keys, from: scope.sources };
  const aggregates = (): ModelExpression[] => choices.list(1, 3, () => basicAggregate(scope));
  return choices.weighted<ModelSelect>([
    [scope.sources.length - 1, () => rows],
    [2, () => sorted(statement, rows)],
    [3, () => ({ ...rows, items: [...keys, ...aggregates()], groupBy: keys })],
  ]);
}

/** Joins up to `most` relations. */
export function randomFrom(statement: StatementState, most = 3, onlyTables = false): ColumnScope {
  const { choices } = statement;
  const shared = !onlyTables && choices.oneIn(8) ? commonTable(statement) : undefined;
  const next = (): FromItem => {
    if (shared && !choices.oneIn(3)) return statement.source(shared);
    const isDerived = !onlyTables && choices.oneIn(7);
    return statement.source(isDerived ? derivedRelation(innerSelect(statement)) : undefined);
  };
  const from = [next()];
  const count = Math.min(most, choices.pick([1, 1, 1, 2, 2, 2, 3]));
  while (from.length < count) {
    const source = next();
    const join = choices.pick(['JOIN', 'JOIN', 'LEFT JOIN', 'LEFT JOIN', 'RIGHT JOIN']);
    const on = joinCondition(statement.scope(from), statement.scope([source]));
    from.push(choices.oneIn(12) ? { ...source, join: 'CROSS JOIN' } : { ...source, join, on });
  }
  return statement.scope(from);
}

export function randomWhere(scope: ColumnScope): ModelExpression | undefined {
  const subquery = scope.statement.tables.length > 0 ? () => subqueryCondition(scope) : undefined;
  return scope.choices.weighted<ModelExpression | undefined>([
    [4, () => undefined],
    [2, () => indexCondition(scope)],
    [2, () => randomCondition(scope, 2)],
    [2, () => randomCondition(scope, 1, subquery)],
    [subquery ? 2 : 0, () => subqueryCondition(scope)],
  ]);
}

function plainQuery(scope: ColumnScope): ModelSelect {
  const { choices } = scope;
  const items = choices.list(1, 4, () =>
    choices.weighted([
      [12, () => randomExpression(scope, 2)],
      [2, () => randomCondition(scope, 0, () => subqueryCondition(scope))],
      [1, () => subqueryValue(scope)],
    ]),
  );
  return { items, from: scope.sources, where: randomWhere(scope), distinct: choices.oneIn(5) };
}

function groupedQuery(
  scope: ColumnScope,
  aggregate: (scope: ColumnScope) => ModelExpression,
): ModelSelect {
  const { choices } = scope;
  const groupBy = choices.some(scope.columns, 0, 2);
  const items = [...groupBy, ...choices.list(1, 3, () => aggregate(scope))];
  const having = (): ModelExpression => {
    const some = basicAggregate(scope);
    const left = NUMERIC.includes(some.kind) ? some : COUNT_ALL;
    return comparison(left, choices.pick(OPERATORS), scope.literal(left.kind));
  };
  const select = { items, from: scope.sources, where: randomWhere(scope), groupBy };
  return choices.oneIn(5) ? { ...select, having: having() } : select;
}

/** One window for each query, because MariaDB confuses the orders of several. */
function windowQuery(statement: StatementState): ModelSelect {
  const scope = randomFrom(statement, 2, true);
  const items = [...scope.choices.some(scope.columns, 1, 2), randomWindow(scope)];
  return { items, from: scope.sources, where: randomWhere(scope), hasWindow: true };
}

function setOperation(statement: StatementState): ModelSelect {
  const { choices } = statement;
  const [left, right] = [randomFrom(statement, 2, true), randomFrom(statement, 1, true)];
  const shared = left.columns.filter(({ kind }) => right.find(kind) !== undefined);
  const columns = choices.some(shared, 1, 3);
  const side = (scope: ColumnScope, items: readonly ModelExpression[]): ModelSelect => ({
    items: items.map((column) => randomExpression(scope, choices.between(0, 1), column)),
    from: scope.sources,
    where: randomWhere(scope),
  });
  const partners = columns.map(({ kind }) => right.find(kind) as ModelExpression);
  const operator = choices.pick(['UNION', 'UNION ALL', 'EXCEPT', 'INTERSECT']);
  return { ...side(left, columns), combined: { operator, right: side(right, partners) } };
}

/** Rows in the order of an index, which a server can return without sorting. */
function indexQuery(statement: StatementState): ModelSelect {
  const { choices } = statement;
  const scope = randomFrom(statement, 1, true);
  const { columns } = choices.pick(scope.sources[0]?.relation.table?.indexes ?? []);
  const keys = [...new Set([...columns, 0])].map((at) => scope.columns[at] as ModelExpression);
  const descending = choices.oneIn(2);
  return {
    items: [...keys, ...choices.some(scope.columns, 0, 2)],
    from: scope.sources,
    where: choices.oneIn(3) ? undefined : indexCondition(scope),
    orderBy: keys.map((_, at) => ({ at, descending })),
    limit: choices.oneIn(3) ? undefined : randomLimit(statement, true),
  };
}

/** Sorts by all items, so that the order and the effect of a LIMIT are determined. */
function sorted(statement: StatementState, select: ModelSelect): ModelSelect {
  const { choices } = statement;
  const positions = [...select.items.keys()];
  const orderBy = choices
    .some(positions, positions.length, positions.length)
    .map((at) => ({ at, descending: choices.oneIn(3) }));
  // MariaDB miscounts an offset after DISTINCT.
  const limit = choices.oneIn(2) ? undefined : randomLimit(statement, select.distinct !== true);
  return { ...select, orderBy, limit };
}

function randomLimit(
  { choices, spread }: StatementState,
  mayOffset: boolean,
): ModelSelect['limit'] {
  const offset = mayOffset && choices.oneIn(3) ? choices.between(1, 5) : 0;
  return { offset, count: choices.between(0, spread) };
}

/** The query of a derived table or CTE. */
function innerSelect(statement: StatementState): ModelSelect {
  const { choices } = statement;
  const scope = randomFrom(statement, 2, true);
  const items = choices.list(2, 3, () => randomExpression(scope, 1));
  const plain = { items, from: scope.sources, where: randomWhere(scope) };
  if (choices.oneIn(3)) return plain;
  // The outer query could tell which of several equal strings was picked.
  const withoutStrings = (select: ModelSelect, filler: ModelExpression): ModelSelect => ({
    ...select,
    items: select.items.map((item) => (COLLATED.includes(item.kind) ? filler : item)),
  });
  if (choices.oneIn(2)) return withoutStrings(groupedQuery(scope, basicAggregate), COUNT_ALL);
  const exact = withoutStrings(plain, scope.find('int') as ModelExpression);
  return choices.oneIn(2) ? { ...exact, distinct: true } : sorted(statement, exact);
}

function commonTable(statement: StatementState): Relation {
  if (statement.choices.oneIn(2)) return sharedTable(innerSelect(statement));
  const [start, next] = [randomFrom(statement, 1, true), randomFrom(statement, 1, true)];
  const ids = {
    items: start.columns.slice(0, 1),
    from: start.sources,
    where: indexCondition(start),
  };
  return recursiveTable(ids, next, next.find('int') as ModelExpression, next.columns[0]);
}

export function sharedTable(select: ModelSelect): Relation {
  const relation = derivedRelation(select);
  return { ...relation, sql: 'cte', definition: `cte AS ${relation.sql}` };
}

/**
 * Paths of up to three steps through the rows of `next`: `r0` is a value, `r1` the step. A step
 * goes from a value to the `result` of each row whose `key` equals it.
 */
export function recursiveTable(
  start: ModelSelect,
  next: ColumnScope,
  key: ModelExpression,
  result = key,
): Relation {
  const { choices, statement } = next;
  const seed: ModelSelect = { ...start, items: [...start.items, constant('int', UNIT)] };
  const { columns } = derivedRelation(seed);
  let latest: readonly ModelRow[] = [];
  const earlier = statement.source({ sql: 'cte', columns, rows: () => latest });
  const [id, step] = columnsOf(earlier) as [ModelExpression, ModelExpression];
  const link = comparison(key, '=', id);
  const on = choices.oneIn(3) ? logical(link, 'AND', randomCondition(next, 0)) : link;
  const value = (cursor: Cursor): bigint => (step.value(cursor) as bigint) + UNIT;
  const recursion: ModelSelect = {
    items: [result, { kind: 'int', sql: `${step.sql} + 1`, value }],
    from: [earlier, { ...(next.sources[0] as FromItem), join: 'JOIN', on }],
    where: comparison(step, '<', constant('int', whole(3))),
  };
  // The outer query could tell which of several equal strings UNION has kept.
  const union = COLLATED.includes(result.kind) || choices.oneIn(2) ? 'UNION ALL' : 'UNION';
  const rows = (outer: Cursor): ModelRow[] => {
    const all: ModelRow[] = [];
    // Rows of different steps always differ, so UNION removes duplicates only within a step.
    for (latest = evaluate(seed, outer); latest.length > 0; latest = evaluate(recursion, outer)) {
      if (union === 'UNION') latest = distinctRows([result.kind, 'int'], latest);
      all.push(...latest);
    }
    return all;
  };
  const definition = `cte AS (${selectSql(seed)} ${union} ${selectSql(recursion)})`;
  return { sql: 'cte', columns, rows, definition };
}
