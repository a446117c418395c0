/**
 * The file has the commands of the previous release's manual, and of the workflows that its `init`
 * wrote. Each follows its exit code, or `-` if it is only parsed: it needs a server, a user's file,
 * or too much time.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../package-root.ts';
import { parseSettings, type RawFlags } from '../runner/request/parse-flags.ts';
import { wavetankIn } from '../testing/commands/command-line.ts';
import { temporaryProjects } from '../testing/commands/projects.ts';
import { wholeProgram } from '../testing/commands/whole-program.ts';
import { readArguments } from './flags/arguments.ts';

const COMMANDS = join(packageRoot(), 'testing/releases/0.10.0/manual-commands.txt');

const project = temporaryProjects();

async function parseOnly(words: readonly string[]): Promise<void> {
  const program = wholeProgram((command: string, _: unknown, flags: RawFlags): void => {
    if (command === 'run' || command === 'preflight') parseSettings(flags);
  });
  await program.parseAsync(readArguments(words).args, { from: 'user' });
}

test('the commands of the manual of 0.10.0 still work', async () => {
  const folder = dirname(project('released', { 'package.json': '{}' }));
  for (const line of readFileSync(COMMANDS, 'utf8').trim().split(/\r?\n/)) {
    const [command = '', output] = line.split(' > ');
    const [expected, ...words] = command.split(' ');
    if (expected === '-') {
      await expect.soft(parseOnly(words), line).resolves.toBeUndefined();
      continue;
    }
    const { exitCode, stdout, stderr } = await wavetankIn(folder, ...words);
    expect.soft(exitCode, [line, stderr, stdout].join('\n')).toBe(Number(expected));
    if (output !== undefined) writeFileSync(join(folder, output), stdout);
  }
});
