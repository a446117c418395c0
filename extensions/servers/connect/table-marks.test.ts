import { expect, test } from 'vitest';
import { withMarks } from './table-marks.ts';

const MARK = "COMMENT='made by wavetank, which drops it: test.t'";

test.each([
  ['CREATE TABLE t (a INT, b CHAR(3))', `CREATE TABLE t (a INT, b CHAR(3)) ${MARK}`],
  [
    'create table if not exists `T` (a INT) ENGINE=InnoDB;\nTRUNCATE t',
    `create table if not exists \`T\` (a INT) ENGINE=InnoDB ${MARK};\nTRUNCATE t`,
  ],
  [
    'CREATE TABLE t (a INT) PARTITION BY HASH(a)',
    `CREATE TABLE t (a INT) ${MARK} PARTITION BY HASH(a)`,
  ],
  ['CREATE TABLE `test`.t (a INT)', `CREATE TABLE \`test\`.t (a INT) ${MARK}`],
  ["CREATE TABLE t AS SELECT ')' x", `CREATE TABLE t ${MARK} AS SELECT ')' x`],
  [
    'DROP TABLE t; CREATE OR REPLACE TABLE t (a INT)',
    `DROP TABLE t; CREATE OR REPLACE TABLE t (a INT) ${MARK}`,
  ],
])('%s', (sql, marked) => {
  expect(withMarks(sql, 'test')).toBe(marked);
});

test.each([
  'CREATE TABLE t LIKE u',
  'CREATE TABLE t (LIKE u)',
  'CREATE VIEW v AS SELECT 1',
  "INSERT INTO t VALUES ('create table t (a int)')",
])('%s stays as it is', (sql) => {
  expect(withMarks(sql, 'test')).toBe(sql);
});
