import { MODEL_NAMES } from '../../checker/isolation/models.ts';
import { DEFAULTS } from '../../runner/settings/defaults.ts';
import { LIST_KINDS } from '../list/list-kinds.ts';

/** The headings of the overview. */
export type CommandGroup =
  | 'Run for hours, soak every night, read the report'
  | 'Investigate a failure'
  | 'Prepare faults and real servers'
  | 'Examine memory quotas'
  | 'Other commands';

export interface HelpPage {
  /** Its line in the overview. */
  readonly summary: string;
  /** The flags of `--help`, without their dashes. */
  readonly common: readonly string[];
  /** Command lines, without the name of the program. */
  readonly examples: readonly string[];
  /** Paragraphs after the description. */
  readonly notes?: readonly string[];
  /** Paragraphs that only `--help-all` has. */
  readonly details?: readonly string[];
  /** Whether the configuration file can set its settings; `--help-all` then names their keys. */
  readonly readsSettings?: true;
  /** Whether it takes nothing from the configuration file, and so does not warn about it. */
  readonly ignoresConfig?: true;
}

export const DEFAULTS_APPLY =
  `These defaults apply to --preset ${DEFAULTS.preset}, --tidb-version ${DEFAULTS.profile} ` +
  'and the simulated cluster.';
export const KEYS =
  "In brackets: the key in harness.config.yaml, and its values. A list's flag may be repeated.";
const TIPOCKET =
  'Flags of tipocket also work, with one dash; those without an effect here are reported and ignored.';
const RUN_ARGUMENT =
  'The run is a folder, a name from `wavetank list runs`, a seed, or last, which is the default. ' +
  'A soak or a results folder stands for its last run.';

/** The pages of the core's commands, by their names. Extensions have their own. */
export const HELP_PAGES: Readonly<Record<string, HelpPage>> = {
  run: {
    summary: 'run a case under faults, and check it',
    common: ['run-time', 'for', 'seed', 'nemesis', 'tidb-version', 'scenario', 'bug', 'target'],
    examples: [
      'run ledger --for 2h',
      'run ledger --ledger-age 5h --run-time 10m',
      'run ledger --preset hot --run-time 10m --seed 7',
      'run bank --nemesis loss,random_kill --nemesis-mode overlap',
      'run ./my-case.ts',
    ],
    details: [KEYS, DEFAULTS_APPLY, TIPOCKET],
    readsSettings: true,
  },
  soak: {
    summary: 'run many seeds of each scenario, or of one case',
    common: [
      'scenario',
      'for',
      'seeds',
      'until-failure',
      'run-time',
      'jobs',
      'max-unknown',
      'resume',
    ],
    examples: [
      'soak --for 10m',
      'soak --scenario long-ledger,all-cases',
      'soak ledger --run-time 6h --for 8h',
      'soak --resume last',
      'soak merge shard-1 shard-2',
    ],
    details: [KEYS, TIPOCKET],
    readsSettings: true,
  },
  merge: {
    summary: 'merge the shards of a soak',
    common: ['folder', 'max-unknown', 'out', 'json', 'quiet', 'verbose'],
    examples: ['soak merge shard-1 shard-2 --max-unknown 0.1%'],
  },
  plan: {
    summary: 'print the faults of a run without running it',
    common: ['seed', 'run-time', 'nemesis', 'plan', 'json'],
    examples: ['plan ledger --seed 7 > plan.yaml', 'plan --plan plan.yaml'],
    details: [KEYS, DEFAULTS_APPLY, TIPOCKET],
    readsSettings: true,
  },
  reproduce: {
    summary: 'reproduce the session panic of TiDB issue 32624',
    common: ['quick', 'seed', 'scale', 'target', 'verbose'],
    examples: ['reproduce 32624 --quick', 'reproduce 32624'],
  },
  worker: {
    summary: 'run the seeds of a soak on another machine',
    common: ['queue', 'jobs', 'quiet'],
    examples: ['worker --queue redis://localhost:6379'],
    ignoresConfig: true,
  },
  report: {
    summary: 'open the report of a run or a soak in a browser, or compare two',
    common: ['no-open', 'out'],
    examples: [
      'report',
      'report last',
      'report store/soak/short-42 --no-open',
      'report short-41 short-42',
      'report --night',
    ],
    notes: [
      'Without an argument: the newest result, or the worst soak of its night. last: the newest run.',
    ],
  },
  replay: {
    summary: 'repeat a run, and compare the results',
    common: ['out', 'json'],
    examples: ['replay', 'replay 20261121T070000Z-7'],
    notes: [
      RUN_ARGUMENT,
      'The findings of a real server are repeated as often as their saved rates need. The exit ' +
        'code is 0 if one recurs; to check a fix, add --target and --expect-fixed.',
    ],
  },
  shrink: {
    summary: 'find the smallest run with the same failure',
    common: ['failure', 'budget', 'jobs', 'out', 'json'],
    examples: ['shrink', 'shrink 20261121T070000Z-7 --budget 5m'],
    notes: [RUN_ARGUMENT],
  },
  check: {
    summary: 'check histories that Jepsen or another tool recorded',
    common: ['workload', 'model', 'total', 'initial-value', 'json'],
    examples: ['check history.edn --model snapshot-isolation', 'check last'],
    notes: [
      'A history is a file of operations as Jepsen writes them (EDN, JSON or its log), one of ' +
        "etcd's robustness tests, or one of Wavetank's. It may be compressed or incomplete. You " +
        'can also name a folder with a history, last for the latest run, or - for standard input.',
      `Models: ${MODEL_NAMES.join(', ')}`,
    ],
  },
  init: {
    summary: 'write a configuration and workflows for CI',
    common: ['target'],
    examples: ['init', 'init --target local'],
  },
  list: {
    summary: 'list runs, cases, nemeses, faults, checks, versions or bugs',
    common: ['out'],
    examples: ['list runs', 'list versions'],
    notes: [
      Object.entries(LIST_KINDS)
        .map(([kind, content]) => `${kind.padEnd(10)}  ${content}`)
        .join('\n'),
    ],
  },
  completion: {
    summary: 'print a completion script for bash, zsh or fish',
    common: [],
    examples: ['completion fish | source', 'completion bash > wavetank.bash'],
    notes: [
      "For bash or zsh, add these lines to your profile:\n  alias wavetank='npx wavetank'\n" +
        '  source <(wavetank completion bash)',
    ],
    ignoresConfig: true,
  },
};
