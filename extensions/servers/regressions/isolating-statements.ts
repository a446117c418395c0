/**
 * Statements for what neither the peak of a generated statement nor its operators show: a structure
 * that is a small part of its operator's memory, an operator that is opened again, and one that no
 * plan has.
 */
import { hasFeature } from '../../../base/releases.ts';
import { AMPLE_QUOTA_BYTES } from '../../../cases/memory/execute/ample-quota.ts';
import { type Scenario, SPILLS_OFF } from '../../../checker/contract/scenario.ts';

const SETUP = [
  'CREATE TABLE digit (d INT PRIMARY KEY)',
  `INSERT INTO digit VALUES ${Array.from({ length: 128 }, (_, digit) => `(${digit})`).join(', ')}`,
  'CREATE TABLE source (id INT PRIMARY KEY, k INT, s VARCHAR(64), KEY (k))',
  'CREATE TABLE target (id INT PRIMARY KEY, k INT, s VARCHAR(64))',
  `INSERT INTO source SELECT id, id * 7919 % 16411, REPEAT(MD5(id), 2) FROM (SELECT 128 * a.d + b.d AS id FROM digit a, digit b) n`,
  'ANALYZE TABLE source',
];

/** With these, a reader holds a few small pages, and the peak hardly depends on timing. */
const SETTINGS = [
  'SET tidb_executor_concurrency = 2',
  'SET tidb_distsql_scan_concurrency = 1',
  'SET tidb_max_paging_size = 256',
  'SET tidb_max_chunk_size = 128',
];

const JOINED = 'FROM source a JOIN source b ON a.k = b.id';
const GROUPED = 'SELECT /*+ HASH_AGG() */';
const CORRELATED = 'a.id < 512 AND a.k > o.d';

/** A statement, and the variables that choose the implementation of its operator. */
type Isolating = readonly [sql: string, ...variables: string[]];

const HASH_JOIN: Isolating = [`SELECT /*+ HASH_JOIN(a, b) */ COUNT(*) ${JOINED}`];
const HASH_AGG: Isolating = [
  `SELECT MAX(m) FROM (${GROUPED} MAX(s) AS m FROM source GROUP BY k DIV 2) q`,
];
const SORT: Isolating = ['SELECT id FROM source ORDER BY k DIV 1'];

/** Hash tables, row pointers and the states of aggregate functions, beside few other bytes. */
const QUERIES: readonly Isolating[] = [
  HASH_JOIN,
  [`SELECT MAX(n) FROM (${GROUPED} COUNT(*) AS n FROM source GROUP BY k DIV 1) q`],
  [
    `SELECT MAX(n) FROM (${GROUPED} COUNT(*) AS n FROM source GROUP BY k DIV 1) q`,
    'tidb_executor_concurrency = 1',
  ],
  HASH_AGG,
  [`${GROUPED} COUNT(DISTINCT s) FROM source`],
  [
    'SELECT /*+ STREAM_AGG() */ LENGTH(GROUP_CONCAT(s ORDER BY k)) FROM source',
    'group_concat_max_len = 1073741824',
  ],
  ['SELECT /*+ STREAM_AGG() */ GROUP_CONCAT(s), COUNT(DISTINCT s) FROM source GROUP BY id'],
  [`${GROUPED} JSON_LENGTH(JSON_ARRAYAGG(s)), JSON_LENGTH(JSON_OBJECTAGG(id, s)) FROM source`],
  SORT,
  [
    'WITH RECURSIVE r AS (SELECT id FROM source UNION SELECT id + 16384 FROM r WHERE id < 16384) SELECT COUNT(*) FROM r',
  ],
];

