/** Each join algorithm of TiDB with each type of join. The outer side is always `t`. */
import { listOf, payload, type SqlTerm, select } from './query.ts';
import { type OperatorVariant, padded, type VariantSettings } from './variant.ts';

/** Keys in the order of the outer table. Some values of `skew` have several chunks of rows. */
const ORDERED_KEYS = ['t.id = u.skew', 't.id = u.k'];

const INDEXED_KEYS = [
  ...ORDERED_KEYS,
  't.skew = u.id',
  't.label = u.label',
  't.k = u.k AND t.n = u.n',
  't.k = u.k AND u.n > t.n - 30 AND u.n <= t.n + 30',
];

/** A hash table stores keys in a way that depends on their types and their number. */
const TYPED_KEYS = [
  ...INDEXED_KEYS,
  ...['amount', 'ratio', 'seen', 'took', 'doc'].map((name) => `t.${name} = u.${name}`),
  't.k - 9 = CAST(u.k - 18 AS UNSIGNED)',
  't.k = u.k AND t.code = UPPER(u.code)',
  't.k = u.k AND t.grade = u.grade',
  't.label = u.label AND t.raw = u.raw',
];

const OUTER_FILTER = ' AND t.id % 11 <> 5';

/** None, or that filter and a condition on both sides that may be NULL. */
const CONDITIONS = ['', `${OUTER_FILTER} AND (t.n + u.id + LENGTH(u.note)) % 3 > 0`];

/** Leaves rows without a match under every key. */
const INNER_FILTER = 'u.id % 7 > 0';

interface Algorithm {
  readonly hint: string;
  readonly keys: readonly string[];
  readonly settings?: VariantSettings;
  /** Limits the outer rows, if each costs a lookup. */
  readonly rows?: number;
  readonly isOrdered?: boolean;
  /** The side that it keeps in memory. */
  readonly build?: string;
  readonly innerHint?: string;
}

function hashJoin(version: string, build: string): Algorithm {
  const settings = { tidb_hash_join_version: `'${version}'` };
  return { hint: `HASH_JOIN_BUILD(${build})`, keys: TYPED_KEYS, settings, build };
}

function ordered(algorithm: Algorithm): Algorithm {
  return { ...algorithm, keys: ORDERED_KEYS, isOrdered: true };
}

const NEW_HASH = [hashJoin('optimized', 't'), hashJoin('optimized', 'u')];
const OLD_HASH = [hashJoin('legacy', 't'), hashJoin('legacy', 'u')];
const HASH: Algorithm = { hint: 'HASH_JOIN(t, u)', keys: TYPED_KEYS };
const MERGE: Algorithm = { hint: 'MERGE_JOIN(t, u)', keys: ORDERED_KEYS };
const INDEX: Algorithm = { hint: 'INL_JOIN(u)', keys: INDEXED_KEYS, rows: 200 };
const INDEX_HASH: Algorithm = { ...INDEX, hint: 'INL_HASH_JOIN(u)' };
const APPLY: Algorithm = { ...INDEX, rows: 20, innerHint: ' NO_DECORRELATE()' };

/** TiDB ignores the hint for this algorithm, so all others are ruled out. */
const INDEX_MERGE: Algorithm = {
  ...INDEX,
  hint: ['HASH', 'MERGE', 'INDEX', 'INDEX_HASH'].map((name) => `NO_${name}_JOIN(t, u)`).join(' '),
  // It cannot use a prefix index.
  keys: INDEXED_KEYS.filter((key) => !key.includes('label')),
  settings: { tidb_enable_index_merge_join: 'ON' },
};

/** These pass each outer row to code that all types of join share, so they can take turns. */
const ROW_BY_ROW = [MERGE, INDEX, INDEX_MERGE, ...[MERGE, INDEX_HASH, INDEX_MERGE].map(ordered)];
const OF_SUBQUERIES = [MERGE, INDEX, INDEX_MERGE, ordered(INDEX_HASH), APPLY];

const ORDERS = [' ORDER BY t.id', ' ORDER BY t.id DESC', ' ORDER BY t.id LIMIT 700'];

/** An ordered result has no value of `u`, so that rows which tie are equal. */
const IS_MATCHED: SqlTerm = { sql: 'u.id IS NOT NULL', kind: 'small' };

function join(algorithms: readonly Algorithm[], type: string, condition: string): OperatorVariant {
  return ({ choices, table, rotate }) => {
    const { hint, keys, settings, rows, build, isOrdered = false } = rotate(algorithms);
    const sides = (type === 'RIGHT JOIN' ? ['u', 't'] : ['t', 'u']).map(
      (alias) => `${alias === build ? padded(table.sql) : table.sql} ${alias}`,
    );
    const inner = isOrdered ? [IS_MATCHED] : payload(choices, table, 'u');
    const terms = [...payload(choices, table), ...inner];
    if (build) terms.push({ sql: `CRC32(${build}.pad)`, kind: 'other' });
    const from =
      `${sides.join(` ${type} `)} ON ${rotate(keys)} AND ${INNER_FILTER}${condition}` +
      `${rows ? ` WHERE t.id < ${rows}` : ''}${isOrdered ? rotate(ORDERS) : ''}`;
    const other = hint.startsWith('HASH') ? MERGE : HASH;
    const referenceSql = select({ hint: other.hint, terms, from }).sql;
    return { sql: select({ hint, terms, from }).sql, referenceSql, isOrdered, settings };
  };
}

