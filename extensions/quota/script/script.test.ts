import { describe, expect, test } from 'vitest';
import { QueryFile } from '../query-file.ts';

/** The statements that reach the server, each with its line. */
function read(...lines: string[]) {
  const file = new QueryFile('q.sql', lines.join('\n'));
  const statements = [...(file.setup.length > 0 ? file.setup : file.assignments), file.query];
  const sent = statements.map(({ line, sql }) => `${line}: ${sql.replaceAll(/\s+/g, ' ')}`);
  return { sent, ignored: file.ignored, database: file.database };
}

describe('a dump', () => {
  test('of mysqldump keeps its tables, and the settings under which its rows are loaded', () => {
    const { sent, ignored } = read(
      '/*M!999999\\- enable the sandbox mode */ ',
      '/*!40101 SET @OLD_CHARACTER_SET_CLIENT=@@CHARACTER_SET_CLIENT */;',
      '/*!50503 SET NAMES utf8mb4 */;',
      "/*!40101 SET @OLD_SQL_MODE=@@SQL_MODE, SQL_MODE='NO_AUTO_VALUE_ON_ZERO' */;",
      "SET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ 'a:1-5';",
      'CREATE DATABASE /*!32312 IF NOT EXISTS*/ `shop` /*!40100 DEFAULT CHARACTER SET utf8mb4 */;',
      'USE `shop`;',
      'CREATE TABLE `t` (`a` int) /*!50100 PARTITION BY HASH (`a`) */;',
      'LOCK TABLES `t` WRITE;',
      '/*!40000 ALTER TABLE `t` DISABLE KEYS */;',
      "INSERT INTO `t` VALUES ('/*!1 it\\'s */');",
      'UNLOCK TABLES;',
      'DELIMITER ;;',
      '/*!50003 CREATE*/ /*!50003 TRIGGER `g` BEFORE INSERT ON `t` FOR EACH ROW BEGIN',
      '  DELETE FROM t; END */;;',
      'DELIMITER ;',
      '/*!50001 CREATE ALGORITHM=UNDEFINED */ /*!50013 DEFINER=`root`@`%` SQL SECURITY DEFINER */',
      '/*!50001 VIEW `v` AS select 1 */;',
      '/*!40101 SET SQL_MODE=@OLD_SQL_MODE */;',
      '/*!40101 SET CHARACTER_SET_CLIENT=@OLD_CHARACTER_SET_CLIENT */;',
      'SELECT * FROM t;',
    );
    expect(sent).toEqual([
      "4: SET SQL_MODE='NO_AUTO_VALUE_ON_ZERO'",
      '8: CREATE TABLE `t` (`a` int) PARTITION BY HASH (`a`)',
      "11: INSERT INTO `t` VALUES ('/*!1 it\\'s */')",
      '19: SET sql_mode = DEFAULT',
      '21: SELECT * FROM t',
    ]);
    expect(ignored.map((text) => text.replace(/,.*/, ''))).toEqual([
      'line 3: SET of the character set',
      'line 5: SET of gtid_purged',
      'line 6: CREATE DATABASE and DROP DATABASE',
      'line 7: USE',
      'line 9 and 1 more: LOCK TABLES and UNLOCK TABLES',
      'line 10: DISABLE KEYS and ENABLE KEYS',
      'line 14: a trigger or stored routine',
      'line 17: a view that the query does not read',
    ]);
  });

  test('of Dumpling keeps the keys of a table, but not its TTL and placement', () => {
    const { sent, ignored } = read(
      '/*!40014 SET FOREIGN_KEY_CHECKS=0*/;',
      '/*!40101 SET NAMES binary*/;',
      'CREATE TABLE t (d date, UNIQUE KEY (d) /*T![global_index] GLOBAL */)',
      '/*T![placement] PLACEMENT POLICY=`east` */ /*T![ttl] TTL=`d` + INTERVAL 7 DAY */;',
      'TABLE t',
    );
    expect(sent).toEqual([
      '1: SET FOREIGN_KEY_CHECKS=0',
      '3: CREATE TABLE t (d date, UNIQUE KEY (d) /*T![global_index] GLOBAL */)',
      '5: TABLE t',
    ]);
    expect(ignored.join()).toMatch(/line 4: a placement policy.*line 4: TTL/);
  });

  test('is refused if the query reads one of its views', () => {
    expect(() => read('CREATE TABLE t (a INT);', 'CREATE VIEW v AS TABLE t;', 'TABLE v')).toThrow(
      'q.sql:2: the setup cannot create a view',
    );
  });
});

