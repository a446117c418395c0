import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import type { ScriptCounts } from '../../../checker/contract/script-counts.ts';
import type { RunSummary } from '../../../reports/model/run-summary.ts';
import { wavetankIn } from '../../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../../testing/commands/temporary-folder.ts';

const THOUSAND_ROWS = `
CREATE TABLE d (d INT PRIMARY KEY);
INSERT INTO d VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE TABLE v (id INT PRIMARY KEY, s CHAR(32));
INSERT INTO v SELECT 100 * a.d + 10 * b.d + c.d, MD5(a.d + b.d) FROM d a, d b, d c;`;

const FLAGS = ['--scripts=sql', '--run-time=15s', '--nemesis=none'];

function folderWith(files: string | Record<string, string>): string {
  const folder = temporaryFolder();
  for (const [name, text] of Object.entries(
    typeof files === 'string' ? { 'a.sql': files } : files,
  )) {
    mkdirSync(dirname(join(folder, 'sql', name)), { recursive: true });
    writeFileSync(join(folder, 'sql', name), name.endsWith('.gz') ? gzipSync(text) : text);
  }
  return folder;
}

async function run(files: string | Record<string, string>, ...flags: string[]) {
  const folder = folderWith(files);
  const { stdout } = await wavetankIn(
    folder,
    'run',
    'memory',
    ...FLAGS,
    '--seed=1',
    '--json',
    ...flags,
  );
  const summary = JSON.parse(stdout) as RunSummary;
  return { folder, summary, counts: (summary.counters as { scripts: ScriptCounts }).scripts };
}

/** A statement that fails unless the query returns this many rows, because it inserts NULL. */
function expectRows(query: string, rows: number): string {
  return `CREATE TABLE proof (a INT NOT NULL); ${query};
    INSERT INTO proof SELECT IF(COUNT(*) = ${rows}, 1, NULL) FROM (${query}) q;`;
}

test('a script passes on a healthy cluster, is counted, and replays', async () => {
  const { folder, summary, counts } = await run(`${THOUSAND_ROWS}
SELECT * FROM v ORDER BY s;
BEGIN;
UPDATE v SET s = 'x' WHERE id < 500;
COMMIT;
SELECT RAND();
SELECT absent FROM v;
SET GLOBAL autocommit = 0;`);
  expect(summary.verdict).toBe('valid');
  expect(counts).toMatchObject({
    given: 1,
    whole: 1,
    statements: 5,
    uncompared: 1,
    failing: 1,
    unsupported: 1,
  });
  expect((await wavetankIn(folder, 'replay', summary.runDir)).exitCode).toBe(0);
});

