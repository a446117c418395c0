/**
 * `--help` fits on a screen: the flags that most users need, and examples. `--help-all` has every
 * flag, in groups. `help-pages.ts` has the content; the flags describe themselves.
 */
import type { Command, Help, Option } from 'commander';
import { EXIT } from '../../runner/store/exit-code.ts';
import { FLAG_GROUPS, groupOf } from './flag-groups.ts';
import { HELP_PAGES, type HelpPage } from './help-pages.ts';

export const HELP_ALL = '--help-all';

const OVERVIEW = `
Examples:
  npx wavetank run ledger --for 2h
  npx wavetank soak --help

Exit codes: ${EXIT.valid} valid, ${EXIT.invalid} invalid, ${EXIT.usage} wrong usage, ${EXIT.unknown} unknown, \
${EXIT.noProgress} no progress
after the faults were healed, ${EXIT.crashed} Wavetank itself failed`;

/** @param isFull whether the command line has `--help-all`, which is then the flag for help */
export function withHelp(program: Command, isFull: boolean): void {
  const flags = isFull ? `-h, ${HELP_ALL}` : '-h, --help';
  program
    .helpOption(flags, 'print this help')
    .addHelpText('after', OVERVIEW)
    .configureHelp({ subcommandTerm: (command) => command.name() });
  for (const command of program.commands.flatMap((each) => [each, ...each.commands])) {
    const page = pageOf(command);
    const formatHelp = (_: Command, helper: Help): string => render(command, page, helper, isFull);
    command.summary(page.summary).helpOption(flags).configureHelp({ formatHelp });
  }
}

export function pageOf(command: Command): HelpPage {
  const page = HELP_PAGES[command.name()];
  if (page === undefined) throw new Error(`the command ${command.name()} has no help page`);
  return page;
}

function render(command: Command, page: HelpPage, helper: Help, isFull: boolean): string {
  const { common, examples, notes = [], details = [] } = page;
  const own = command.options.filter(({ hidden }) => !hidden);
  // `soak merge` takes flags that `soak` parses.
  const known = [...own, ...(command.parent?.options ?? [])];
  const chosen = common.flatMap((flag) => known.filter((option) => option.name() === flag));
  const shown = isFull && own.length > 0 ? own : chosen;
  const paragraph = (text: string): string => helper.boxWrap(text, helper.helpWidth ?? 80);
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
    ...flagBlocks(shown, helper, isFull),
    ...(isFull ? details.map(paragraph) : []),
    ['Examples:', ...examples.map((example) => `  npx wavetank ${example}`)].join('\n'),
    ...(omitted > 0 ? [`All ${own.length} flags: npx wavetank ${command.name()} ${HELP_ALL}`] : []),
  ];
  return `${blocks.join('\n\n')}\n`;
}

function flagBlocks(options: readonly Option[], helper: Help, isGrouped: boolean): string[] {
  const width = Math.max(...options.map(({ flags }) => flags.length));
  const line = (option: Option): string =>
    helper.formatItem(option.flags, width, helper.optionDescription(option), helper);
  return FLAG_GROUPS.flatMap((group) => {
    const members = options.filter(
      (option) => (isGrouped ? groupOf(option.name()) : 'Options') === group,
    );
    return members.length === 0 ? [] : [`${group}:`, ...members.map(line)].join('\n');
  });
}
