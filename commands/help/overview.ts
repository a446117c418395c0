import { EXIT } from '../../runner/store/exit-code.ts';
import { HELP_PAGES } from './help-pages.ts';

/** Names of commands, by their heading. */
type CommandGroups = Readonly<Record<string, readonly string[]>>;

const COMMON: CommandGroups = {
  'Run for hours, soak every night, read the report': ['run', 'soak', 'report', 'init', 'list'],
  'Investigate a failure': ['replay', 'shrink', 'serve'],
};

/** Only `--help-all` lists these. */
const RARE: CommandGroups = {
  'Prepare faults and real servers': ['plan', 'preflight', 'export'],
  'Examine memory quotas': ['reproduce', 'quota', 'explain'],
  'Other commands': ['check', 'worker', 'mutants', 'completion'],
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
  const rare = Object.values(RARE).flat();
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
  const line = (name: string): string => `  ${name.padEnd(NAME_WIDTH)}${HELP_PAGES[name]?.summary}`;
  return Object.entries(groups).map(([heading, names]) =>
    [`${heading}:`, ...names.map(line)].join('\n'),
  );
}
