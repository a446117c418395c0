/** One query for each operator, with nothing else between the operator and its inputs. */
import {
  type QueryOperator,
  SQL_OPERATORS,
} from '../../../../checker/generated-sql/combinations.ts';
import { constant, type ModelExpression } from '../../model/expression.ts';
import {
  columnsOf,
  type FromItem,
  type ModelSelect,
  type SetOperator,
} from '../../model/select.ts';
import { UNIT } from '../../model/values.ts';
import type { QueryStep, Variant } from '../../step.ts';
import { anyAggregate, COUNT_ALL, extreme } from '../aggregates.ts';
import { type ComparisonSymbol, comparison, logical } from '../comparisons.ts';
import { compared } from '../expressions.ts';
import { recursiveTable, sharedTable } from '../queries.ts';
import { PROBED_INDEX } from '../schema.ts';
import { among, exists, quantified, scalarOver } from '../subqueries.ts';
import { windowOnKey } from '../windows.ts';
import { widened } from '../workarounds.ts';
import type { Operand } from './operand.ts';

/** A unary operator ignores `right`. */
type Build = (left: Operand, right: Operand) => ModelSelect;

/** The condition of an outer join's preserved side must be in WHERE, and the other in ON. */
function join(kind: NonNullable<FromItem['join']>, operator: ComparisonSymbol = '='): Build {
  return (left, right) => {
    const [kept, other] = kind === 'RIGHT JOIN' ? [right, left] : [left, right];
    const on = logical(compared(left.scope, left.key, operator, right.key), 'AND', other.where);
    const from = [left.source, { ...right.source, join: kind, on }];
    return { items: [left.id, right.id, right.key], from, where: kept.where };
  };
}

function filteredBy(condition: (left: Operand, right: Operand) => ModelExpression): Build {
  return (left, right) => {
    const where = logical(left.where, 'AND', condition(left, right));
    return { items: [left.id], from: [left.source], where };
  };
}

function withValue(value: (left: Operand, right: Operand) => ModelExpression): Build {
  return (left, right) => ({ ...left.keys, items: [left.id, value(left, right)] });
}

function candidates({ keys, scope, key }: Operand): ModelSelect {
  return { ...keys, items: [widened(scope, key)] };
}

/** The rows of the right input whose key equals that of the current left row. */
function matches(left: Operand, right: Operand): ModelSelect {
  const where = logical(right.where, 'AND', comparison(left.key, '=', right.key));
  return { ...right.keys, where };
}

function combined(operator: SetOperator): Build {
  return (left, right) => ({ ...left.keys, combined: { operator, right: right.keys } });
}

function aggregates({ scope, key }: Operand): ModelExpression[] {
  const ofKey = extreme(scope, scope.choices.pick(['MIN', 'MAX']), key);
  return [COUNT_ALL, ofKey, ...scope.choices.list(1, 3, () => anyAggregate(scope))];
}

function sorted({ keys, scope }: Operand): ModelSelect {
  return { ...keys, orderBy: [{ at: 0, descending: scope.choices.oneIn(2) }] };
}

function fewRows({ scope: { choices } }: Operand): ModelSelect['limit'] {
  return { offset: choices.between(0, 2), count: choices.between(1, 4) };
}

/** More rows than the model would visit. */
const ALL_ROWS = 100_000;

