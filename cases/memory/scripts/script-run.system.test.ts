import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { RunSummary } from '../../../reports/model/run-summary.ts';
import { wavetankIn } from '../../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../../testing/commands/temporary-folder.ts';

const SCRIPT = `
CREATE TABLE d (d INT PRIMARY KEY);
INSERT INTO d VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE TABLE v (id INT PRIMARY KEY, s CHAR(32));
INSERT INTO v SELECT 100 * a.d + 10 * b.d + c.d, MD5(a.d + b.d) FROM d a, d b, d c;
SELECT * FROM v ORDER BY s;
BEGIN;
UPDATE v SET s = 'x' WHERE id < 500;
COMMIT;
SELECT RAND();
SELECT absent FROM v;
SET GLOBAL autocommit = 0;`;

async function run(script: string, ...flags: string[]) {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'app.sql'), script);
  const words = ['--scripts=app.sql', '--run-time=15s', '--nemesis=none', '--seed=1', '--json'];
  const { stdout } = await wavetankIn(folder, 'run', 'memory', ...words, ...flags);
  return { folder, summary: JSON.parse(stdout) as RunSummary };
}

test('a script passes on a healthy cluster, is counted, and replays without its file', async () => {
  const { folder, summary } = await run(SCRIPT);
  expect(summary.verdict).toBe('valid');
  expect(summary.counters).toMatchObject({
    scripts: { given: 1, whole: 1, statements: 5, uncompared: 1, failing: 1, unsupported: 1 },
  });
  writeFileSync(join(folder, 'app.sql'), '');
  expect((await wavetankIn(folder, 'replay', summary.runDir)).exitCode).toBe(0);
});

test('a script without a statement to put under pressure leaves the run unknown', async () => {
  const { summary } = await run('CREATE TABLE t (a INT);');
  expect(summary).toMatchObject({ verdict: 'unknown', cause: expect.stringMatching(/scripts/) });
});
