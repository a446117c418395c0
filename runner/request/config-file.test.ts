import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';

/** A folder whose files each ask for the seed of their position. */
function folderWith(...names: readonly string[]): string {
  const folder = temporaryFolder();
  for (const [at, name] of names.entries())
    writeFileSync(join(folder, name), `seed: ${at + 71}\nrun-time: 1s\n`);
  return folder;
}

async function planIn(folder: string, ...flags: readonly string[]) {
  const { stdout, stderr } = await wavetankIn(folder, 'plan', 'bank', ...flags);
  return { seed: /seed\W+(\d+)/.exec(stdout)?.[1], stderr };
}

test('the extension .yml is read too', async () => {
  expect(await planIn(folderWith('harness.config.yml'))).toEqual({ seed: '71', stderr: '' });
});

test('of both extensions .yaml counts, and one warning says so', async () => {
  const folder = folderWith('harness.config.yml', 'harness.config.yaml');
  expect(await planIn(folder)).toEqual({
    seed: '72',
    stderr: expect.stringMatching(/^wavetank: \S+yml is ignored, because \S+yaml is read: .*yml$/),
  });
  expect(await planIn(folder, '--config=harness.config.yml')).toEqual({ seed: '71', stderr: '' });
});

test.each([
  'harness.yaml',
  'harness-config.yml',
  '.harness.config.yaml',
  'harnes.config.yaml',
  'harness.config.ymal',
  'harness.config.json',
  'harness.config.yaml.txt',
  'Wavetank.config.yaml',
])('%s is not read, and a warning has the right name', async (name) => {
  const { seed, stderr } = await planIn(folderWith(name));
  expect(seed).not.toBe('71');
  expect(stderr).toContain(`${name} is ignored, and the default settings apply: rename it to`);
});

test('backups, variants and scripts get no warning', async () => {
  const others = ['harness.config.yaml~', 'harness.config.ci.yaml', 'harness.config.mjs'];
  expect((await planIn(folderWith(...others, 'harness.ts', 'wavetank.json'))).stderr).toBe('');
});

test('an error in a .yml file names that file', async () => {
  const folder = folderWith();
  writeFileSync(join(folder, 'harness.config.yml'), 'cluster:\n  max-replicas: 7\n');
  expect((await planIn(folder)).stderr).toMatch(/^wavetank: harness\.config\.yml:2/);
});

test('init keeps a .yml file, and writes no other that would hide it', async () => {
  const folder = folderWith('harness.config.yml');
  expect((await wavetankIn(folder, 'init')).stdout).toContain('kept harness.config.yml');
  expect(existsSync(join(folder, 'harness.config.yaml'))).toBe(false);
});
