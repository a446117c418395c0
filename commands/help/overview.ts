import { EXIT } from '../../runner/store/exit-code.ts';
import { EXTENSION_COMMANDS } from '../extension-commands.ts';
import { type CommandGroup, HELP_PAGES } from './help-pages.ts';

/** Names of the core's commands, by their heading. Those of extensions follow them. */
type CommandGroups = Readonly<Partial<Record<CommandGroup, readonly string[]>>>;

const COMMON: CommandGroups = {
  'Run for hours, soak every night, read the report': ['run', 'soak', 'report', 'init', 'list'],
  'Investigate a failure': ['replay', 'shrink'],
  'Examine memory quotas': ['reproduce'],
};

/** Only `--help-all` lists these. */
const RARE: CommandGroups = {
  'Prepare faults and real servers': ['plan'],
  'Other commands': ['check', 'worker', 'completion'],
};

const INTRODUCTION = `Usage: wavetank <command> [options]

Chaos testing for TiDB. Wavetank runs a workload under faults, on a simulated
cluster or on real servers, and checks its transactions and memory quotas.`;

const EXAMPLES = `Examples:
  npx wavetank run ledger --run-time 6h
  npx wavetank soak --for 10m
  npx wavetank report
  npx wavetank run ledger --target local --run-time 10m`;

const OPTIONS = `Options:
  -h, --help     print the help, also that of a command
  -V, --version  print the version`;

const EXIT_CODES = `Exit codes: ${EXIT.valid} valid, ${EXIT.invalid} invalid, ${EXIT.usage} wrong usage, ${EXIT.unknown} unknown, \
${EXIT.noProgress} no progress
after the faults were healed, ${EXIT.crashed} Wavetank itself failed`;

const NAME_WIDTH = 12;

/** The help of the program itself. */
export function overview(isFull: boolean): string {
  const rare = Object.entries(RARE).flatMap(([heading, names]) => linesOf(heading, names));
  const blocks = [
    INTRODUCTION,
    ...commandBlocks(COMMON),
    ...(isFull ? commandBlocks(RARE) : [`${rare.length} more commands: npx wavetank --help-all`]),
    EXAMPLES,
    OPTIONS,
    EXIT_CODES,
  ];
  return `${blocks.join('\n\n')}\n`;
}

function commandBlocks(groups: CommandGroups): string[] {
  return Object.entries(groups).map(([heading, names]) =>
    [`${heading}:`, ...linesOf(heading, names)].join('\n'),
  );
}

function linesOf(heading: string, names: readonly string[]): string[] {
  const commands = [
    ...names.map((name) => ({ name, summary: HELP_PAGES[name]?.summary })),
    ...EXTENSION_COMMANDS.filter(({ group }) => group === heading),
  ];
  return commands.map(({ name, summary }) => `  ${name.padEnd(NAME_WIDTH)}${summary}`);
}
