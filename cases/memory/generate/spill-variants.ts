/** Each implementation of aggregation and sorting. */
import { payload, type SqlTerm, select, termOf, totalOrder } from './query.ts';
import { type OperatorVariant, padded, type VariantSettings } from './variant.ts';

/** The rows of most groups are far apart, so their parts are in different spills. */
const GROUP_KEYS = ['t.k', 't.k, t.grade', 't.code', 't.amount, t.skew'];

/** It has none of the functions whose known defects would hide any other wrong result. */
function aggregation(settings: VariantSettings, distinct = ''): OperatorVariant {
  return ({ choices, table, rotate }) => {
    const calls = [
      `COUNT(${distinct}${termOf(choices, table).sql})`,
      'CRC32(MAX(t.pad))',
      `SUM(${termOf(choices, table, 'fraction').sql})`,
      `AVG(${termOf(choices, table, 'integer').sql})`,
      ...payload(choices, table).map(({ sql }) => `${choices.pick(['MIN', 'MAX'])}(${sql})`),
    ];
    const terms = calls.map((sql): SqlTerm => ({ sql, kind: 'other' }));
    const key = rotate(GROUP_KEYS);
    const from = `${inTidb(padded(table.sql))} t GROUP BY ${key}`;
    const by = (hint: string): string => select({ hint, id: 'MIN(t.id)', terms, from }).sql;
    return { sql: by('HASH_AGG()'), referenceSql: by('STREAM_AGG()'), settings };
  };
}

/** An aggregation or a TopN is not pushed below a LIMIT, which here keeps all rows. */
function inTidb(table: string): string {
  return `(SELECT * FROM ${table} l LIMIT 1000000)`;
}

const sort: OperatorVariant = ({ choices, table }) => {
  const from = `${inTidb(table.sql)} t ${totalOrder(choices, table)}`;
  const { sql } = select({ terms: payload(choices, table), from });
  return { sql, referenceSql: `${sql} LIMIT 100000`, isOrdered: true };
};

function topN(offset: number, count: number, givenOrder?: string): OperatorVariant {
  return ({ choices, table }) => {
    const order = givenOrder ?? totalOrder(choices, table);
    const terms = payload(choices, table);
    const limited = `${inTidb(table.sql)} t ${order} LIMIT ${offset}, ${count}`;
    const numbered =
      `(SELECT *, ROW_NUMBER() OVER (${order}) place FROM ${table.sql} t) t ` +
      `WHERE place BETWEEN ${offset + 1} AND ${offset + count} ORDER BY place`;
    return {
      sql: select({ terms, from: limited }).sql,
      referenceSql: select({ terms, from: numbered }).sql,
      isOrdered: true,
    };
  };
}

export const AGGREGATIONS_AND_SORTS: readonly OperatorVariant[] = [
  aggregation({}),
  aggregation({ tidb_executor_concurrency: 2, tidb_streamagg_concurrency: 3 }),
  aggregation({ tidb_executor_concurrency: 1 }),
  aggregation({}, 'DISTINCT '),
  sort,
  (generator) => sort({ ...generator, table: generator.tables.large }),
  topN(0, 2000),
  // The workers get only the rows that follow the first spill, so this input is much longer.
  (generator) => topN(900, 30)({ ...generator, table: generator.tables.large }),
  topN(2900, 500),
  // Every row replaces one in the heap, which grows until it is compacted or spilled.
  topN(50, 400, 'ORDER BY t.id DIV 9 DESC, t.note, t.id'),
];
