/**
 * The command that runs in place of a guide's, and how much of its output can be compared.
 *
 * `full` is the guide as printed, in minutes: `npm run docs:guides` and the nightly workflow.
 * `quick` is a system test. It shortens each long command, so only its verdict is compared;
 * a short command of the same kind, which is compared exactly, shows when a guide is out of date.
 */
export type Pace = 'full' | 'quick';

/** `exit code`: the guide shows no output. */
export type OutputComparison = 'exact' | 'verdict' | 'exit code';

export interface Shortened {
  readonly command: string;
  readonly comparison: OutputComparison;
}

type Replacements = readonly (readonly [long: RegExp, short: string])[];

/** Hours of wall time become seconds at either pace. */
const WALL_TIME: Replacements = [
  [/(soak.*--target.*)--for \d+h/s, '$1--run-time 2s --seeds 1..1'],
  [/--run-time \d+h --for \d+h/, '--run-time 2s --accounts 100 --seeds 1..1'],
  // In so short a run, a nemesis fails to act for some seeds, which makes the result unknown.
  [/--for \d+h/, '--for 2m --run-time 10s --accounts 100 --concurrency 4 --seed 1'],
];

const LONG_WORK: Replacements = [
  [/(--target.*)--run-time \d+m/s, '$1--run-time 3s'],
  // The table is loaded instead of grown.
  [/--scenario small-ledger/, '$& --ledger-age 10m --run-time 2s'],
  // The two runs have been shortened, so only the first line of their comparison is the same.
  [/wavetank report(?= \$\()/, '$& --no-open'],
  [/--seeds 1\.\.100\b/, '--seeds 7'],
  // The first time, the failure is not shrunk. The second time, one seed passes.
  [
    /npx vitest run/,
    `sed -i 's/shrink: false/seeds: 1/; t; s/case:/shrink: false, case:/' *.test.mjs; $&`,
  ],
];

/** These make the output independent of the number of cores and of the load of the machine. */
const STEADY: Replacements = [
  [/wavetank shrink\b/, '$& --jobs 1 --budget 10m'],
  [/wavetank soak\b(?! merge)/, '$& --jobs 1'],
  [/wavetank serve\b/, '$& --port 4000'],
];

export function shortened(given: string, pace: Pace): Shortened {
  const steady = replaced(given, STEADY);
  const brief = replaced(steady, WALL_TIME);
  if (brief !== steady) return { command: brief, comparison: 'exit code' };
  const command = pace === 'quick' ? replaced(steady, LONG_WORK) : steady;
  // A run on real servers happens only once.
  const isRepeatable = command === steady && !/wavetank run.*--target/s.test(given);
  return { command, comparison: isRepeatable ? 'exact' : 'verdict' };
}

function replaced(command: string, replacements: Replacements): string {
  const [long, short = ''] = replacements.find(([pattern]) => pattern.test(command)) ?? [];
  return long === undefined ? command : command.replace(long, short);
}

const WALL = String.raw`[\d.]+ (?:µs|ms|s|min)(?: \d+ s)?`;

/** Everything that differs between two runs of one seed. */
const MASKS: Replacements = [
  [/\d{8}T\d{6}Z/g, '<time>'],
  [/_[\da-f]{6}\.html/g, '.html'],
  // The length of a wall time decides where its line breaks.
  [new RegExp(String.raw`\s+(simulated|tried|healed)\s+in\s+${WALL}`, 'g'), ' $1'],
  [new RegExp(String.raw`\s+${WALL}\s+of\s+wall\s+time`, 'g'), ' wall time'],
  // A trial that takes too long is abandoned.
  [/\d+ runs tried/g, 'runs tried'],
  [/harness [\d.]+ [MG]iB/g, 'harness'],
  [/MariaDB [\d.]+/g, 'MariaDB'],
  // Vitest's own lines.
  [/ \d+ms$/gm, ''],
  [/^ +(Start at|Duration) .*$/gm, '$1'],
];

/** The part of an output that must be the same in the guide and in any run of its command. */
export function comparable(output: string, comparison: OutputComparison): string {
  if (comparison !== 'verdict') return MASKS.reduce((text, mask) => text.replace(...mask), output);
  // The rest of the first line names the versions and figures, which depend on the seeds.
  const [verdict] = output.split(/\n| on /);
  return [verdict, ...(output.match(/^\[exit \d+\]$/m) ?? [])].join('\n');
}
