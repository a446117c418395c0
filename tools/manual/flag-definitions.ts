/**
 * Writes the parser's commands and flags as types. The folders that print advice may not import
 * `commands/`, so this is how the compiler checks their advice against the real definitions.
 */

import { fileURLToPath } from 'node:url';
import type { Command, Option } from 'commander';
import { groupBy } from '../../base/group-by.ts';
import { wholeProgram } from '../../testing/commands/whole-program.ts';

export const FLAG_DEFINITIONS = fileURLToPath(
  new URL('../../base/flag-definitions.ts', import.meta.url),
);

/** Commander adds these to every command, without listing them among its options. */
const HELP_ROWS = ['help', 'help-all'].map((flag) => `['${flag}', 'switch', CommandName]`);

const COMMANDS_PER_LINE = 5;

/** The text of `base/flag-definitions.ts`. */
export function flagDefinitions(): string {
  const commands = wholeProgram(() => {}).commands.flatMap((each) => [each, ...each.commands]);
  const uses = commands.flatMap((command) =>
    optionsOf(command).map((option) => ({
      row: `'${option.long?.slice(2)}', '${kindOf(option)}'`,
      command: `'${nameOf(command)}'`,
    })),
  );
  const rows = [...groupBy(uses, ({ row }) => row)].map(
    ([row, users]) => `[${row}, ${union(users.map(({ command }) => command))}]`,
  );
  const names = commands.map((command) => `'${nameOf(command)}'`);
  return `/** Generated from the definitions in \`commands/\` by \`npm run docs\`. Do not edit. */

export type CommandName =
  | ${names.join('\n  | ')};

/** A flag, the kind of its value, and the commands that have it. */
// biome-ignore format: the file is generated
export type FlagDefinition =
  | ${[...rows.sort(), ...HELP_ROWS].join('\n  | ')};
`;
}

/** A subcommand takes the flags that its parent parses. */
function optionsOf({ options, parent }: Command): readonly Option[] {
  return [...options, ...(parent?.parent ? parent.options : [])].filter(({ hidden }) => !hidden);
}

function nameOf(command: Command): string {
  return command.parent?.parent ? `${command.parent.name()} ${command.name()}` : command.name();
}

function kindOf({ required, flags }: Option): string {
  if (!required) return 'switch';
  return /<(size|duration)>/.exec(flags)?.[1] ?? 'text';
}

function union(names: readonly string[]): string {
  const separatorAt = (at: number): string => (at % COMMANDS_PER_LINE === 0 ? '\n      | ' : ' | ');
  return names.map((name, at) => (at === 0 ? name : separatorAt(at) + name)).join('');
}
