import type { Command, Option } from 'commander';
import { defaultOf } from '../../commands/flags/setting-options.ts';
import { buildProgram } from '../../commands/program.ts';
import { SETTING_LIST } from '../../runner/settings/settings.ts';
import { code, table } from './markdown.ts';

const COMMANDS = withSubcommands(buildProgram(() => {}));

function withSubcommands(parent: Command, prefix = ''): [name: string, command: Command][] {
  return parent.commands.flatMap((command) => {
    const name = prefix + command.name();
    return [[name, command], ...withSubcommands(command, `${name} `)];
  });
}

export function commandTable(): string {
  const rows = COMMANDS.map(([name, command]) => {
    const given = command.usage().replace(/\[options\]| \[command\]/g, '');
    const link = `[${code(`wavetank ${name}${given}`)}](#${name.replace(' ', '-')})`;
    return [link, command.description()];
  });
  return table(['command', 'purpose'], rows);
}

/** The flags of a command. Settings of a run have their own page, and are only listed by name. */
export function optionTable(name: string): string {
  const found = COMMANDS.find(([each]) => each === name);
  if (found === undefined) throw new Error(`no command "${name}"`);
  const options = found[1].options.filter(({ hidden }) => !hidden).map(describe);
  const rows = options
    .filter(({ setting }) => setting === undefined)
    .map(({ flags, otherwise, help }) => [code(flags), otherwise, help]);
  const parts = rows.length === 0 ? [] : [table(['flag', 'default', 'meaning'], rows)];
  return [...parts, ...settingLines(options)].join('\n\n');
}

/** A flag as its help text describes it, with its internal name if it is a setting of a run. */
function describe({ flags, long = '', description, defaultValue }: Option) {
  const [, help = description, given = ''] = /^(.*) \(default: (.*)\)$/.exec(description) ?? [];
  const otherwise = given === '' && typeof defaultValue === 'string' ? defaultValue : given;
  const setting = SETTING_LIST.find(
    ([, { flag, help: usual }]) => `--${flag}` === long && help.endsWith(usual),
  );
  return { flags, long, help, otherwise, setting: setting?.[0] };
}

/** The settings that a command takes; those whose default differs from a run's are in a table. */
function settingLines(options: ReturnType<typeof describe>[]): string[] {
  const byCondition = new Map<string, string[]>();
  const byDefault = new Map<string, string[]>();
  for (const { long, help, otherwise, setting } of options) {
    if (setting === undefined) continue;
    const [, condition = ''] = /^(only with --at): /.exec(help) ?? [];
    const usual = otherwise === '' || otherwise === defaultOf(setting);
    const [groups, key] = usual ? [byCondition, condition] : [byDefault, otherwise];
    groups.set(key, [...(groups.get(key) ?? []), code(long)]);
  }
  const lines = [...byCondition]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([condition, flags]) => {
      const isAll = flags.length === SETTING_LIST.length;
      const title = `[Settings](#configuration)${condition === '' ? '' : `, ${condition}`}`;
      return `${title}: ${isAll ? 'all' : flags.join(', ')}.`;
    });
  const rows = [...byDefault].map(([otherwise, flags]) => [flags.join(', '), otherwise]);
  return rows.length === 0 ? lines : [...lines, table(['setting', 'default here'], rows)];
}
