import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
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