/** An Apply opens its inner side for each outer row, which must release its memory each time. */
const REOPENED: readonly Isolating[] = [
  `a.s FROM source a WHERE ${CORRELATED} AND TO_BASE64(a.s) > '' LIMIT 1`,
  `a.s FROM source a WHERE ${CORRELATED} ORDER BY TO_BASE64(a.s) LIMIT 1`,
  `/*+ HASH_AGG() */ MAX(a.s) FROM source a WHERE ${CORRELATED} GROUP BY a.k DIV 1 LIMIT 1`,
  `RANK() OVER (ORDER BY a.s) FROM source a WHERE ${CORRELATED} LIMIT 1`,
  `/*+ HASH_JOIN(a, b) */ b.s FROM source a JOIN source b USING (id) WHERE ${CORRELATED} LIMIT 1`,
  `/*+ INL_HASH_JOIN(b) */ b.s ${JOINED} WHERE ${CORRELATED} LIMIT 1`,
].map((inner) => [`SELECT (SELECT ${inner}) FROM digit o WHERE o.d < 64`]);

/** These reset their storage for each iteration or group, and must then be able to spill again. */
const RESET: readonly Isolating[] = [
  'WITH RECURSIVE r AS (SELECT id, s FROM source UNION ALL SELECT id + 16384, s FROM r WHERE id < 49152) SELECT MAX(s) FROM r',
  'SELECT /*+ MERGE_JOIN(a, b) */ MAX(b.s) FROM digit a JOIN (SELECT id DIV 8192 AS g, s FROM source) b ON a.d = b.g',
].map((sql) => [sql]);

/** An operator takes other paths if it may not spill, and must still track its memory. */
const WITHOUT_SPILLS: readonly Isolating[] = [HASH_JOIN, HASH_AGG, SORT, ...RESET];

/** The optimizer executes these subqueries one after the other, and closes each before the next. */
const CLOSED: readonly Isolating[] = [
  `(SELECT /*+ HASH_JOIN(a, b) */ COUNT(*) ${JOINED} WHERE a.id < 8192)`,
  `(${GROUPED} COUNT(DISTINCT s) FROM source WHERE id < 8192)`,
].map((subquery) => [`SELECT ${subquery}, ${subquery}, ${subquery}`]);

const COPY = 'INTO target SELECT * FROM source WHERE id < 8192';

/** Here the buffer of the transaction, which is in no peak, decides the quota. */
const WRITES: readonly Isolating[] = [
  [`INSERT ${COPY}`],
  [`INSERT IGNORE ${COPY}`],
  [`INSERT ${COPY} ON DUPLICATE KEY UPDATE k = 0`],
  [`REPLACE ${COPY}`],
  ["UPDATE source SET s = 'x' WHERE id < 8192"],
  ['DELETE FROM source WHERE id < 8192'],
  ["UPDATE source a JOIN digit b ON a.id DIV 64 = b.d SET a.s = 'x'"],
  ['DELETE a FROM source a JOIN digit b ON a.id DIV 64 = b.d'],
  ['SELECT COUNT(*) FROM (SELECT id FROM source WHERE id < 8192 FOR UPDATE) q'],
];

function scenarioOf([sql, ...variables]: Isolating, past: readonly string[]): Scenario {
  const settings = [...SETTINGS, ...variables.map((assignment) => `SET ${assignment}`)];
  return { setup: SETUP, settings, past, sql, quotaBytes: AMPLE_QUOTA_BYTES };
}

/** The default is the older join in v8.5 and the newer on master, so each is chosen by name. */
function withEachJoin(query: Isolating): Isolating[] {
  if (!query[0].includes('+ HASH_JOIN(')) return [query];
  return ['legacy', 'optimized'].map((name) => [...query, `tidb_hash_join_version = '${name}'`]);
}

/** @param versions those of both builds, undefined for master */
export function isolatingStatements(...versions: readonly (string | undefined)[]): Scenario[] {
  const queries = [...QUERIES, ...REOPENED, ...RESET, ...CLOSED];
  const hasTwoJoins = versions.every((version) => hasFeature(version, 'tidb_hash_join_version'));
  const scenariosOf = (reads: readonly Isolating[]): Scenario[] =>
    (hasTwoJoins ? reads.flatMap(withEachJoin) : reads).map((read) => scenarioOf(read, []));
  return [
    ...scenariosOf(queries),
    ...WRITES.map((write) => scenarioOf(write, ['BEGIN PESSIMISTIC'])),
    ...scenariosOf(WITHOUT_SPILLS).map((one) => ({ ...one, server: { globals: [SPILLS_OFF] } })),
  ];
}
