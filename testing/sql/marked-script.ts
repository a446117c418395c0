/** Scripts with a marked value in every position, for the search of a result's files. */
import fc from 'fast-check';

const WORD = 'Tulip';
const DIGITS = '739154862';
const HEX = Buffer.from(WORD).toString('hex');
export const MARKED = new RegExp(`${WORD}|${DIGITS}|${HEX}`, 'i');

const STRINGS = [`'${WORD}'`, `"${WORD}"`, `'it''s ${WORD}'`, `'a\\' ${WORD}'`, `'a"] ${WORD}'`];
const NUMBERS = [DIGITS, `-${DIGITS}`, `${DIGITS}.5`, `0.${DIGITS}`, `${DIGITS}e1`];
const BYTES = [`0x${HEX}`, `X'${HEX}'`, `_utf8mb4'${WORD}'`];

/** `§` stands for a marked value of any kind, `¶` for a string, and `№` for a number. */
const SETUP = [
  `-- ${WORD}\nCREATE TABLE t (id INT PRIMARY KEY, s VARCHAR(80) DEFAULT ¶ COMMENT ¶, n DOUBLE, d DATE, u VARCHAR(80) UNIQUE) COMMENT ¶`,
  `INSERT INTO t VALUES (1, §, №, NULL, '${WORD}'), (${DIGITS}, §, №, NULL, NULL) /* ${WORD} */`,
];

const SUCCEEDING = [
  'ALTER TABLE t ADD COLUMN password VARCHAR(80) DEFAULT ¶',
  'CREATE TABLE e (a ENUM(¶)); RENAME TABLE e TO f; CREATE TABLE g LIKE f',
  'INSERT INTO t (id, s) SELECT 2, ¶ UNION SELECT 3, ¶',
  'INSERT INTO t (id, s) VALUES (1, §) ON DUPLICATE KEY UPDATE s = §',
  'UPDATE t SET s = CASE id WHEN 1 THEN ¶ ELSE ¶ END WHERE n <> №',
  'BEGIN; DELETE FROM t WHERE s IN (¶, ¶); ROLLBACK',
  'SELECT s, §, COUNT(*) FROM t WHERE s NOT LIKE ¶ GROUP BY s HAVING COUNT(*) < № OR 1 ORDER BY s',
  `SELECT /*+ QB_NAME(q) NO_SUCH_HINT(¶) */ CONCAT(s, §) AS ¶ FROM t ORDER BY id LIMIT ${DIGITS}`,
  'EXPLAIN SELECT * FROM t WHERE u = ¶',
  'SET @a = §; SELECT @b := CONCAT(@a, s) FROM t ORDER BY id',
  `PREPARE p FROM 'SELECT s, "${WORD}" FROM t WHERE s <> ? ORDER BY id'; SET @p = ¶; EXECUTE p USING @p`,
  `SET @q = 'SELECT s, ${DIGITS} FROM t ORDER BY id'; PREPARE q FROM @q; EXECUTE q`,
  '/*!40101 SET @c = § */',
  'SHOW CREATE TABLE t',
  'CREATE USER a IDENTIFIED BY ¶',
];

/** Their errors quote a value of the statement, or of a row. */
const FAILING = [
  `UPDATE t SET u = '${WORD}' WHERE id = ${DIGITS}`,
  'UPDATE t SET d = u WHERE id = 1',
  'UPDATE t SET n = ¶',
  'SELECT s FROM FROM §',
  `SELECT s FROM t ORDER BY ${DIGITS}`,
  `SELECT 9223372036854775807 + ${DIGITS}`,
  "SELECT s REGEXP CONCAT('(', u) FROM t",
  "SELECT JSON_EXTRACT(u, '$.a') FROM t",
  'SET time_zone = ¶',
  `SET time_zone = 'Europe/${WORD}'`,
  'SET sql_mode = ¶',
  'EXPLAIN FORMAT = ¶ SELECT 1',
];

function withValues(template: string): fc.Arbitrary<string> {
  const choices = { '§': [...STRINGS, ...NUMBERS, ...BYTES], '¶': STRINGS, '№': NUMBERS };
  const parts = template
    .split(/([§¶№])/)
    .map((part) => fc.constantFrom(...(choices[part as keyof typeof choices] ?? [part])));
  return fc.tuple(...parts).map((chosen) => chosen.join(''));
}

const BODY = [...SUCCEEDING, ...FAILING];
export const SCRIPT = fc
  .shuffledSubarray(BODY, { minLength: BODY.length })
  .chain((body) => withValues(`${[...SETUP, ...body].join(';\n')};`));

/** A file for `quota`. */
export const QUERY_FILE = withValues(`${SETUP.join(';\n')};
  SET @a = §; SELECT s, § /* ${WORD} */ FROM t WHERE s <> ¶ ORDER BY s;`);