/** The two sides of IN. Only the last has no NULL on the right. */
type Membership = readonly [left: string, right: string];
const MEMBERSHIPS: readonly Membership[] = [
  ['t.n, t.skew % 50', 'u.n, u.id % 50'],
  ['t.n % 20, t.grade + 0', 'u.skew, u.n % 4'],
  ['t.skew', 'u.id'],
];

/** Without a key, the reference compares all pairs of rows. */
const NULL_AWARE: Algorithm = { ...HASH, keys: ['u.id < 6', 'u.id < 150'], rows: 300 };

interface SemiJoinForm {
  readonly not: string;
  readonly isValue: boolean;
  readonly condition: string;
}

const SEMI_JOIN_FORMS = ['', 'NOT '].flatMap((not) =>
  [false, true].flatMap((isValue) => CONDITIONS.map((condition) => ({ not, isValue, condition }))),
);

/**
 * EXISTS, or IN with a membership. All algorithms share the code that decides on a row, so the
 * reference has no subquery: it aggregates an outer join.
 */
function semiJoin(
  algorithms: readonly Algorithm[],
  { not, isValue, condition }: SemiJoinForm,
  membership?: Membership,
): OperatorVariant {
  return ({ choices, table, rotate }) => {
    const { hint, keys, settings, rows, isOrdered = false, innerHint = '' } = rotate(algorithms);
    const [left, right] = membership ?? ['1', '1'];
    const matches = `${rotate(keys)} AND ${INNER_FILTER}${condition}`;
    const subquery = `SELECT /*+ QB_NAME(s)${innerHint} */ ${right} FROM ${table.sql} u`;
    const test = `${membership ? `(${left}) ${not}IN` : `${not}EXISTS`} (${subquery} WHERE ${matches})`;
    const isEqual = `(${left}) = (${right})`;
    const columns = payload(choices, table);
    const where = `WHERE t.id ${rows ? `< ${rows}` : '>= 0'}`;
    const order = isOrdered ? rotate(ORDERS) : '';
    const query = (hints: string, from: string, clause: string, sql: string): string =>
      select({
        hint: hints,
        terms: isValue ? [...columns, { sql, kind: 'small' }] : columns,
        from: `${table.sql} t ${from}${isValue ? '' : ` ${clause} ${sql}`}${order}`,
      }).sql;
    const grouped =
      `LEFT JOIN ${table.sql} u ON ${matches} AND (${isEqual}) IS NOT FALSE ` +
      `${where} GROUP BY t.id, ${listOf(columns)}`;
    const outcome = `${not}IF(COUNT(u.id), MAX(${isEqual}), 0)`;
    return {
      sql: query(hint.replaceAll('u)', 'u@s)'), where, 'AND', test),
      referenceSql: query(HASH.hint, grouped, 'HAVING', outcome),
      isOrdered,
      settings,
    };
  };
}

function joinsBy(algorithms: readonly Algorithm[]): OperatorVariant[] {
  return ['JOIN', 'LEFT JOIN', 'RIGHT JOIN'].flatMap((type) =>
    CONDITIONS.map((condition) => join(algorithms, type, condition)),
  );
}

/** The new hash join spills before the end of its input only with thousands of rows per worker. */
function largeJoin(algorithm: Algorithm): OperatorVariant {
  const settings = { ...algorithm.settings, tidb_executor_concurrency: 2 };
  const variant = join([{ ...algorithm, keys: ['t.k = u.id'], settings }], 'LEFT JOIN', '');
  return (generator) => variant({ ...generator, table: generator.tables.large });
}

export const SPILLING_JOINS: readonly OperatorVariant[] = [
  ...NEW_HASH.flatMap((one) => [...joinsBy([one]), largeJoin(one)]),
  semiJoin(
    [{ ...NULL_AWARE, keys: ['u.note > MD5(t.id)'], rows: 15 }],
    { not: 'NOT ', isValue: true, condition: '' },
    ['t.n', 'u.skew'],
  ),
  // A merge join keeps only the rows of one key.
  join([{ ...MERGE, keys: ['t.id = u.id DIV 1500'], rows: 9, build: 'u' }], 'LEFT JOIN', ''),
];

export const OTHER_JOINS: readonly OperatorVariant[] = [
  ...[...OLD_HASH, INDEX_HASH].flatMap((one) => joinsBy([one])),
  ...[ROW_BY_ROW, ROW_BY_ROW].flatMap(joinsBy),
  ...SEMI_JOIN_FORMS.flatMap((form) => [
    ...[[HASH], [INDEX_HASH], OF_SUBQUERIES].map((algorithms) => semiJoin(algorithms, form)),
    // Only NOT IN has an algorithm of its own.
    ...MEMBERSHIPS.slice(0, form.not ? undefined : 1).map((sides) =>
      semiJoin(
        [NULL_AWARE],
        { ...form, condition: form.condition.replace(OUTER_FILTER, '') },
        sides,
      ),
    ),
  ]),
  // This filter meets a known defect, which would hide others in all variants of NOT IN.
  semiJoin([NULL_AWARE], { not: 'NOT ', isValue: false, condition: OUTER_FILTER }, MEMBERSHIPS[0]),
];