test.each<[string, string | Record<string, string>]>([
  [
    'a dump whose child table comes first',
    `/*!40014 SET FOREIGN_KEY_CHECKS=0 */;
     CREATE TABLE leaf (id INT PRIMARY KEY, tree INT, FOREIGN KEY (tree) REFERENCES tree (id));
     LOCK TABLES leaf WRITE; INSERT INTO leaf VALUES (1, 7), (2, 7); UNLOCK TABLES;
     CREATE TABLE tree (id INT PRIMARY KEY); INSERT INTO tree VALUES (7);
     ${expectRows('SELECT leaf.id FROM leaf JOIN tree ON tree = tree.id', 2)}`,
  ],
  [
    'statements that name generated ids',
    `CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, a INT);
     INSERT INTO t (a) VALUES (5), (6); INSERT INTO t (a) SELECT a FROM t ORDER BY id LIMIT 1;
     SET @n = 0; SELECT @n := @n + 1 FROM t;
     ${expectRows('SELECT id FROM t WHERE id <= 3 AND @n = 3', 3)}`,
  ],
  [
    'comments and values that read like commands',
    `/* A header */\n-- and a remark\nCREATE TABLE t (a TEXT);
     INSERT INTO t VALUES ('sleep mask'), ('a benchmark of mysql.user');
     ${expectRows('SELECT a FROM t', 2)}`,
  ],
  [
    'migrations',
    {
      '10_last.sql': expectRows('SELECT a FROM t WHERE b = 2', 1),
      '2_column.sql': 'ALTER TABLE t ADD COLUMN b INT; UPDATE t SET b = a + 1;',
      '2_column.down.sql': 'ALTER TABLE t DROP COLUMN b;',
      '1_table.sql': 'CREATE TABLE t (a INT); INSERT INTO t VALUES (1);',
    },
  ],
  [
    'a folder of Dumpling, and a query',
    {
      'shop-schema-create.sql': '/*!40101 SET NAMES binary*/;\nCREATE DATABASE `shop`;',
      'shop.t-schema.sql': 'CREATE TABLE `t` (`a` int);',
      'shop.t.000000000.sql': 'INSERT INTO `t` VALUES\n(1),\n(2);',
      'z/1-query.sql': expectRows('SELECT a FROM shop.t', 2),
    },
  ],
  [
    'a compressed dump in CSV, with a placement policy',
    {
      metadata: 'Started dump at: 2025-01-01 00:00:00',
      'p-placement-policy-create.sql.gz':
        '/*T![placement] CREATE PLACEMENT POLICY `p` FOLLOWERS=2 */;',
      'shop-schema-create.sql.gz':
        'CREATE DATABASE `shop` /*T![placement] PLACEMENT POLICY=`p` */;',
      'shop.t-schema.sql.gz':
        'CREATE TABLE `t` (`a` int, `b` text) CHARSET=utf8mb3 /*T![placement] PLACEMENT POLICY=`p` */;',
      'shop.t.000000000.csv.gz': '"a","b"\r\n1,"x\\ny"\r\n2,\\N\r\n3,"other"\r\n',
      'sales-drill-down.sql': expectRows("SELECT a FROM shop.t WHERE b = 'x\\ny' OR b IS NULL", 2),
    },
  ],
  [
    'two scripts that use the database test',
    Object.fromEntries(
      ['a.sql', 'b.sql'].map((name) => [
        name,
        `USE test; CREATE TABLE t (a INT); INSERT INTO t VALUES (1); ${expectRows('SELECT a FROM t', 1)}`,
      ]),
    ),
  ],
  [
    'a loop of mysqltest',
    {
      'a.test': `CREATE TABLE t (a INT);\nlet $i = 3;\nwhile ($i)\n{\n  eval INSERT INTO t VALUES ($i);\n  dec $i;\n}\n${expectRows('SELECT a FROM t', 3)}`,
    },
  ],
  [
    'a statement from a variable',
    `USE shop; CREATE TABLE t (a INT); SET @text = CONCAT('INSERT INTO t VALUES (', 1, ')');
     PREPARE s FROM @text; EXECUTE s; ${expectRows('SELECT a FROM t', 1)}`,
  ],
  [
    'a dump with one INSERT for each of 600 rows',
    `CREATE TABLE t (id INT PRIMARY KEY);${Array.from({ length: 600 }, (_, id) => `INSERT INTO t VALUES (${id});`).join('\n')}`,
  ],
])('%s: nothing fails, and the queries meet their rows', async (_, files) => {
  const { summary, counts } = await run(files);
  expect(summary.verdict, summary.cause).toBe('valid');
  expect(counts.failing).toBe(0);
});

test.each(['no cap', 'no limit'])('the string %j does not hide a lost row', async (text) => {
  const script = `${THOUSAND_ROWS} SELECT * FROM v WHERE s <> '${text}' ORDER BY s, id;`;
  const { summary } = await run(script, '--bug=mem.sortPartitionLost');
  expect(summary.verdict).toBe('invalid');
});

