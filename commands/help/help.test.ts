import { tmpdir } from 'node:os';
import { describe, expect, test } from 'vitest';
import { wavetankIn } from '../../testing/command-line.ts';
import { buildProgram } from '../program.ts';
import { pageOf } from './help.ts';

const SCREEN = { lines: 40, columns: 80 };

const COMMANDS = buildProgram(() => {}).commands.flatMap((command) => [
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

describe('--help', () => {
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
      const { common, examples } = pageOf(command);
      expect(flagsIn(await help(`${line} --help`))).toEqual(common);
      for (const example of examples) {
        const args = example.replace(/ [>|].*/, '').split(' ');
        expect(() => buildProgram(() => {}).parse(args, { from: 'user' })).not.toThrow();
      }
    },
  );
});

describe('--help-all', () => {
  const withFlags = COMMANDS.filter(({ command }) => command.options.length > 0);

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