const QUERIES: Readonly<Record<QueryOperator, Build>> = {
  JOIN: join('JOIN'),
  'LEFT JOIN': join('LEFT JOIN'),
  'RIGHT JOIN': join('RIGHT JOIN'),
  'CROSS JOIN': (left, right) => ({
    items: [left.key, right.key],
    from: [left.source, { ...right.source, join: 'CROSS JOIN' }],
    where: logical(left.where, 'AND', right.where),
  }),
  'LEFT JOIN on <=>': join('LEFT JOIN', '<=>'),
  'LEFT JOIN on <': join('LEFT JOIN', '<'),
  IN: filteredBy((left, right) => among(left.key, candidates(right), false)),
  'NOT IN': filteredBy((left, right) => among(left.key, candidates(right), true)),
  'IN as a value': withValue((left, right) =>
    among(left.key, candidates(right), left.scope.choices.oneIn(2)),
  ),
  EXISTS: filteredBy((left, right) => exists(matches(left, right), false)),
  'NOT EXISTS': filteredBy((left, right) => exists(matches(left, right), true)),
  ANY: withValue((left, right) => quantified(left.scope, left.key, 'ANY', candidates(right))),
  ALL: withValue((left, right) => quantified(left.scope, left.key, 'ALL', candidates(right))),
  'scalar subquery': withValue((left, right) => scalarOver(matches(left, right), right.scope)),
  UNION: combined('UNION'),
  'UNION ALL': combined('UNION ALL'),
  EXCEPT: combined('EXCEPT'),
  INTERSECT: combined('INTERSECT'),
  'GROUP BY': (input) => ({
    ...input.keys,
    items: [input.key, ...aggregates(input)],
    groupBy: [input.key],
  }),
  'aggregate without GROUP BY': (input) => ({
    ...input.keys,
    items: aggregates(input),
    groupBy: [],
  }),
  DISTINCT: ({ keys }) => ({ ...keys, distinct: true }),
  'ORDER BY': sorted,
  'ORDER BY with LIMIT': (input) => ({ ...sorted(input), limit: fewRows(input) }),
  // Without an order, the result is determined only if all rows are returned, or all are equal.
  LIMIT: (input) =>
    input.scope.choices.oneIn(2)
      ? { ...input.keys, limit: { offset: 0, count: ALL_ROWS } }
      : { ...input.keys, items: [constant('int', UNIT)], limit: fewRows(input) },
  window: ({ keys, scope, key, id }) => ({
    ...keys,
    items: [id, windowOnKey(scope, key, id)],
    hasWindow: true,
  }),
  'shared CTE': ({ keys, scope: { statement } }) => {
    const relation = sharedTable(keys);
    const [first, second] = [statement.source(relation), statement.source(relation)];
    const [a, b] = [first, second].flatMap(columnsOf) as [ModelExpression, ModelExpression];
    const on = comparison(a, '=', b);
    return { items: [a, b], from: [first, { ...second, join: 'LEFT JOIN', on }] };
  },
  'recursive CTE': (seed, next) => {
    const source = seed.scope.statement.source(recursiveTable(seed.keys, next.scope, next.key));
    return { items: columnsOf(source), from: [source] };
  },
};

/** The hint that asks for an algorithm, and whether it reads in the order of the key. */
const HINTS: Readonly<Record<string, readonly [hint: string, usesIndex: boolean]>> = {
  HashJoin: ['HASH_JOIN($)', false],
  MergeJoin: ['MERGE_JOIN($)', true],
  IndexJoin: ['INL_JOIN($)', true],
  IndexHashJoin: ['INL_HASH_JOIN($)', true],
  HashAgg: ['HASH_AGG()', false],
  StreamAgg: ['STREAM_AGG()', true],
  Sort: ['', false],
  TopN: ['', false],
};

export function queryProbe(operator: QueryOperator, left: Operand, right: Operand): QueryStep {
  const { inputs, algorithms = [] } = SQL_OPERATORS[operator];
  const select = QUERIES[operator](left, right);
  const variants = algorithms.map((algorithm) => hinted(select, algorithm));
  const probe = { operator, inputs: [left.keys, right.keys].slice(0, inputs) };
  return { kind: 'query', select, isModelled: true, variants, probe };
}

function hinted({ from }: ModelSelect, algorithm: string): Variant {
  const [template = '', usesIndex] = HINTS[algorithm] ?? [];
  const index = usesIndex ? `FORCE INDEX (${PROBED_INDEX})` : 'USE INDEX ()';
  const sources = new Map(
    from.map((each) => [each.slot, `${each.relation.sql} ${each.alias} ${index}`]),
  );
  const hint = template.replace('$', from.map(({ alias }) => alias).join(', '));
  return { check: 'plans', rewrite: { sources, hint: hint && `/*+ ${hint} */` } };
}