test.each([
  ['CREATE TABLE t (a INT);', 'no statement of the scripts ran under pressure'],
  [`${THOUSAND_ROWS} SELECT * FROM absent;`, 'sql/a.sql:5 failed with 1146'],
  [`${THOUSAND_ROWS}\n${expectRows('SELECT d FROM d', 9)}`, 'sql/a.sql:7 failed with 1048'],
  [`${THOUSAND_ROWS}\nLOAD DATA INFILE 'a' INTO TABLE d;`, 'sql/a.sql:6 was left out'],
])(
  'a script that was not tested as it is meant leaves the run unknown (%#)',
  async (script, cause) => {
    const { summary } = await run(script);
    expect(summary).toMatchObject({ verdict: 'unknown', cause: expect.stringContaining(cause) });
  },
);

test.each([
  [
    'q.sql',
    'SELECT 1; SELECT absent FROM d',
    'no query of sql/q.sql ran: line 1 failed with error 1054',
  ],
  ['q.sql', 'INSERT INTO d VALUES (10); SELEC d FROM d', 'no query of sql/q.sql ran'],
  ['q.sql', 'INSERT INTO d VALUES (10); UPDATE d SET absent = 1', 'no query of sql/q.sql ran'],
  ['q.sql', 'SELECT WEIGHT_STRING(s) FROM v', 'failed with error 1235'],
  ['q.sql', 'SELECT /*+ MAX_EXECUTION_TIME(9) */ d FROM d', 'line 1 was left out'],
  ['shop.d.0.parquet', 'PAR1', 'sql/shop.d.0.parquet may hold rows or a schema'],
  ['shop.d.0.csv', '"d"\n10,11', 'sql/shop.d.0.csv:2 was left out'],
])('beside a script that passes, %s with %j leaves the run unknown', async (name, text, cause) => {
  const setup = 'CREATE TABLE d (d INT); CREATE TABLE v (s TEXT); INSERT INTO d VALUES (1);';
  const { summary } = await run({ 'a.sql': `${setup} SELECT * FROM d;`, [name]: text });
  expect(summary).toMatchObject({ verdict: 'unknown', cause: expect.stringContaining(cause) });
});

test('a file without rows or a schema is named, and does not count as a script', async () => {
  const files = { 'a.sql': THOUSAND_ROWS, 'README.md': '# Notes', 'b.sql': 'FLUSH PRIVILEGES' };
  const { stdout } = await wavetankIn(folderWith(files), 'run', 'memory', ...FLAGS, '--seed=1');
  expect(stdout).toMatch(/^✓ valid.* 2 of 2 ran .*sql\/README.md: left out, because/s);
});

test('a script that the time cuts short leaves the run unknown', async () => {
  const folder = folderWith(THOUSAND_ROWS + 'SELECT * FROM d;'.repeat(5000));
  const flags = ['--scripts=sql', '--run-time=1s', '--nemesis=none', '--seed=1', '--json'];
  const summary = JSON.parse(
    (await wavetankIn(folder, 'run', 'memory', ...flags)).stdout,
  ) as RunSummary;
  expect(summary.cause).toBe('1 of 1 script did not run to the end: raise --run-time');
});

test('the result names the first statements that did not run, and --verbose names all', async () => {
  const script = `${THOUSAND_ROWS}\nSELECT SLEEP(1);\nSELECT absent FROM d;\nDO SLEEP(2);`;
  const words = ['run', 'memory', ...FLAGS, '--seed=1', '--verbose'];
  const text = (await wavetankIn(folderWith(script), ...words)).stdout.replaceAll(/\s+/g, ' ');
  expect(text.match(/sql\/a\.sql:7: failed with 1054/g)).toHaveLength(1);
  expect(text).toContain('sql/a.sql:6 and 1 later line: left out, because it waits');
  expect(text).toContain('sql/a.sql:6, 8: left out');
});

test('the first election of the cluster takes no time from a script', async () => {
  // With this seed, the first region has no leader for 19 s.
  const words = ['run', 'memory', ...FLAGS, '--seed=14044199'];
  const { stdout } = await wavetankIn(folderWith(THOUSAND_ROWS), ...words);
  expect(stdout).toMatch(/^✓ valid.* 1 of 1 ran to their end/s);
});
