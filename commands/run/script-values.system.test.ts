import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { PROGRAM } from '../../testing/commands/program.ts';
import { filesMatching } from '../../testing/commands/saved-text.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { MARKED, SCRIPT } from '../../testing/sql/marked-script.ts';

const FLAGS = ['--scripts=a.sql', '--run-time=2s', '--nemesis=none', '--verbose'];

function project() {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'a.sql'), fc.sample(SCRIPT, { seed: 2, numRuns: 1 }).join());
  const wavetank = (...words: string[]) =>
    execa(process.execPath, [PROGRAM, ...words], { cwd: folder, reject: false, all: true });
  return { folder, wavetank };
}

test('a soak saves no value of its script, and does not go on once that has changed', async () => {
  const { folder, wavetank } = project();
  const flags = [...FLAGS, '--seeds=1', '--folder=night', '--keep-passing'];
  const { all, exitCode } = await wavetank('soak', 'memory', ...flags);
  expect(exitCode, all).toBe(0);
  expect(all).not.toMatch(MARKED);
  expect(filesMatching(folder, MARKED)).toEqual(['a.sql']);
  appendFileSync(join(folder, 'a.sql'), 'SELECT 2;');
  expect(await wavetank('soak', '--resume=night', '--seeds=1..2')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('a.sql has changed'),
  });
});

test('shrink reads the script again, and saves none of its values', async () => {
  const { folder, wavetank } = project();
  await wavetank('run', 'memory', ...FLAGS, '--seed=1', '--bug=mem.trackerLeak');
  const { all, exitCode } = await wavetank('shrink', 'last', '--jobs=1');
  expect(exitCode, all).toBe(0);
  expect(all).not.toMatch(MARKED);
  expect(filesMatching(folder, MARKED)).toEqual(['a.sql']);
  appendFileSync(join(folder, 'a.sql'), 'SELECT 2;');
  expect((await wavetank('shrink', 'last')).stderr).toContain('a.sql has changed');
});
