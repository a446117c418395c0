import { expect, test } from 'vitest';
import { redactSql } from './redact.ts';

test.each([
  ["SELECT a FROM t1 WHERE `b` = 'it''s' AND c > 1.5", 'SELECT a FROM t1 WHERE `b` = ? AND c > ?'],
  ['INSERT INTO t VALUES (1, "a"), (2, "b"),\n(3, "c")', 'INSERT INTO t VALUES (...)'],
  ["SET @a = 0xAB, @b = X'ab', @c = 12e3", 'SET @a = ?, @b = X?, @c = ?'],
  ["SELECT /*+ HASH_AGG() SET_VAR(a='b') */ a -- c", 'SELECT /*+ HASH_AGG() SET_VAR(a=?) */ a'],
  ["/*!40101 SET @a = 'b' /* c */*/", '/*!40101 SET @a = ?  */'],
  ["SELECT a, 'cut in the midd", 'SELECT a, ?'],
  ["SELECT 'a\\', 'word'", 'SELECT ?'],
  ['SELECT a FROM t WHERE b = ? [arguments: word]', 'SELECT a FROM t WHERE b = ? ?'],
])('%j is recorded as %j', (sql, redacted) => {
  expect(redactSql(sql)).toBe(redacted);
  expect(redactSql(redacted)).toBe(redacted);
});
