import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseConfig } from '../../runner/scenarios/config.ts';
import { SETTING_LIST } from '../../runner/settings/settings.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import type { CommandExit } from '../../testing/commands/in-process.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { wholeProgram } from '../../testing/commands/whole-program.ts';

function planWith(config: string, ...flags: string[]): Promise<CommandExit> {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'harness.config.yaml'), config);
  return wavetankIn(folder, 'plan', '--run-time=1s', ...flags);
}

test.each([
  ['ledger', 'npx wavetank run ledger'],
  ['./mine.mjs', 'npx wavetank run ./mine.mjs'],
  ['run ledger --interval 2s 6h', '--run-time=6h'],
  ['soak bank 8h', '--for=8h'],
  ['run --duration 6h', '--run-time'],
  ['run --clients=5', '--concurrency'],
])('wavetank %s suggests %s', async (typed, meant) => {
  expect(await wavetankIn(temporaryFolder(), ...typed.split(' '))).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(`(Did you mean ${meant}?)`),
  });
});

test.each([
  ['cluster:\n  tidb-version: v7.5.1', ':2:3 cluster.tidb-version: v7.5.1 is not simulated'],
  ['cluster:\n  scale: 1/65536', ':2:3 cluster.scale: no transfer fits'],
  ['run-time: 1s\nseed: 1\nrun-time: 2s', ':3:1 "run-time" is already set in line 1'],
  ['duration: 6h', ':1:1 duration: unknown key "duration": did you mean run-time?'],
])('the configuration %j is refused with its line', async (config, message) => {
  expect((await planWith(config)).stderr).toContain(`harness.config.yaml${message}`);
});

test('a wrong flag is not blamed on the line that it overrides', async () => {
  const { stderr } = await planWith('cluster:\n  tidb-version: v8.5.0', '--tidb-version=v7.5.1');
  expect(stderr).toMatch(/^wavetank: --tidb-version: /);
});

test('a key that exists only as a flag of run or soak names that flag', () => {
  const flags = wholeProgram(() => {}, true)
    .commands.filter((command) => ['run', 'soak'].includes(command.name()))
    .flatMap(({ options }) => options.filter(({ hidden, negate }) => !hidden && !negate))
    .map((option) => option.name())
    .filter((name) => !SETTING_LIST.some(([, { flag }]) => flag === name))
    .filter((name) => !['plan', 'scenario'].includes(name));
  expect(flags).toContain('for');
  const values: Readonly<Record<string, string>> = { for: '1m', 'max-unknown': '1%' };
  for (const flag of flags)
    expect(() => parseConfig('', `${flag}: ${values[flag] ?? 1}`)).toThrow(`give --${flag} `);
});

test('the commented keys of the template work', async () => {
  const template = readFileSync(new URL('../../harness.config.yaml', import.meta.url), 'utf8');
  const config = template.replace(/^# (?= *[a-z-]+:)/gm, '');
  expect(parseConfig('', config).settings).toMatchObject({ tikv: 3, oomAction: 'cancel' });
  expect(await planWith(config)).toMatchObject({ exitCode: 0 });
});
