import { describe, expect, test } from 'vitest';
import { REASONS } from './left-out.ts';
import { parseScripts, type ScriptStep } from './parse-script.ts';

function stepsOf(name: string, text: string): readonly ScriptStep[] {
  return parseScripts([{ name, text, database: 'script' }])[0]?.files[0]?.steps ?? [];
}

/** Each statement on one line, or the reason for which it is left out. */
function read(name: string, text: string): string[] {
  return stepsOf(name, text).map((step) =>
    'sql' in step ? step.sql.replaceAll(/[ \n]+/g, ' ') : step.reason,
  );
}

describe('a .sql file', () => {
  test('has no statement end in a string, a name or a comment', () => {
    const text =
      "/* a */\n-- sleep well; it's late\nSELECT ';\\';', `a;b` /* ; */; SELECT 2 -- x;\n;\n# end;\nSELECT 3";
    expect(stepsOf('a.sql', text)).toEqual([
      { line: 3, sql: "SELECT ';\\';', `a;b`" },
      { line: 3, sql: 'SELECT 2' },
      { line: 6, sql: 'SELECT 3' },
    ]);
  });

  test('may have no-break spaces, which are data only in quotes', () => {
    const text = "SELECT /* it's */ 'a b', `c d` -- e\nFROM t; ".replaceAll(' ', '\u00a0');
    expect(read('a.sql', text)).toEqual(["SELECT 'a\u00a0b', `c\u00a0d` FROM t"]);
  });

  test('of mysqldump runs its versioned comments, and loses only its locks and triggers', () => {
    const text = `/*M!999999\\- enable the sandbox mode */
/*!40014 SET FOREIGN_KEY_CHECKS=0 */;
LOCK TABLES t WRITE;
/*!40000 ALTER TABLE t DISABLE KEYS */;
INSERT INTO t VALUES ('sleep(1) mysql.user into outfile');
UNLOCK TABLES;
DELIMITER ;;
/*!50003 CREATE*/ /*!50017 DEFINER=\`a\`@\`%\`*/ /*!50003 TRIGGER g BEFORE INSERT ON t FOR EACH ROW BEGIN
  DELETE FROM u; -- it's needed
END */;;
DELIMITER ;
/*!50001 CREATE ALGORITHM=UNDEFINED */ /*!50013 DEFINER=a@localhost SQL SECURITY DEFINER */ /*!50001 VIEW v AS SELECT '*/' */;`;
    expect(read('a.sql', text)).toEqual([
      'SET FOREIGN_KEY_CHECKS=0',
      "INSERT INTO t VALUES ('sleep(1) mysql.user into outfile')",
      REASONS.program,
      "CREATE ALGORITHM=UNDEFINED DEFINER=a@localhost SQL SECURITY DEFINER VIEW v AS SELECT '*/'",
    ]);
  });

  test('keeps a stored program whole even without DELIMITER', () => {
    const program =
      'CREATE PROCEDURE p() BEGIN IF 1 THEN DELETE FROM t; END IF; SELECT CASE WHEN 1 THEN 2 END; END';
    expect(read('a.sql', `${program}; SELECT 1;`)).toEqual([REASONS.program, 'SELECT 1']);
  });

  test('means its backslashes under NO_BACKSLASH_ESCAPES', () => {
    const text =
      "SET sql_mode = 'NO_BACKSLASH_ESCAPES'; SELECT 'C:\\'; SET sql_mode = ''; SELECT '\\''";
    expect(read('a.sql', text).filter((sql) => sql.startsWith('SELECT'))).toEqual([
      "SELECT 'C:\\\\'",
      "SELECT '\\''",
    ]);
  });

  test('may be a pasted session, whose errors are expected', () => {
    const text = `$ mysql -h 127.0.0.1 -u root
Welcome to the MySQL monitor.  Commands end with ; or \\g.
Type 'help;' or '\\h' for help. Type '\\c' to clear the current input statement.

mysql> use shop
Database changed
mysql> insert into t
    -> values (1);
ERROR 1062 (23000): Duplicate entry '1' for key 'PRIMARY'
mysql> select * from t\\G
*************************** 1. row ***************************
a: 1
1 row in set (0.00 sec)`;
    expect(stepsOf('a.sql', text)).toEqual([
      { line: 1, reason: REASONS.shell },
      { line: 5, sql: 'use shop' },
      { line: 7, sql: 'insert into t\nvalues (1)', mayFail: true },
      { line: 10, sql: 'select * from t' },
    ]);
  });

  test('of a migration tool does not undo itself', () => {
    const text = '-- +goose Up\nCREATE TABLE t (a INT);\n-- +goose Down\nDROP TABLE t;';
    expect(read('a.sql', text)).toEqual(['CREATE TABLE t (a INT)', REASONS.undoes]);
  });

  test.each([
    `--liquibase formatted sql\n\n--changeset o'brien:1\n--comment: it's new\nCREATE TABLE t (a INT);\n--rollback DROP TABLE t;\n--changeset a:2\nSELECT 1--1;`,
    '--changeset a:1\nCREATE TABLE t (a INT)\n--rollback DROP TABLE t\n--changeset a:2\nSELECT 1--1',
    'CREATE TABLE t (a INT);\n--> statement-breakpoint\nSELECT 1--1;',
    'CREATE TABLE t (a INT);--> statement-breakpoint\nSELECT 1--1--> statement-breakpoint\n',
  ])('of Liquibase or Drizzle has comments without a space (%#)', (text) => {
    expect(read('a.sql', text)).toEqual(['CREATE TABLE t (a INT)', 'SELECT 1--1']);
  });

  test('keeps such a comment inside a string', () => {
    const sql = "SELECT 'a;\n--changeset a:1\n'";
    expect(stepsOf('a.sql', `${sql};--note`)).toEqual([{ line: 1, sql }]);
  });

  test('loses its placement policies, and its tables do not name them', () => {
    const text = `/*T![placement] CREATE PLACEMENT POLICY p FOLLOWERS=2 */;
CREATE DATABASE d DEFAULT PLACEMENT POLICY p;
CREATE TABLE t (a INT) PLACEMENT POLICY=\`p\` COMMENT 'PLACEMENT POLICY=p'`;
    expect(read('a.sql', text).map((sql) => sql.trim())).toEqual([
      REASONS.server,
      'CREATE DATABASE d',
      "CREATE TABLE t (a INT) COMMENT 'PLACEMENT POLICY=p'",
    ]);
  });
});

