import { expect, test } from 'vitest';
import { ScriptHistory } from './script-history.ts';
import { type StatementTraits, traitsOf, unfixesTime } from './statement-traits.ts';

function traitsAfter(script: string, sql: string): StatementTraits {
  const history = new ScriptHistory();
  for (const earlier of script.split('; ')) history.add(earlier, false);
  return traitsOf(history.executedBy(sql) ?? sql, history.definitionsOf(sql));
}

test.each([
  ['SELECT a, COUNT(*) FROM t GROUP BY a', 'CREATE TABLE t (a INT)', 'rows'],
  ["SELECT `limit` FROM t WHERE a <> 'no limit' /* rand() */", 'CREATE TABLE t (a TEXT)', 'rows'],
  ['SELECT NOW(), table_schema FROM t', 'CREATE TABLE t (table_schema TEXT)', 'rows'],
  ['SELECT * FROM t', 'CREATE TABLE t (a INT); CREATE VIEW v AS SELECT * FROM t LIMIT 1', 'rows'],
  ['SELECT MAX(a) FROM t', "CREATE TABLE t (a INT COMMENT 'a real float')", 'rows'],
  ['SELECT SUM(a) FROM t', 'CREATE TABLE t (a DOUBLE)', 'count'],
  ['SELECT SUM(a) FROM u', 'CREATE TABLE t (a DOUBLE); CREATE TABLE u LIKE t', 'count'],
  ['SELECT DISTINCT a FROM t', 'CREATE TABLE t (a TEXT COLLATE utf8mb4_general_ci)', 'count'],
  ['SELECT a FROM t LIMIT 1', '', 'nothing'],
  ['SELECT approx_count_distinct(a) FROM t', '', 'rows'],
  [
    'SELECT * FROM w',
    'CREATE VIEW v AS SELECT RAND(); CREATE VIEW w AS SELECT * FROM v',
    'nothing',
  ],
  ['EXECUTE s', "PREPARE s FROM 'SELECT GROUP_CONCAT(a) FROM t'", 'nothing'],
  ['SHOW TABLE STATUS', '', 'nothing'],
  ['EXPLAIN ANALYZE DELETE FROM t', '', 'nothing'],
])('of "%s" after "%s", SQL determines: %s', (sql, script, part) => {
  expect(traitsAfter(script, sql).determined).toBe(part);
});

test.each([
  ['INSERT INTO t (a) VALUES (1)', 'CREATE TABLE t (id INT AUTO_INCREMENT KEY, a INT)', true],
  ['REPLACE t SELECT 1', 'CREATE TABLE t (id INT DEFAULT NEXT VALUE FOR s)', true],
  ['SELECT @n := @n + 1 FROM t', '', true],
  ['SELECT NEXTVAL(s)', '', true],
  ['BATCH LIMIT 1 UPDATE t SET a = a + 1', '', true],
  ['UPDATE t SET a = 2', 'CREATE TABLE t (id INT AUTO_INCREMENT KEY, a INT)', false],
  ['INSERT INTO t VALUES (1)', "CREATE TABLE t (a INT COMMENT 'auto_increment')", false],
])('a cancelled "%s" after "%s" changes what later statements see: %s', (sql, script, does) => {
  expect(traitsAfter(script, sql).leavesTraces).toBe(does);
});

test('only DEFAULT and 0 return a session to the clock of its server', () => {
  const values = ['DEFAULT', '0', '0.0', '1', '0.5', '1700000000'];
  const unfixing = values.filter((value) => unfixesTime(`SET @@timestamp = ${value}`));
  expect(unfixing).toEqual(['DEFAULT', '0', '0.0']);
});
