import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { nondeterminismOf } from '../../base/sql-text/nondeterminism.ts';
import { UsageError } from '../../base/usage-error.ts';
import { QueryFile } from './query-file.ts';

const read = (text: string): QueryFile => new QueryFile('q.sql', text);
const TABLE = 'CREATE TABLE t (a INT);\n';

describe("on the user's tables", () => {
  test.each([
    'SELECT * FROM t',
    '(SELECT 1) UNION ALL (SELECT 2)',
    'WITH RECURSIVE c (n) AS (SELECT 1 UNION SELECT n + 1 FROM c) SELECT * FROM c',
    'TABLE t ORDER BY a',
    "SELECT doc->>'$.a', 1 MEMBER OF (doc) FROM t PARTITION (p0) GROUP BY a WITH ROLLUP",
    'SELECT a FROM t JOIN LATERAL (SELECT syntax OF tomorrow) x',
    `SELECT 'into outfile; for update', "delete", \`lock\`, t.update, @into FROM t`,
    "SELECT 'it''s', 'it\\'s; DROP TABLE t'",
    "SELECT REPLACE(a, 'x', 'y'), INSERT(a, 1, 2, 'z'), sleep, 1.5e-3, 0xff FROM t",
    'SELECT /*+ HASH_AGG() READ_FROM_STORAGE(TIKV[t]) */ 1 /* ; DROP TABLE t */ -- ;\n + 1',
    'SELECT /*+ USE_INDEX(t, idx_resource_group, memory_quota) HASH_JOIN(asset_variant) */ 1',
    'SELECT größe FROM `2024_売上`',
  ])('%s is sent as it is', (sql) => {
    expect(read(`-- A comment.\n${sql};\n`).query.sql).toBe(sql);
  });

  test.each([
    ['', 'no statement'],
    ['DELETE FROM t', 'not a query'],
    ['DO SLEEP(1)', 'not a query'],
    ['SELECT 1; DROP TABLE t', 'another statement follows'],
    ['SELECT 1; SELECT 2', 'another statement follows'],
    ['DELETE FROM t; SELECT 1', 'only SET, USE and one SELECT'],
    ['SET @a = (SELECT a FROM t FOR UPDATE); SELECT 1', 'FOR UPDATE locks'],
    ["SET sql_mode = 'ANSI,NO_BACKSLASH_ESCAPES'; SELECT 1", 'moves the end of strings'],
    ['SET sql_mode = 1048576; SELECT 1', 'moves the end of strings'],
    ['SET sql_mode = @mode; SELECT 1', 'moves the end of strings'],
    ['/*!40101 SET GLOBAL time_zone = 0 */; SELECT 1', 'changes the server'],
    ['/*!40000 DROP TABLE t */; SELECT 1', 'DROP is not a query'],
    ['EXPLAIN ANALYZE WITH c AS (SELECT 1) DELETE FROM t', 'DELETE changes data'],
    ['USE a; USE b; SELECT 1', 'a second database'],
    ['SELECT 1 --1; DROP TABLE t', 'another statement follows'],
    ['SELECT 1 # comment\r; DROP TABLE t', 'another statement follows'],
    ["SELECT '\\\\'; DROP TABLE t; -- '", 'another statement follows'],
    ['EXPLAIN ANALYZE DELETE FROM t', 'EXPLAIN is not a query'],
    ['WITH c AS (SELECT 1) DELETE FROM t', 'DELETE changes data'],
    ['WITH c AS (SELECT 1) UPDATE t SET a = 1', 'UPDATE changes data'],
    ['SELECT * FROM (SELECT * FROM t FOR/**/UPDATE) x', 'FOR UPDATE locks'],
    ['SELECT * FROM t FOR /*+ x */ SHARE', 'FOR SHARE locks'],
    ['SELECT * FROM t LOCK IN SHARE MODE', 'LOCK locks'],
    ["SELECT 1 INTO OUTFILE 'x'", 'INTO writes'],
    ["SELECT 1.into OUTFILE 'x'", 'INTO writes'],
    ["SELECT 1.0into OUTFILE 'x'", 'a number and a keyword'],
    ["SELECT 1e1into OUTFILE 'x'", 'a number and a keyword'],
    ["SELECT 1.e1into OUTFILE 'x'", 'a number and a keyword'],
    ["SELECT \\Ninto OUTFILE 'x'", 'unexpected character'],
    ['SELECT @a := 1', 'assigns a variable'],
    ['SELECT 1 /*! FOR UPDATE */', 'may execute'],
    ['SELECT 1 /*!80000 + 1 */', 'may execute'],
    ['SELECT 1 /*T![clustered_index] CLUSTERED */', 'may execute'],
    ['SELECT 1 /*M! + 1 */', 'may execute'],
    ['SELECT /*+ set_var(tidb_mem_quota_query = -1) */ 1', 'the hint SET_VAR'],
    ['SELECT * FROM (SELECT /*+ MEMORY_QUOTA(1 GB) */ 1) x', 'the hint MEMORY_QUOTA'],
    ['SELECT /*+ MAX_EXECUTION_TIME(0) */ 1', 'the hint MAX_EXECUTION_TIME'],
    ['SELECT NEXTVAL(s)', 'advances a sequence'],
    ['SELECT NEXT /* */ VALUE\nFOR s', 'advances a sequence'],
    ["SELECT `Get_Lock` /* */ ('a', 1)", 'takes a user lock'],
    ['SELECT "sleep"(100)', 'only waits'],
    ['SELECT shop.reorder(1)', 'stored function'],
    ['SELECT * FROM t WHERE a = ?', 'has no value'],
    ["SELECT 'a", 'not closed'],
    ['SELECT 1 /*/', 'not closed'],
    ['SELECT 1\0', 'zero byte'],
  ])('%j is refused: %s', (sql, reason) => {
    expect(() => read(sql)).toThrow(UsageError);
    expect(() => read(sql)).toThrow(reason);
  });

  test('all refused statements are listed at once', () => {
    expect(() => read('DELETE FROM t;\nSET GLOBAL a = 1;\nSELECT SLEEP(1)')).toThrow(
      /^q\.sql:1: DELETE .*\nq\.sql:2: SET .*\nq\.sql:3: SLEEP/,
    );
  });

  test('a long string that is not closed is refused in linear time', () => {
    expect(() => read(`SELECT '${"\\'".repeat(400_000)}`)).toThrow('not closed');
  });

  test('a refusal names the line, also after Windows line endings and no-break spaces', () => {
    expect(() => read('SELECT *\r\nFROM t\r\nFOR\u00a0UPDATE')).toThrow(/^q\.sql:3: FOR UPDATE/);
    expect(read("SELECT\u00a0'a\u00a0b'").query.sql).toBe("SELECT 'a\u00a0b'");
  });

  test('a clause is found between any comments, in any letter case', () => {
    const gap = fc.constantFrom(' ', '\n', '\f', '/**/', "/* ' */", '-- "\n', '#`\n', '/*+ x */');
    const clause = fc.constantFrom('for update', 'for share', 'into @a', ', next value for s');
    const isRefused = (words: string, between: string[]): void => {
      const sql = `SELECT a ${words}`.replaceAll(' ', between.join(''));
      expect(() => read(sql)).toThrow(/locks|writes|sequence/);
    };
    fc.assert(
      fc.property(fc.mixedCase(clause), fc.array(gap, { minLength: 1, maxLength: 2 }), isRefused),
      {
        seed: 1,
      },
    );
  });

  test('an escaped quote is refused only where the server would end the string there', () => {
    const file = read("SELECT '\\' INTO OUTFILE \"x\" -- '");
    expect(() => file.assertReadableIn('STRICT_TRANS_TABLES')).not.toThrow();
    expect(() => file.assertReadableIn('NO_BACKSLASH_ESCAPES')).toThrow('ends elsewhere');
  });
});

