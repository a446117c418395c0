/**
 * `--help` fits on one screen, with examples and only the commands or flags that most users need.
 * `--help-all` lists all commands or flags, in groups. The text of the pages is in `overview.ts`
 * and `help-pages.ts`, and each flag is described where it is declared.
 */

import type { Command, Help, Option } from 'commander';
import { SETTING_LIST } from '../../runner/settings/settings.ts';
import type { LoadedOptions } from '../extension-commands.ts';
import { HELP_PAGES, type HelpPage } from './help-pages.ts';
import { overview } from './overview.ts';

/** The groups of `--help-all` in their order, with the flags that no section of settings places. */
const GROUPS = {
  Options: [],
  Run: ['run-time', 'for', 'stop-at', 'seed', 'preset', 'scale'],
  Faults: ['nemesis', 'nemesis-mode', 'exclude-nemesis', 'plan', 'bug'],
  Workload: [],
  Cluster: [],
  'Memory control': ['memory-mix', 'quota-probe'],
  'Real servers': ['target', 'base', 'password-file'],
  'Files and output': ['config', 'no-config', 'out', 'folder', 'json', 'quiet', 'verbose'],
} as const satisfies Record<string, readonly string[]>;

type Group = keyof typeof GROUPS;

const FLAG_GROUPS = Object.keys(GROUPS) as Group[];

/** By the section of the configuration file. */
const SECTIONS: Readonly<Record<string, Group>> = {
  cluster: 'Cluster',
  memory: 'Memory control',
  ledger: 'Workload',
  transactions: 'Workload',
};

export const HELP_ALL = '--help-all';

/** @param isFull whether the command line has `--help-all`, which is then the flag for help */
export function withHelp(program: Command, isFull: boolean, loaded: LoadedOptions): void {
  const flags = isFull ? `-h, ${HELP_ALL}` : '-h, --help';
  program.helpOption(flags).configureHelp({ formatHelp: () => overview(isFull) });
  for (const command of program.commands.flatMap((each) => [each, ...each.commands])) {
    const formatHelp = (_: Command, helper: Help): string =>
      render(command, pageOf(command.name(), loaded), helper, isFull);
    command.helpOption(flags).configureHelp({ formatHelp });
  }
}

type CommandPage = Omit<HelpPage, 'summary'>;

export function pageOf(name: string, loaded: LoadedOptions): CommandPage {
  const page = HELP_PAGES[name] ?? loaded.get(name)?.HELP_PAGE;
  if (page === undefined) throw new Error(`the command ${name} has no help page`);
  return page;
}

function render(command: Command, page: CommandPage, helper: Help, isFull: boolean): string {
  const { common, examples, notes = [], details = [] } = page;
  const own = command.options.filter(({ hidden }) => !hidden);
  // `soak merge` takes flags that `soak` parses.
  const known = [...own, ...(command.parent?.options ?? [])];
  const chosen = common.flatMap((flag) => known.filter((option) => option.name() === flag));
  const shown = isFull && own.length > 0 ? own : chosen;
  const paragraph = (text: string): string => helper.boxWrap(text, helper.helpWidth ?? 80);
  const describe = (option: Option): string =>
    helper.optionDescription(option) + (isFull && page.readsSettings ? keyAndValues(option) : '');
  const omitted = own.length - shown.length;
  const blocks = [
    `Usage: ${helper.commandUsage(command)}`,
    paragraph(
      command
        .description()
        .replace(/^./, (first) => first.toUpperCase())
        .concat('.'),
    ),
    ...notes.map(paragraph),
    ...flagBlocks(shown, describe, helper, isFull),
    ...(isFull ? details.map(paragraph) : []),
    ['Examples:', ...examples.map((example) => `  npx wavetank ${example}`)].join('\n'),
    ...(omitted > 0 ? [`All ${own.length} flags: npx wavetank ${command.name()} ${HELP_ALL}`] : []),
  ];
  return `${blocks.join('\n\n')}\n`;
}

/** The key of a setting in the configuration file, and its values. Empty for any other flag. */
function keyAndValues(option: Option): string {
  // A command may give the name of a setting to a flag of its own.
  const [, setting] =
    SETTING_LIST.find(
      ([, { flag, help }]) => flag === option.name() && option.description.includes(help),
    ) ?? [];
  if (setting === undefined) return '';
  return `\n[${setting.key.join('.')}: ${setting.many ? 'a list' : setting.scalar.expected}]`;
}

function flagBlocks(
  options: readonly Option[],
  describe: (option: Option) => string,
  helper: Help,
  isGrouped: boolean,
): string[] {
  const width = Math.max(...options.map(({ flags }) => flags.length));
  const line = (option: Option): string =>
    helper.formatItem(option.flags, width, describe(option), helper);
  return FLAG_GROUPS.flatMap((group) => {
    const members = options.filter(
      (option) => (isGrouped ? groupOf(option.name()) : 'Options') === group,
    );
    return members.length === 0 ? [] : [`${group}:`, ...members.map(line)].join('\n');
  });
}

/** The group of a flag, given without its dashes. A command's own flags are its `Options`. */
function groupOf(flag: string): Group {
  const listed = FLAG_GROUPS.find((group) => GROUPS[group].some((name) => name === flag));
  const [section = ''] = SETTING_LIST.find(([, setting]) => setting.flag === flag)?.[1].key ?? [];
  return listed ?? SECTIONS[section] ?? 'Options';
}