test.each([
  ['a.sql', 'DELIMITER $$\nSELECT 1; SELECT a$$\nDELIMITER ;\nSELECT 3;'],
  ['a.test', 'delimiter //;\nSELECT 1; SELECT a//\ndelimiter ;//\nSELECT 3;'],
])('%s may change its delimiter', (name, text) => {
  expect(read(name, text)).toEqual(['SELECT 1', 'SELECT a', 'SELECT 3']);
});

describe('a .test file', () => {
  test('has directives for the output, for errors and for other connections', () => {
    const text = `--error 1062
insert into t values (1);
--sorted_result
select 1;
connect (other, localhost, root,,);
insert into t values (2);
connection default;
--source include/more.inc
select 3;`;
    expect(stepsOf('a.test', text)).toEqual([
      { line: 2, sql: 'insert into t values (1)', mayFail: true },
      { line: 4, sql: 'select 1' },
      { line: 6, reason: REASONS.connection, fillsTables: true },
      { line: 8, reason: REASONS.directive },
      { line: 9, sql: 'select 3' },
    ]);
  });

  test('ends a statement at a semicolon in a comment after SQL, but not in a line of its own', () => {
    const text = 'select 1 -- first;\nselect 2 # second;\nselect\n# not the end;\n3;';
    const statements = read('a.test', text).map((sql) => sql.replaceAll(/\s+/g, ' '));
    expect(statements).toEqual(['select 1', 'select 2', 'select 3']);
  });

  test('loses only one statement to an unbalanced quote', () => {
    const text = "select 'a;\nselect 1;\nselect 'b';";
    expect(read('a.test', text)).toEqual([REASONS.unclosed, 'select 1', "select 'b'"]);
  });

  test('runs its loops and conditions, unless they need an answer of the server', () => {
    const text = `let $n = 2;
while ($n)
{
  eval SELECT $n;
  dec $n;
}
if (0) { SELECT 'never'; }
--let $rows = \`SELECT COUNT(*) FROM t\`
if ($rows > 1) {
  SELECT 'unknown';
}
SELECT 'after';`;
    expect(read('a.test', text)).toEqual([
      'SELECT 2',
      'SELECT 1',
      REASONS.variable,
      "SELECT 'after'",
    ]);
  });
});

