/** A query for each operator that holds memory, alone or on the result of another. */
import { aggregateCall, windowCall } from './functions.ts';
import { apply, duplicateJoin, JOIN_ALGORITHMS, join, quantified, semiJoin } from './joins.ts';
import {
  chanceUnlessBasic,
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
  unlessBasic,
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

export function queryOn(generator: Generator, input: QueryRelation): MemoryQuery {
  // Wide rows cannot be multiplied.
  const duplicates = generator.tables.large.hasWideRows ? 0 : 6;
  const builders: typeof BUILDERS = [
    ...BUILDERS,
    [unlessBasic(generator, duplicates), duplicateJoin],
    [unlessBasic(generator, 3), quantified],
    [unlessBasic(generator, 2), firstOfEach],
    [unlessBasic(generator, 3), limitedIndexRead],
    [unlessBasic(generator, 3), recursiveJoin],
    // With a Sort below it, a window's rows would be tracked once.
    [unlessBasic(generator, input.hasWideRows ? 12 : 1), wholeWindow],
  ];
  return generator.choices.weighted(
    builders.map(([weight, build]) => [weight, () => build(generator, input)]),
  );
}

/** One row that depends on all values, for a result that is too large to send. */
export function checksum(query: MemoryQuery): MemoryQuery {
  const input = derived(query);
  const sum = sumOfHashes(input);
  return select({ id: 'COUNT(*)', terms: [{ sql: sum, kind: 'other' }], from: `${input.sql} t` });
}

export function sumOfHashes(input: QueryRelation): string {
  return `SUM(CRC32(CONCAT_WS(',', t.id, ${listOf(termsOf(input))})))`;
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
  const limit = chanceUnlessBasic(generator, 4)
    ? choices.pick(['1', `${many()}, 1`, `${tables.rows * 9}`, `${tables.rows * 9}, 10`])
    : choices.pick([`${many()}`, `${many()}, 10`, `${many()}, ${many()}`]);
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

/** One partition without an order, which needs no Sort. */
function wholeWindow(generator: Generator, input: QueryRelation): MemoryQuery {
  const terms = [...payload(generator.choices, input), aggregateCall(generator, input, ' OVER ()')];
  return select({ terms, from: `${input.sql} t` });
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

/** An index that gives the order, or a part of it, under a LIMIT that is pushed into the reader. */
function limitedIndexRead({ choices, tables }: Generator): MemoryQuery {
  const { large, rows } = tables;
  const direction = choices.pick(['', ' DESC']);
  const [hint, condition, key] = choices.pick([
    ['USE_INDEX(t, k)', 't.k > 9', 't.k'],
    ['USE_INDEX(t, label)', "t.label > '2'", 't.label'],
    ['USE_INDEX_MERGE(t, k, skew)', '(t.k IN (1, 2) OR t.skew IN (1, 3))', 't.id'],
    ['USE_INDEX_MERGE(t, PRIMARY, k, label)', "(t.id < 900 OR t.k > 900 OR t.label > '8')", 't.k'],
  ]);
  const order = [...new Set([key, 't.id'])].map((sql) => sql + direction).join(', ');
  const from = `${large.sql} t WHERE ${condition} ORDER BY ${order} LIMIT ${choices.between(1, rows)}`;
  return { ...select({ hint, terms: payload(choices, large), from }), isOrdered: true };
}

/** The first rows of each partition, which the planner may turn into a TopN. */
function firstOfEach({ choices }: Generator, input: QueryRelation): MemoryQuery {
  const over = `PARTITION BY ${listOf(keysOf(choices, input))} ${totalOrder(choices, input)}`;
  const place: SqlTerm = { sql: `ROW_NUMBER() OVER (${over})`, kind: 'integer' };
  const terms = [place, ...payload(choices, input)];
  const numbered = derived(select({ terms, from: `${input.sql} t` }));
  return select({
    terms: termsOf(numbered),
    from: `${numbered.sql} t WHERE t.c0 <= ${choices.pick([1, 3, 1000])}`,
  });
}

/** The join of the recursive part is opened again in each iteration. */
function recursiveJoin({ choices, tables }: Generator, input: QueryRelation): MemoryQuery {
  const note: SqlTerm = { sql: 'CONCAT(u.note, u.id)', kind: 'wide' };
  const first = `${input.sql} t JOIN ${tables.large.sql} u ON u.id = t.id WHERE t.id % 4 = 0`;
  const seed = select({ terms: [note], from: first });
  const step = select({
    hint: choices.pick(JOIN_ALGORITHMS),
    id: 'u.id',
    terms: [note],
    from: `r t JOIN ${tables.large.sql} u ON u.id = t.id + 1 WHERE t.id % 4 < 3`,
  });
  const union = choices.pick(['UNION', 'UNION ALL']);
  return { ...seed, sql: `WITH RECURSIVE r AS (${seed.sql} ${union} ${step.sql}) SELECT * FROM r` };
}