test.each([
  [
    'boxed',
    ['+--+--+', '| Table | Create Table |', '| t | CREATE TABLE `t` (', 'a int', ') X=1 |'],
  ],
  [
    'vertical',
    ['*** 1. row ***', '  Table: t', 'Create Table: CREATE TABLE `t` (', 'a int', ') X=1'],
  ],
  ['batch', ['', 'Table\tCreate Table', 't\tCREATE TABLE `t` (\\n  a int\\n) X=1', '', '']],
])(
  'the %s output of SHOW CREATE TABLE creates the table, unless the file already did',
  (_, out) => {
    const shown = ['mysql> show create table t\\G', ...out, '1 row in set (0.00 sec)', 'TABLE t'];
    expect(read(...shown).sent).toEqual(['4: CREATE TABLE `t` ( a int ) X=1', '8: TABLE t']);
    expect(read('CREATE TABLE t (a int);', ...shown).sent).toEqual([
      '1: CREATE TABLE t (a int)',
      '9: TABLE t',
    ]);
  },
);

describe('a pasted script', () => {
  test('may be a session of the mysql client in Markdown', () => {
    const { sent, ignored } = read(
      "### Here's how",
      '```sql',
      'MySQL [(none)]> use test',
      'Database changed',
      'MySQL [test]> create table t (',
      '    -> a int);',
      'Query OK, 0 rows affected (0.1 sec)',
      '',
      'mysql> set tidb_mem_quota_query = 2000, @@tidb_executor_concurrency = 1;',
      'mysql> explain select * from t;',
      '+----+',
      "| it's |",
      '+----+',
      "mysql> EXPLAIN ANALYZE FORMAT='brief' SELECT * FROM t\\G",
      'ERROR 8175 (HY000): Your query has been cancelled',
      'mysql> select tidb_version()\\G',
      '*************************** 1. row ***************************',
      'tidb_version(): Release Version: v8.5.0',
      'Edition: Community',
      '1 row in set (0.00 sec)',
      'mysql> drop table t;',
      '```',
    );
    expect(sent).toEqual([
      '5: create table t ( a int)',
      '9: SET @@tidb_executor_concurrency = 1',
      '14: SELECT * FROM t',
    ]);
    expect(ignored).toContain('line 9: SET of tidb_mem_quota_query, which the sweep sets itself');
    expect(ignored).toContain('line 1: text outside the SQL code blocks');
  });

  test("on the user's tables may choose their database, and set variables", () => {
    expect(read('USE `Shop`;', 'SET @x := 3, tidb_general_log = 1;', 'SELECT @x')).toEqual({
      database: 'Shop',
      sent: ['2: SET @x := 3', '3: SELECT @x'],
      ignored: [expect.stringMatching(/^line 2: SET of tidb_general_log, which is not among/)],
    });
  });

  test.each([
    'DESC ANALYZE SELECT 1',
    'SET NAMES gbk; SELECT 1',
    'mysql>\u00a0SELECT 1',
    'mysql> SELECT 1;\n1\u00a0row\u00a0in\u00a0set',
    '\u001b[1mmysql>\u001b[0m SELECT 1',
    '----------\nSELECT 1;\n==========',
    'SELECT\u30001；',
    '\u200bSELECT 1',
    'DELIMITER //\nSELECT 1//\nDELIMITER ;',
    'SELECT 1 \\g',
    '```\nSELECT 1\n```',
    'SELECT 1;\n```',
  ])('%j is the query SELECT 1', (text) => {
    expect(read(text).sent).toEqual([expect.stringMatching(/^\d: SELECT 1$/)]);
  });

  test.each([
    "SELECT 'a\n```\nmysql> b\n| c |\n```\n\\G\u3000\u001b[1m'",
    "SELECT doc\n  -> '$.a'\n  | 1,\n  mysql> 2 FROM t",
  ])('%j only looks like one, and is sent as it is', (sql) => {
    expect(new QueryFile('q.sql', sql).query.sql).toBe(sql);
  });
});
