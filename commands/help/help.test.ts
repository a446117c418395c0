import { tmpdir } from 'node:os';
import { describe, expect, test } from 'vitest';
import { SETTING_LIST } from '../../runner/settings/settings.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { ALL_OPTIONS, wholeProgram } from '../../testing/commands/whole-program.ts';
import { pageOf } from './help.ts';

const SCREEN = { lines: 40, columns: 80 };

const COMMANDS = wholeProgram(() => {}).commands.flatMap((command) => [
  { line: command.name(), command },
  ...command.commands.map((inner) => ({
    line: `${command.name()} ${inner.name()}`,
    command: inner,
  })),
]);

async function help(line: string): Promise<string> {
  const { exitCode, stdout } = await wavetankIn(tmpdir(), ...line.trim().split(' '));
  expect(exitCode).toBe(0);
  return stdout;
}

function flagsIn(text: string): string[] {
  return [...text.matchAll(/^ {2}--([\w-]+)/gm)].map(([, flag = '']) => flag);
}

function commandsIn(text: string): string[] {
  return [...text.matchAll(/^ {2}([a-z]+) {2,}/gm)].map(([, name = '']) => name);
}

describe('--help', () => {
  test('leads with run, soak and report, and leaves rare commands to --help-all', async () => {
    const text = await help('--help');
    expect(commandsIn(text).slice(0, 3)).toEqual(['run', 'soak', 'report']);
    expect(commandsIn(text)).toEqual(expect.arrayContaining(['reproduce']));
    expect(commandsIn(text)).not.toContain('worker');
    expect(text).toContain('npx wavetank --help-all');
  });

  test('has examples that parse', async () => {
    const examples = (await help('--help')).match(/(?<=^ {2}npx wavetank ).*/gm) ?? [];
    expect(examples).not.toHaveLength(0);
    for (const example of examples) {
      expect(() =>
        wholeProgram(() => {}).parse(example.split(' '), { from: 'user' }),
      ).not.toThrow();
    }
  });

  test.each(['', ...COMMANDS.map(({ line }) => line)])(
    'of "%s" fits on a screen, with examples',
    async (line) => {
      const lines = (await help(`${line} --help`)).split('\n');
      expect(lines.length).toBeLessThanOrEqual(SCREEN.lines);
      expect(lines.filter(({ length }) => length > SCREEN.columns)).toEqual([]);
      expect(lines).toContain('Examples:');
    },
  );

  test.each(['', 'soak'])('of "%s" is also printed by the command help', async (line) => {
    expect(await help(`help ${line}`)).toBe(await help(`${line} --help`));
  });

  test.each(COMMANDS)(
    'of $line has its common flags, and examples that parse',
    async ({ line, command }) => {
      const { common, examples } = pageOf(command.name(), ALL_OPTIONS);
      expect(flagsIn(await help(`${line} --help`))).toEqual(common);
      for (const example of examples) {
        const args = example.replace(/ [>|].*/, '').split(' ');
        expect(() => wholeProgram(() => {}).parse(args, { from: 'user' })).not.toThrow();
      }
    },
  );
});

describe('--help-all', () => {
  const withFlags = COMMANDS.filter(({ command }) => command.options.length > 0);

  test('has every command once', async () => {
    const names = wholeProgram(() => {}).commands.map((command) => command.name());
    expect(commandsIn(await help('--help-all')).sort()).toEqual(names.sort());
  });

  test('of run has the key and the values of every setting', async () => {
    const text = (await help('run --help-all')).replaceAll(/\s+/g, ' ');
    const keys = SETTING_LIST.map(([, { key }]) => key.join('.'));
    expect(keys.filter((key) => !text.includes(`[${key}: `))).toEqual([]);
    expect(text).toContain('(default: 3) [cluster.tikv: a whole number from 1 to 64]');
  });

  test.each(withFlags)('of $line has every flag once', async ({ line, command }) => {
    const flags = command.options.filter(({ hidden }) => !hidden).map((option) => option.name());
    expect(flagsIn(await help(`${line} --help-all`)).sort()).toEqual(flags.sort());
  });

  test.each(['run', 'soak'])(
    'of %s has the settings of GC and PD under the cluster',
    async (line) => {
      const groups = (await help(`${line} --help-all`)).split('\n\n');
      const flagsOf = (name: string) => flagsIn(groups.find((text) => text.startsWith(name)) ?? '');
      expect(flagsOf('Cluster:')).toEqual(
        expect.arrayContaining(['gc-life-time', 'max-store-down-time']),
      );
      expect(flagsOf('Workload:')).toEqual(expect.arrayContaining(['accounts', 'isolation']));
      expect(flagsOf('Memory control:')).toEqual(
        expect.arrayContaining(['mem-quota', 'quota-probe']),
      );
    },
  );
});
