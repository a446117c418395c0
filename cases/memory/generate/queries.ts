/** A query for each operator that holds memory, alone or on the result of another. */
import { aggregateCall, windowCall } from './functions.ts';
import { apply, join, multiplied, semiJoin } from './joins.ts';
import {
  derived,
  type Generator,
  keysOf,
  listOf,
  type MemoryQuery,
  payload,
  type QueryBuilder,
  type SqlTerm,
  select,
  termsOf,
  totalOrder,
} from './query.ts';
import type { QueryRelation } from './tables.ts';

/** Weights follow the number of algorithms and functions that an operator has. */
const BUILDERS: readonly (readonly [weight: number, build: QueryBuilder])[] = [
  [18, aggregation],
  [1, wholeAggregation],
  [1, rollup],
  [4, sort],
  [4, topN],
  [4, windowed],
  [7, join],
  [2, semiJoin],
  [1, apply],
  [2, setOperation],
  [2, sharedCte],
  [1, recursiveCte],
  [2, indexRead],
];

export function generateQuery(generator: Generator): MemoryQuery {
  const { choices, tables } = generator;
  return choices.weighted<MemoryQuery>([
    [14, () => queryOn(generator, tables.large)],
    [1, () => queryOn(generator, tables.small)],
    [5, () => queryOn(generator, derived(queryOn(generator, tables.large)))],
    [1, () => checksum(queryOn(generator, derived(multiplied(generator, tables.large))))],
  ]);
}

export function queryOn(generator: Generator, input: QueryRelation): MemoryQuery {
  return generator.choices.weighted(
    BUILDERS.map(([weight, build]) => [weight, () => build(generator, input)]),
  );
}

/** One row that depends on all values, for a result that is too large to send. */
export function checksum(query: MemoryQuery): MemoryQuery {
  const input = derived(query);
  const sum = `SUM(CRC32(CONCAT_WS(',', t.id, ${listOf(termsOf(input))})))`;
  return select({ id: 'COUNT(*)', terms: [{ sql: sum, kind: 'other' }], from: `${input.sql} t` });
}

function aggregation(generator: Generator, input: QueryRelation): MemoryQuery {
  const { choices } = generator;
  // Only an aggregation with many groups holds enough to spill.
  const spread: SqlTerm[] = choices.oneIn(4)
    ? []
    : [
        {
          sql: `t.id % ${Math.floor(generator.tables.rows / choices.between(1, 3))}`,
          kind: 'integer',
        },
      ];
  const keys = [...keysOf(choices, input), ...spread];
  const having = choices.oneIn(8) ? ' HAVING COUNT(*) < 3' : '';
  return select({
    hint: choices.oneIn(8) ? 'STREAM_AGG()' : 'HASH_AGG()',
    id: 'MIN(t.id)',
    terms: [
      ...choices.some(keys, 0, 2),
      ...choices.list(1, 3, () => aggregateCall(generator, input)),
    ],
    from: `${input.sql} t GROUP BY ${listOf(keys)}${having}`,
  });
}

function wholeAggregation(generator: Generator, input: QueryRelation): MemoryQuery {
  const { choices } = generator;
  const distinct = {
    sql: `COUNT(DISTINCT ${listOf(keysOf(choices, input))})`,
    kind: 'integer',
  } as const;
  const terms = [distinct, ...choices.list(0, 2, () => aggregateCall(generator, input))];
  return select({
    hint: choices.pick(['STREAM_AGG()', 'HASH_AGG()']),
    id: 'COUNT(*)',
    terms,
    from: `${input.sql} t`,
  });
}

function rollup(generator: Generator, input: QueryRelation): MemoryQuery {
  if (!generator.hasFullSql) return aggregation(generator, input);
  const keys = generator.choices.some(termsOf(input), 1, 2);
  return select({
    id: `MIN(t.id) * 4 + GROUPING(${listOf(keys)})`,
    terms: [...keys, { sql: 'COUNT(*)', kind: 'integer' }],
    from: `${input.sql} t GROUP BY ${listOf(keys)} WITH ROLLUP`,
  });
}

