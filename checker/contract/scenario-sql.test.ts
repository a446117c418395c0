import { expect, test } from 'vitest';
import {
  appliedQuotaBytes,
  asParameter,
  hasGlobalQuota,
  preparedForm,
  quotaSteps,
} from './scenario-sql.ts';

const HINT = 'MEMORY_QUOTA(2 MB)';

test.each([
  ['a query', 'SELECT a FROM t', `SELECT /*+ ${HINT} */ a FROM t`],
  ['a query with a hint', 'SELECT /*+ HASH_AGG() */ 1', `SELECT /*+ ${HINT} HASH_AGG() */ 1`],
  [
    'a query with a CTE',
    "WITH w AS (SELECT ')') SELECT * FROM w",
    `WITH w AS (SELECT ')') SELECT /*+ ${HINT} */ * FROM w`,
  ],
  ['an UPDATE', 'UPDATE t SET a = (SELECT 1)', `UPDATE /*+ ${HINT} */ t SET a = (SELECT 1)`],
  ['a REPLACE', 'REPLACE INTO t SELECT 1', `REPLACE INTO t SELECT /*+ ${HINT} */ 1`],
])('the quota of %s is a hint of its outermost query block', (_, sql, hinted) => {
  expect(quotaSteps({ sql, quotaBytes: 2 ** 21, quotaSource: 'MEMORY_QUOTA' })).toEqual({
    before: [],
    sql: hinted,
    after: [],
  });
});

test('MEMORY_QUOTA rounds a quota up to whole MiB, and SET_VAR keeps it', () => {
  const limited = { sql: 'SELECT 1', quotaBytes: 1_500_000 };
  expect(appliedQuotaBytes({ ...limited, quotaSource: 'MEMORY_QUOTA' })).toBe(2 ** 21);
  expect(quotaSteps({ ...limited, quotaSource: 'MEMORY_QUOTA' }).sql).toContain(HINT);
  expect(quotaSteps({ ...limited, quotaSource: 'SET_VAR' }).sql).toContain('= 1500000)');
});

test('a binding gives its hint to an unchanged statement', () => {
  expect(quotaSteps({ sql: 'SELECT 1', quotaBytes: 500, quotaSource: 'binding' })).toEqual({
    before: [
      'CREATE SESSION BINDING FOR SELECT 1 USING SELECT /*+ SET_VAR(tidb_mem_quota_query = 500) */ 1',
    ],
    sql: 'SELECT 1',
    after: ['DROP SESSION BINDING FOR SELECT 1'],
  });
});

test('ANALYZE gets its quota from its own global variable', () => {
  const analyze = { sql: 'ANALYZE TABLE t', quotaBytes: 500 };
  expect(hasGlobalQuota(analyze)).toBe(true);
  expect(quotaSteps(analyze)).toMatchObject({
    before: ['SET GLOBAL tidb_mem_quota_analyze = 500'],
    after: ['SET GLOBAL tidb_mem_quota_analyze = DEFAULT'],
  });
});

test('only marked values become parameters', () => {
  const long = "REPEAT('x', 9)";
  expect(preparedForm(`SELECT 1, ${asParameter('20')}, ${asParameter(long)}`)).toEqual({
    text: 'SELECT 1, ?, ?',
    parameters: [
      { sql: '20', value: 20 },
      { sql: long, value: { text: 'x', count: 9 } },
    ],
  });
});