test.each([
  ["SELECT 1 INTO OUTFILE '/x'", REASONS.files],
  ["SELECT 1 INTO /*!50000OUTFILE*/ '/x'", REASONS.files],
  ["SELECT 1 /*T![ttl] INTO OUTFILE '/x' */", REASONS.files],
  ["PREPARE s FROM 'SELECT LOAD_FILE(?)'", REASONS.files],
  ["PREPARE s FROM 'SELECT 1 INTO OUT' 'FILE ''/x'''", REASONS.files],
  ["LOAD DATA INFILE 'x' INTO TABLE t", REASONS.files],
  ['SET GLOBAL tidb_enable_dist_task = 0', REASONS.server],
  ['SET a = 1, @@global.sql_mode = 0', REASONS.server],
  ['SET tidb_mem_quota_query = 1', REASONS.limits],
  ['SELECT /*+ MEMORY_QUOTA(1 MB) */ 1', REASONS.limits],
  ['SELECT SLEEP(5)', REASONS.waits],
  ['DELETE FROM mysql.user', REASONS.database],
  ['DROP DATABASE IF EXISTS mysql', REASONS.database],
  ["ALTER USER root IDENTIFIED BY ''", REASONS.accounts],
  ['SHUTDOWN', REASONS.unknown],
])('"%s" reaches beyond a script, and is left out', (sql, reason) => {
  expect(read('a.sql', sql)).toEqual([reason]);
});

test.each([
  'CREATE TABLE sleep (benchmark INT, `outfile` INT, global INT)',
  'INSERT INTO sleep (benchmark) VALUES (1)',
  "SELECT * FROM t WHERE state = 'sleep' AND role = 'mysql.user'",
  "SET @role = 'global'",
  "INSERT INTO t VALUES ('identified by the police')",
])('"%s" only has such words as names or data, and is sent', (sql) => {
  expect(read('a.sql', sql)).toEqual([sql]);
});

describe('files', () => {
  function groups(files: Record<string, string>, foundIn?: string): string[] {
    const sources = Object.entries(files).map(([name, text]) => ({
      name,
      text,
      database: 'script',
      foundIn,
    }));
    return parseScripts(sources).map((script) => script.files.map(({ name }) => name).join(' '));
  }

  test('that create their own tables run alone', () => {
    const text = 'CREATE TABLE t (a INT); SELECT * FROM t';
    expect(groups({ '1.sql': text, '2.sql': text, 'a.test': 'SELECT * FROM t' }, '.')).toEqual([
      '1.sql',
      '2.sql',
      'a.test',
    ]);
  });

  test('of a folder run as schema, data and queries, whatever their names are', () => {
    const files = {
      'a-queries.sql': 'SELECT * FROM u, t',
      'data.sql': 'INSERT t VALUES (1)',
      'schema.sql': 'CREATE TABLE t (a INT); CREATE TABLE u (a INT)',
    };
    expect(groups(files, '.')).toEqual(['schema.sql data.sql a-queries.sql']);
  });

  test('of migrations run in the order of their numbers', () => {
    const files = {
      'm/V10__c.sql': 'DROP TABLE IF EXISTS u',
      'm/V1_1__b.sql': 'CREATE TABLE u (a INT)',
      'm/V1__a.sql': 'CREATE TABLE t (a INT)',
      'm/V2__d.sql': 'CREATE INDEX i ON t (a)',
    };
    expect(groups(files, 'm')).toEqual(['m/V1__a.sql m/V1_1__b.sql m/V2__d.sql m/V10__c.sql']);
  });

  test.each([
    ['1_t.up.sql', '1_t.down.sql', 'DROP TABLE t', true],
    ['1_t/up.sql', '1_t/down.sql.gz', 'DROP TABLE t', true],
    ['V1__t.sql', 'U1__t.sql', 'DROP TABLE t', true],
    ['1_t.sql', '1_t_rollback.sql', 'DROP TABLE t', true],
    ['1-t-up.sql', '1-t-down.sql', 'DROP TABLE t', true],
    ['V1__t.sql', 'V2__index_for_drill_down.sql', 'CREATE INDEX i ON t (a)', false],
    ['sales-drill-up.sql', 'sales-drill-down.sql', 'SELECT a FROM t', false],
    ['schema.sql', 'drill.down.sql', 'SELECT a FROM t', false],
  ])('beside %s: whether %s undoes a migration', (first, name, text, undoes) => {
    const files = { [first]: 'CREATE TABLE t (a INT)', [name]: text };
    expect(groups(files, '.')).toEqual([undoes ? first : `${first} ${name}`]);
  });

  test('of Dumpling run in the database that their names give', () => {
    const files = {
      'shop-schema-create.sql': 'CREATE DATABASE shop',
      'shop.a-schema-view.sql': 'DROP TABLE IF EXISTS a; CREATE VIEW a AS SELECT * FROM t',
      'shop.a-schema.sql': 'CREATE TABLE a (a INT)',
      'shop.t-schema.sql': 'CREATE TABLE t (a INT)',
      'shop.t.000000000.sql': 'INSERT INTO t VALUES (1)',
    };
    expect(groups(files, '.')).toEqual([
      'shop-schema-create.sql shop.a-schema.sql shop.t-schema.sql shop.a-schema-view.sql shop.t.000000000.sql',
    ]);
  });
});