function sort({ choices }: Generator, input: QueryRelation): MemoryQuery {
  const from = `${input.sql} t ${totalOrder(choices, input)}`;
  return { ...select({ terms: payload(choices, input), from }), isOrdered: true };
}

function topN(generator: Generator, input: QueryRelation): MemoryQuery {
  const { choices, tables } = generator;
  const many = (): number => choices.between(1, Math.floor(tables.rows / 2));
  const limit = choices.pick([`${many()}`, `${many()}, 10`, `${many()}, ${many()}`]);
  const sorted = sort(generator, input);
  return { ...sorted, sql: `${sorted.sql} LIMIT ${limit}` };
}

function windowed(generator: Generator, input: QueryRelation): MemoryQuery {
  const { choices } = generator;
  const partition = choices.oneIn(3) ? '' : `PARTITION BY ${listOf(keysOf(choices, input))}`;
  const order = totalOrder(choices, input);
  const calls = choices.list(1, 2, () => windowCall(generator, input, partition, order));
  return select({ terms: [...payload(choices, input), ...calls], from: `${input.sql} t` });
}

function setOperation({ choices }: Generator, input: QueryRelation): MemoryQuery {
  const terms = payload(choices, input);
  const part = (condition: string): MemoryQuery =>
    select({ terms, from: `${input.sql} t WHERE ${condition}` });
  const operator = choices.pick(['UNION', 'UNION ALL', 'EXCEPT', 'INTERSECT']);
  const first = part('t.id % 3 > 0');
  // Overlapping parts of UNION ALL would repeat an id.
  const second = part(operator === 'UNION ALL' ? 't.id % 3 = 0' : 't.id % 2 = 0');
  return { ...first, sql: `${first.sql} ${operator} ${second.sql}` };
}

/** A CTE that is read twice is materialized. */
function sharedCte({ choices }: Generator, input: QueryRelation): MemoryQuery {
  const shared = select({ terms: payload(choices, input), from: `${input.sql} t` });
  const terms = [...payload(choices, shared), ...payload(choices, shared, 'u')];
  const query = select({
    terms,
    from: `w t ${choices.pick(['JOIN', 'LEFT JOIN'])} w u ON t.id = u.id + 1`,
  });
  return { ...query, sql: `WITH w AS (${shared.sql}) ${query.sql}` };
}

function recursiveCte({ choices }: Generator, input: QueryRelation): MemoryQuery {
  const seed = select({
    terms: payload(choices, input),
    from: `${input.sql} t WHERE t.id % 4 = 0`,
  });
  const step = select({ id: 't.id + 1', terms: termsOf(seed), from: 'r t WHERE t.id % 4 < 3' });
  const union = choices.pick(['UNION', 'UNION ALL']);
  return { ...seed, sql: `WITH RECURSIVE r AS (${seed.sql} ${union} ${step.sql}) SELECT * FROM r` };
}

/** A reader has no input but a table. */
function indexRead({ choices, tables, hasFullSql }: Generator): MemoryQuery {
  const { large, rows } = tables;
  const terms = payload(choices, large);
  const range = `${large.sql} t WHERE t.k < ${choices.between(1, Math.floor(rows / 3))}`;
  const hint = 'USE_INDEX(t, k)';
  return choices.weighted<MemoryQuery>([
    [1, () => select({ hint, terms, from: range })],
    [
      1,
      () => ({ ...select({ hint, terms, from: `${range} ORDER BY t.k, t.id` }), isOrdered: true }),
    ],
    [
      hasFullSql ? 2 : 0,
      () =>
        select({
          hint: 'USE_INDEX_MERGE(t, k, skew)',
          terms,
          from: `${range} ${choices.pick(['OR', 'AND'])} t.skew > 4`,
        }),
    ],
  ]);
}
