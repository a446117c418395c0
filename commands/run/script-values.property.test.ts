import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { filesMatching } from '../../testing/commands/saved-text.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { MARKED, QUERY_FILE, SCRIPT } from '../../testing/sql/marked-script.ts';

async function expectNoValue(script: string, ...words: string[]): Promise<string> {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'a.sql'), script);
  const { stdout, stderr, exitCode } = await wavetankIn(folder, ...words);
  expect(exitCode, stdout + stderr).toBe(0);
  expect(stdout + stderr).not.toMatch(MARKED);
  expect(filesMatching(folder, MARKED)).toEqual(['a.sql']);
  return folder;
}

const FLAGS = ['--scripts=a.sql', '--run-time=2s', '--nemesis=none', '--verbose'];

test('no value of a script is in any file of a valid result, but its statements are', async () => {
  const property = fc.asyncProperty(SCRIPT, async (script) => {
    const folder = await expectNoValue(script, 'run', 'memory', '--seed=1', ...FLAGS);
    const files = filesMatching(join(folder, 'store'), /SET s = CASE id WHEN \? THEN \?/).join();
    for (const name of ['history', 'tidb-0.log', 'report.html']) expect(files).toContain(name);
    const errors = [1062, 1064, 1292, 1690].map((code) => new RegExp(`failed with ${code}`));
    for (const error of errors) expect(filesMatching(folder, error)).not.toEqual([]);
  });
  await fc.assert(property, { seed: 1, numRuns: 3, endOnFailure: true });
});

test('the same holds for the sweep of a file that has rows', async () => {
  const [script = ''] = fc.sample(QUERY_FILE, { seed: 1, numRuns: 1 });
  await expectNoValue(script, 'quota', 'a.sql');
});
