/** The `mysql` client and `run memory --scripts` run the same files on the same simulated server. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { quotedString } from '../../base/sql-text/tokens.ts';
import { SECOND_US } from '../../base/time-units.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { systemProgram } from '../../testing/programs/system-package.ts';
import { liveWorld, serve } from './serve.ts';
import { SERVE_DEFAULTS } from './serve-options.ts';

const FILES = 8;

const WORDS = ["'", '"', '`', '\\', ';', '\n', '-- ', '#', '/*', '*/', 'sleep(1)', 'DELIMITER |\n'];
const TEXT = fc.array(fc.constantFrom(...WORDS), { maxLength: 4 }).map((words) => words.join(''));
const VALUE = TEXT.map(quotedString);

const PIECE = fc.oneof(
  fc.tuple(VALUE, VALUE).map(([a, b]) => `INSERT INTO t (s) VALUES (${a}),\n(${b});`),
  VALUE.map(
    (value) => `/*!40000 INSERT INTO u VALUES (LAST_INSERT_ID(), 'versioned') */; SELECT ${value};`,
  ),
  VALUE.map(
    (value) => `DELIMITER $$\nupdate t set s = concat(s, ${value}) where id = 2$$\nDELIMITER ;`,
  ),
  VALUE.map((value) => `BEGIN; INSERT INTO t (s) VALUES (${value}); ROLLBACK;`),
  VALUE.map(
    (value) => `PREPARE p FROM ${quotedString(`INSERT INTO u VALUES (0, ${value})`)}; EXECUTE p;`,
  ),
  TEXT.map(
    (text) =>
      `-- ${text.replaceAll('\n', ' ')}\n/* ${text.replaceAll('/', '')} */ DELETE FROM t WHERE id = 1;`,
  ),
  fc.constant('INSERT INTO u SELECT id, s FROM t;'),
  fc.constant('INSERT INTO t (s) SELECT MAX(s) FROM u;'),
  fc.constant("SELECT @n := @n + 1 FROM t; INSERT INTO u VALUES (@n, 'counted');"),
);

const FILE = fc
  .array(PIECE, { minLength: 6, maxLength: 10 })
  .map((pieces) =>
    [
      'CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, s VARCHAR(500));',
      'CREATE TABLE u (id INT, s VARCHAR(500)); SET @n = 0;',
      ...pieces,
    ].join('\n'),
  );

const CONTENTS = `SELECT CONCAT(COUNT(*), ' ', SUM(CRC32(CONCAT_WS(':', name, id, s)))) AS contents
  FROM (SELECT 't' AS name, id, s FROM t UNION ALL SELECT 'u', id, s FROM u UNION ALL SELECT '', 0, '') q`;

/** Serves a simulated cluster, and returns the function that gives a text to the client. */
async function servedClient(): Promise<(input: string) => Promise<string>> {
  const program = systemProgram('mariadb', 'mariadb-client');
  const { host, user, plugin, scaleDenominator } = SERVE_DEFAULTS;
  const cluster = {
    seed: '1',
    tidb: 1,
    tikv: 3,
    pd: 1,
    profile: 'v8.5.0',
    scaleDenominator,
  } as const;
  const serving = await serve({
    world: () => liveWorld({ ...cluster, bugs: [], onBroken() {} }),
    host,
    port: 0,
    account: { user, password: '', plugin },
    hurryUs: 3600 * SECOND_US,
    log() {},
    say() {},
    record() {},
  });
  onTestFinished(() => serving.stop().then(() => {}));
  const flags = [
    '--no-defaults',
    `-h${host}`,
    `-P${serving.port}`,
    `-u${user}`,
    '--skip-ssl',
    '-BN',
  ];
  return async (input) => (await execa(program, flags, { input })).stdout;
}

test('the tables after a run under pressure equal those after the mysql client', async () => {
  const client = await servedClient();
  const folder = temporaryFolder();
  for (const [at, file] of fc.sample(FILE, { numRuns: FILES, seed: 1 }).entries()) {
    const output = await client(`CREATE DATABASE d${at}; USE d${at};\n${file}\n${CONTENTS};`);
    const contents = output.split('\n').at(-1) ?? '';
    // A run drops its tables, so the script compares them itself, and fails if they differ.
    const proof = `CREATE TABLE proof (a INT NOT NULL);
      INSERT INTO proof SELECT IF(contents = '${contents}', 1, NULL) FROM (${CONTENTS}) c;`;
    writeFileSync(join(folder, `file-${at}.sql`), `${file}\n${proof}`);
  }
  const flags = ['--scripts=.', '--run-time=30s', '--nemesis=none', '--seed=1', '--json'];
  const summary = JSON.parse(
    (await wavetankIn(folder, 'run', 'memory', ...flags)).stdout,
  ) as RunSummary;
  expect(summary.verdict, summary.cause).toBe('valid');
  expect(summary.counters).toMatchObject({ scripts: { whole: FILES, failing: 0, unsupported: 0 } });
});