describe('setup statements', () => {
  test('may create, fill and analyze tables, as SHOW CREATE TABLE prints them', () => {
    const file = read(`SET @rows = LEAST(1, 2), SESSION cte_max_recursion_depth = 5000;
      CREATE TABLE t (a INT, PRIMARY KEY (a) /*T![clustered_index] CLUSTERED */);
      INSERT INTO t VALUES (1); ANALYZE TABLE t; SELECT * FROM t`);
    expect(file.setup.map(({ place }) => place)).toEqual([
      'q.sql:1',
      'q.sql:2',
      'q.sql:3',
      'q.sql:3',
    ]);
  });

  test.each([
    ['DROP DATABASE shop', 'may precede the query'],
    ["PREPARE p FROM 'DROP TABLE shop.t'", 'may precede the query'],
    ['SET GLOBAL tidb_mem_quota_query = 1', 'changes the server'],
    ['SET @a = 1, @@global.autocommit = 0', 'changes the server'],
    ["SET PASSWORD = 'x'", 'may change more than the session'],
    ['SET @a = NEXTVAL(s)', 'advances a sequence'],
    ['CREATE TABLE u LIKE t', 'list the columns'],
    ['DELETE FROM wavetank_owner', "Wavetank's own table"],
    ["INSERT INTO t SELECT 1 INTO OUTFILE 'x'", 'OUTFILE'],
  ])('%s is refused', (sql, reason) => {
    expect(() => read(`${TABLE}${sql}; SELECT 1`)).toThrow(reason);
  });

  test.each([
    'DROP TABLE shop.orders; SELECT 1',
    'DROP TABLE t, `SHOP` /* */ . orders; SELECT 1',
    'UPDATE "shop".orders SET a = 1; SELECT 1',
    'DELETE FROM shop./*+ x */orders; SELECT 1',
    'INSERT INTO t SELECT a FROM shop.orders; SELECT 1',
    'SELECT * FROM shop.orders',
  ])('%s is refused on a server with that database', (sql) => {
    const file = read(TABLE + sql);
    expect(() => file.assertAvoids(['mysql'])).not.toThrow();
    expect(() => file.assertAvoids(['mysql', 'Shop'])).toThrow('q.sql:2: a file with setup');
  });
});

describe('a query with more than one correct result', () => {
  const of = (sql: string, mode = 'ONLY_FULL_GROUP_BY') =>
    nondeterminismOf(read(sql).query.tokens, [], {
      allowsLooseGroups: !mode.includes('ONLY_FULL_GROUP_BY'),
    });

  test.each([
    ['SELECT a, SUM(b), RANK() OVER (ORDER BY a) FROM t GROUP BY a', [], false],
    ['SELECT a FROM t ORDER BY b LIMIT 10', ['LIMIT'], false],
    ['SELECT a, LENGTH(GROUP_CONCAT(b)) FROM t GROUP BY a', ['GROUP_CONCAT'], false],
    ['SELECT DISTINCT GROUP_CONCAT(b) FROM t GROUP BY a', ['GROUP_CONCAT'], true],
    ['SELECT * FROM (SELECT a FROM t LIMIT 5) x WHERE a > 1', ['LIMIT'], true],
    ['SELECT a FROM t WHERE seen < NOW()', ['NOW'], true],
  ])('%s has %j; its row count may vary: %s', (sql, constructs, affectsRowCount) => {
    expect(of(sql)).toEqual({ constructs, affectsRowCount });
  });

  test('can be any GROUP BY, if the server allows columns outside of it', () => {
    expect(of('SELECT a, b FROM t GROUP BY a', '').constructs).toHaveLength(1);
  });
});
