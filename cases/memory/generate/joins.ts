/** Joins and subqueries. Nearly unique keys or few rows on one side bound the result. */
import { firstRows } from './inputs.ts';
import {
  chanceUnlessBasic,
  type Generator,
  type MemoryQuery,
  payload,
  select,
  termOf,
} from './query.ts';
import { DIGITS, JOIN_KEYS, type QueryRelation } from './tables.ts';

export const JOIN_ALGORITHMS = [
  'HASH_JOIN(t, u)',
  'HASH_JOIN_BUILD(t)',
  'HASH_JOIN_BUILD(u)',
  'MERGE_JOIN(t, u)',
  'INL_JOIN(u)',
  'INL_HASH_JOIN(u)',
];

/** A second key, a key that matches NULL, and filters of one side, which an outer join keeps. */
const FURTHER_CONDITIONS = [
  't.id % 2 = u.id % 2',
  'NULLIF(t.id % 2, 0) <=> NULLIF(u.id % 2, 0)',
  't.id % 3 > 0',
  'u.id % 3 > 0',
  'u.k < t.id',
];

/** Above the id of any row of a table. */
const ID_RANGE = 100_000;

/** Rows of an outer query that runs its subquery once for each of them. */
const APPLIED_ROWS = { large: 60, small: 6 };

function otherSide({ choices, tables }: Generator, input: QueryRelation) {
  const kind = choices.pick(['integer', 'integer', 'string']);
  return {
    other: choices.pick([tables.large, tables.small]),
    left: termOf(choices, input, kind).sql,
    right: `u.${choices.pick(JOIN_KEYS[kind])}`,
  };
}

export function join(generator: Generator, input: QueryRelation): MemoryQuery {
  const { choices } = generator;
  const { other, left, right } = otherSide(generator, input);
  const type = choices.pick(['JOIN', 'JOIN', 'LEFT JOIN', 'RIGHT JOIN']);
  const residual = choices.oneIn(3) ? ' AND (t.id + u.id) % 3 > 0' : '';
  const further = chanceUnlessBasic(generator, 3) ? ` AND ${choices.pick(FURTHER_CONDITIONS)}` : '';
  return select({
    hint: choices.pick(JOIN_ALGORITHMS),
    id: `IFNULL(t.id + 1, 0) + IFNULL(u.id + 1, 0) * ${idRangeOf(input)}`,
    terms: [...payload(choices, input), ...payload(choices, other, 'u')],
    from: `${input.sql} t ${type} ${other.sql} u ON ${left} = ${right}${residual}${further}`,
  });
}

/** Every key has hundreds of rows on one side, and several on the other. */
export function duplicateJoin({ choices, tables }: Generator, input: QueryRelation): MemoryQuery {
  const other = choices.pick([tables.large, tables.small]);
  const [condition, rows] = choices.pick([
    ['t.id % 5 = u.skew', 15],
    ['t.id % 40 = u.n', 200],
    ['NULLIF(t.id % 5, 0) <=> u.skew', 10],
    ['t.id * 0 = u.id * 0', 3],
    ['t.id % 3 <> u.id % 3', 4],
  ]);
  const sides = [`${firstRows(input, rows).sql} t`, `${other.sql} u`];
  const type = choices.pick(['JOIN', 'JOIN', 'LEFT JOIN', 'RIGHT JOIN']);
  const residual = choices.oneIn(2) ? ' AND (t.id + u.id) % 3 = 0' : '';
  return select({
    // A merge join keeps the rows of one key, and so spills only here.
    hint: choices.oneIn(3) ? 'MERGE_JOIN(t, u)' : choices.pick(JOIN_ALGORITHMS),
    id: `IFNULL(t.id + 1, 0) + IFNULL(u.id + 1, 0) * ${idRangeOf(input)}`,
    terms: [...payload(choices, input), ...payload(choices, other, 'u')],
    from: `${choices.some(sides, 2, 2).join(` ${type} `)} ON ${condition}${residual}`,
  });
}

/** A derived table may itself be a join. */
function idRangeOf({ sql }: QueryRelation): number {
  return sql.startsWith('(') ? ID_RANGE * ID_RANGE : ID_RANGE;
}

