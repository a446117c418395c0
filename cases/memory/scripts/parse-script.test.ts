import { expect, test } from 'vitest';
import { parseScript } from './parse-script.ts';
import { determinedPart, kindOf } from './statement-kind.ts';

test('a semicolon in a string, a name or a comment ends no statement', () => {
  const text =
    "-- sleep well; it's late\nSELECT ';\\';', `a;b` /* ; */; SELECT 2 -- x;\n;\n# end;\nSELECT 3";
  expect(parseScript({ name: 'a.sql', text })).toEqual({
    statements: ["SELECT ';\\';', `a;b` /* ; */", 'SELECT 2 -- x;', 'SELECT 3'],
    unsupported: 0,
  });
});

test('a no-break space is a space, except in quotes', () => {
  const text = "SELECT /* it's */ 'a b', `c d` -- e\nFROM t; ".replaceAll(' ', '\u00a0');
  expect(parseScript({ name: 'a.sql', text }).statements).toEqual([
    "SELECT /* it's */ 'a\u00a0b', `c\u00a0d` -- e\nFROM t",
  ]);
});

test('directives for the output are ignored, and others are counted with other connections', () => {
  const text = `--error 1062
insert into t values (1);
--sorted_result
select 1;
connect (other, localhost, root,,);
select 2;
connection default;
--source include/more.inc
select 3;`;
  expect(parseScript({ name: 'a.test', text })).toEqual({
    statements: ['insert into t values (1)', 'select 1', 'select 3'],
    unsupported: 4,
  });
});

test.each([
  ['a.sql', 'DELIMITER //\nSELECT 1; SELECT 2//\nDELIMITER ;\nSELECT 3;'],
  ['a.test', 'delimiter //;\nSELECT 1; SELECT 2//\ndelimiter ;//\nSELECT 3;'],
])('%s may change its delimiter', (name, text) => {
  expect(parseScript({ name, text }).statements).toEqual(['SELECT 1; SELECT 2', 'SELECT 3']);
});

test.each([
  "SELECT 1 INTO OUTFILE '/x'",
  "PREPARE s FROM 'SELECT LOAD_FILE(?)'",
  "LOAD DATA INFILE 'x' INTO TABLE t",
  'SET GLOBAL tidb_enable_dist_task = 0',
  'SET @@global.sql_mode = 0',
  'SET tidb_mem_quota_query = 1',
  'DELETE FROM mysql.user',
  'DROP DATABASE IF EXISTS mysql',
  "ALTER USER root IDENTIFIED BY ''",
  'CREATE USER other',
  'SHUTDOWN',
])('"%s" reaches beyond a script, and is left out', (sql) => {
  expect(kindOf(sql)).toBe('unsupported');
});

test.each([
  ['SELECT a, COUNT(*) FROM t GROUP BY a', 'CREATE TABLE t (a INT)', 'rows'],
  ['SELECT SUM(a) FROM t', 'CREATE TABLE t (a DOUBLE)', 'count'],
  ['SELECT DISTINCT a FROM t', 'CREATE TABLE t (a TEXT COLLATE utf8mb4_general_ci)', 'count'],
  ['SELECT a FROM t LIMIT 1', '', 'nothing'],
  ['SELECT * FROM v', 'CREATE VIEW v AS SELECT RAND()', 'nothing'],
  ['EXECUTE s', "PREPARE s FROM 'SELECT GROUP_CONCAT(a) FROM t'", 'nothing'],
])('of "%s" after "%s", SQL determines: %s', (sql, definitions, part) => {
  expect(determinedPart(sql, definitions)).toBe(part);
});
