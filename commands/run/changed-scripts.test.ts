import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { filesMatching } from '../../testing/commands/saved-text.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { MARKED } from '../../testing/sql/marked-script.ts';

const SETUP = 'CREATE TABLE t (a INT);\nINSERT INTO t VALUES (2), (1);\n';
const FLAGS = ['--scripts=sql', '--run-time=1s', '--nemesis=none'];

async function savedRun() {
  const folder = temporaryFolder();
  const file = (name: string): string => join(folder, 'sql', name);
  mkdirSync(file(''));
  writeFileSync(file('1.sql'), SETUP);
  writeFileSync(file('2.sql'), 'SELECT a FROM t ORDER BY a;');
  writeFileSync(file('README.md'), 'Notes');
  const { stdout } = await wavetankIn(folder, 'run', 'memory', ...FLAGS, '--seed=1', '--json');
  return { folder, file, run: join(folder, JSON.parse(stdout).runDir) };
}

test('a result names its scripts with their checksums, and replays from any folder', async () => {
  const { file, run } = await savedRun();
  const { options } = JSON.parse(readFileSync(join(run, 'run.json'), 'utf8'));
  const sha256 = createHash('sha256').update(SETUP).digest('hex');
  expect(options.scriptFiles[0]).toEqual({ path: 'sql/1.sql', sha256 });
  // Git may check a file out with other line ends.
  writeFileSync(file('1.sql'), SETUP.replaceAll('\n', '\r\n'));
  expect((await wavetankIn(temporaryFolder(), 'replay', run)).stdout).toMatch(/^same/);
});

test('a replay says which script has changed, is new or is missing', async () => {
  const { folder, file, run } = await savedRun();
  const expectRefusal = async (change: string): Promise<void> => {
    const { stderr, exitCode } = await wavetankIn(folder, 'replay', run);
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining(change)]);
  };
  writeFileSync(file('3.sql'), 'SELECT 1;');
  await expectRefusal('sql/3.sql is new');
  rmSync(file('3.sql'));
  writeFileSync(file('2.sql'), 'SELECT 2;');
  await expectRefusal('sql/2.sql has changed');
  rmSync(file('1.sql'));
  await expectRefusal('sql/1.sql is missing');
  rmSync(file(''), { recursive: true });
  await expectRefusal('sql is missing');
  for (const command of ['check', 'report'])
    expect((await wavetankIn(folder, command, run)).exitCode).toBe(0);
});

test('a result of 0.11.0 replays from its copy of the script', async () => {
  const folder = temporaryFolder();
  cpSync(new URL('../../testing/releases/0.11.0/kept', import.meta.url), folder, {
    recursive: true,
  });
  expect(filesMatching(folder, MARKED).join()).toContain('run.json');
  const { stdout, stderr, exitCode } = await wavetankIn(folder, 'replay', 'last', '--out=.');
  expect(exitCode, stdout + stderr).toBe(0);
  expect(stdout).toMatch(/^(?:same|reproduced)/);
});
