import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { QuotaReport } from '../../reports/model/quota-sweep.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';

/** It needs a little more than 1.1 MiB, so that the nearest tenth is too small. */
const SQL = `CREATE TABLE notes (id INT PRIMARY KEY, body VARCHAR(1600));
INSERT INTO notes WITH RECURSIVE c(k) AS (SELECT 1 UNION ALL SELECT k + 1 FROM c WHERE k < 900)
  SELECT k, CONCAT(REPEAT('n', 1500), k) FROM c;
SELECT body FROM notes;`;

async function sweep(...flags: readonly string[]): Promise<string> {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'notes.sql'), SQL);
  return (await wavetankIn(folder, 'quota', 'notes.sql', '--rounds=1', '--no-remedies', ...flags))
    .stdout;
}

test('the quotas and the flag that a sweep prints do what it says of them', async () => {
  const text = await sweep();
  const labels = [...text.matchAll(/^\W+([\d.]+ \w*B) /gm)].map(([, label]) => label);
  expect(labels.length).toBeGreaterThan(3);
  expect(new Set(labels).size).toBe(labels.length);

  const enough = /a quota of (.*?) or more/.exec(text)?.[1];
  expect(await sweep(`--from=${enough}`, `--down-to=${enough}`)).toContain('The query completed');

  const tooSmall = /out of memory at (.*?B)\./.exec(text)?.[1];
  const bounds = [`--from=${tooSmall}`, `--down-to=${tooSmall}`];
  const advice = /is enough: use (\S+)/.exec(await sweep(...bounds))?.[1] ?? '';
  expect(await sweep(...bounds, advice)).toContain('The query completed');
});

/** Its need differs between executions, and a set of distinct values cannot spill. */
const VARYING = `CREATE TABLE item (id INT PRIMARY KEY);
INSERT INTO item WITH RECURSIVE c(k) AS (SELECT 1 UNION ALL SELECT k + 1 FROM c WHERE k < 500)
  SELECT k FROM c;
SELECT COUNT(DISTINCT CONCAT(id, REPEAT('-', (SELECT IF(RAND() < 0.2, 900, 500) FROM item WHERE id = 1))))
  FROM item;`;

test('the advice is above every measured peak of a query that cannot spill', async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'varying.sql'), VARYING);
  const { stdout } = await wavetankIn(folder, 'quota', 'varying.sql', '--no-remedies', '--json');
  const [target] = (JSON.parse(stdout) as QuotaReport).targets;
  const completed = target?.executions.filter(({ ending }) => ending === 'completed') ?? [];
  const peaks = completed.map(({ memoryBytes = 0 }) => memoryBytes);
  expect(new Set(peaks).size).toBeGreaterThan(1);
  expect(target?.sufficientQuotaBytes).toBeGreaterThan(Math.max(...peaks));
  expect(target?.inMemoryQuotaBytes).toBeGreaterThan(Math.max(...peaks));
});

test('a sweep of a query with an empty table is unknown, names it, and advises nothing', async () => {
  const folder = temporaryFolder();
  const sql = `CREATE TABLE shop (id INT); INSERT INTO shop VALUES (1); CREATE TABLE sale (shop INT);
WITH s AS (SELECT * FROM shop) SELECT id, COUNT(*) FROM s LEFT JOIN sale ON shop = id GROUP BY id`;
  writeFileSync(join(folder, 'empty.sql'), sql);
  const { stdout, exitCode } = await wavetankIn(folder, 'quota', 'empty.sql', '--rounds=1');
  expect(exitCode).toBe(3);
  expect(stdout).toContain('no rows in sale,');
  expect(stdout).not.toMatch(/or more|is enough/);
});