/** Semi-joins and anti-joins, as a condition or as a value. */
export function semiJoin(generator: Generator, input: QueryRelation): MemoryQuery {
  const { choices } = generator;
  const { other, left, right } = otherSide(generator, input);
  const rows = `FROM ${other.sql} u WHERE u.id % 3 > 0`;
  const exists = `EXISTS (SELECT 1 ${rows} AND ${left} = ${right}${choices.oneIn(2) ? ' AND u.note > MD5(t.id)' : ''})`;
  const terms = payload(choices, input);
  if (choices.oneIn(4)) {
    return select({ terms: [...terms, { sql: exists, kind: 'small' }], from: `${input.sql} t` });
  }
  const list = `IN (SELECT ${right} ${rows} AND ${right} IS NOT NULL)`;
  const condition = choices.pick([
    exists,
    `NOT ${exists}`,
    `${left} ${list}`,
    `${left} NOT ${list}`,
  ]);
  return select({ terms, from: `${input.sql} t WHERE ${condition}` });
}

/** IN, ANY and ALL where NULLs matter, and semi-joins with each algorithm. */
export function quantified(generator: Generator, input: QueryRelation): MemoryQuery {
  const { choices } = generator;
  const { other, left, right } = otherSide(generator, input);
  const rows = `FROM ${other.sql} u WHERE u.id % 3 > 0`;
  const not = choices.pick(['', 'NOT ']);
  const rewrite = choices.oneIn(3) ? '/*+ SEMI_JOIN_REWRITE() */ ' : '';
  const condition = choices.pick([
    `${not}EXISTS (SELECT ${rewrite}1 ${rows} AND ${left} = ${right} AND u.note > MD5(t.id))`,
    `${not}EXISTS (SELECT ${rewrite}1 ${rows} AND ${left} = ${right})`,
    `${left} NOT IN (SELECT ${right} ${rows})`,
    `(t.id, ${left}) NOT IN (SELECT u.skew, ${right} ${rows} AND u.id < 900)`,
    `${left} ${choices.pick(['> ANY', '>= ALL'])} (SELECT ${right} ${rows})`,
  ]);
  const terms = payload(choices, input);
  const isValue = choices.oneIn(3);
  return select({
    hint: choices.pick(['HASH_JOIN_BUILD(t)', 'HASH_JOIN_PROBE(t)', 'MERGE_JOIN(t)', '']),
    terms: isValue ? [...terms, { sql: `(${condition})`, kind: 'small' }] : terms,
    from: `${input.sql} t${isValue ? '' : ` WHERE ${condition}`}`,
  });
}

/** A correlated subquery that cannot become a join, so that its operators are opened many times. */
export function apply(generator: Generator, input: QueryRelation): MemoryQuery {
  const { choices, tables } = generator;
  const rows = `FROM ${tables.small.sql} u WHERE u.id < 300 AND u.n <> t.id % 7`;
  const subquery = choices.pick([
    `SELECT MAX(u.note) ${rows}`,
    `SELECT u.note ${rows} ORDER BY CONCAT(u.code, u.note) LIMIT 200, 1`,
    `SELECT MIN(u.note) ${rows} GROUP BY u.label ORDER BY 1 LIMIT 1`,
  ]);
  return select({
    terms: [...payload(choices, input), { sql: `(${subquery})`, kind: 'wide' }],
    from: `${firstRows(input, APPLIED_ROWS[generator.isSmall ? 'small' : 'large']).sql} t`,
  });
}

/** Several times the rows, each with a new wide value: far more data than the tables hold. */
export function multiplied({ choices, isSmall }: Generator, input: QueryRelation): MemoryQuery {
  const { sql } = termOf(choices, input, 'wide');
  return select({
    id: 't.id * 10 + u.d',
    terms: [
      termOf(choices, input),
      {
        sql: `CONCAT(u.d, REPEAT(${sql}, ${isSmall ? 1 : choices.between(4, 20)}))`,
        kind: 'wide',
      },
    ],
    from: `${input.sql} t JOIN ${DIGITS} u ON u.d < ${choices.between(2, 5)}`,
  });
}

export function isMultiplied(sql: string): boolean {
  return sql.includes(`JOIN ${DIGITS} u`);
}
