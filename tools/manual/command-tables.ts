import type { Command, Option } from 'commander';
import { pageOf } from '../../commands/help/help.ts';
import { buildProgram } from '../../commands/program.ts';
import { SETTING_LIST } from '../../runner/settings/settings.ts';
import { code, table } from './markdown.ts';

const COMMANDS = withSubcommands(buildProgram(() => {}));

/** The page explains these once, for all commands. */
const COMMON_FLAGS = ['json', 'quiet', 'verbose', 'config', 'no-config'];

function withSubcommands(parent: Command, prefix = ''): [name: string, command: Command][] {
  return parent.commands.flatMap((command) => {
    const name = prefix + command.name();
    return [[name, command], ...withSubcommands(command, `${name} `)];
  });
}

export function commandTable(): string {
  const rows = COMMANDS.map(([name, command]) => {
    const given = command.usage().replace(/\[options\]| \[command\]/g, '');
    return [code(name + given), pageOf(command).summary];
  });
  return table(['command', 'purpose'], rows);
}

/** The flags of a command, without the settings and the common flags. */
export function optionTable(name: string): string {
  const [, command] = COMMANDS.find(([each]) => each === name) ?? [];
  if (command === undefined) throw new Error(`no command "${name}"`);
  const rows = command.options
    .filter((option) => !option.hidden && !COMMON_FLAGS.includes(option.name()))
    .filter((option) => !isSetting(option))
    .map(({ flags, description, defaultValue }) => {
      const [, help = description, given = ''] = /^(.*) \(default: (.*)\)$/.exec(description) ?? [];
      return [code(flags), typeof defaultValue === 'string' ? defaultValue : given, help];
    });
  return table(['flag', 'default', 'meaning'], rows);
}

/** A command may give the name of a setting to a flag of its own. */
function isSetting(option: Option): boolean {
  return SETTING_LIST.some(
    ([, { flag, help }]) => flag === option.name() && option.description.includes(help),
  );
}
