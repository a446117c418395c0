/**
 * How often `report A B` is right about two soaks with different seeds. A worse build is a copy of
 * the bundle with one changed rule, which fails no check. The soaks stay in `dist/comparisons/`.
 */
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { packageRoot } from '../../package-root.ts';
import type { ResultComparison } from '../../reports/model/comparison.ts';
import type { Figures } from './figures.ts';

const FOLDER = join(packageRoot(), 'dist', 'comparisons');
const PROGRAM_FILES = ['package.json', 'dist/bundle', 'dist/reports'];
const PAIRS = 10;
/** After a change of the rules, choose seeds that did not suggest it. */
const FIRST_SEED = 1001;

interface Regression {
  readonly name: string;
  /** Everything that these flags leave open is generated from the seed. */
  readonly soak: string;
  readonly seeds: number;
  /** Each replaces a text of the bundle. */
  readonly edits: readonly (readonly [from: string, to: string])[];
  readonly figure: RegExp;
}

const REGRESSIONS: readonly Regression[] = [
  {
    name: 'downtime after a kill',
    soak: [
      'bank --nemesis=short_kill_tikv_1node --run-time=5m --tikv-replicas=3 --max-replicas=3',
      '--concurrency=2 --accounts=5 --transfers-per-second=0.3 --think-time=0s --quota-probe=off',
    ].join(' '),
    seeds: 36,
    edits: [['electionTicks: 10,', 'electionTicks: 20,']],
    figure: /^mean downtime when a server fails/,
  },
  {
    name: 'memory of the verification',
    soak: [
      'ledger --preset=oom --nemesis=short_kill_pd_leader --run-time=30s --interval=3s',
      '--transfers-per-second=6 --mem-quota=1GB --quota-probe=off',
    ].join(' '),
    seeds: 32,
    edits: [
      ['Math.ceil(capacity / 8) + capacity * cell + cell;', '2 * (capacity * cell + cell);'],
      ['bitmap + offsets + grownCapacity(', '2 * (bitmap + offsets) + 2 * grownCapacity('],
      ['packedBytes(chunk, types) + cells +', '2 * packedBytes(chunk, types) + cells +'],
      ['packedBytes(chunk, types) + 8 *', '2 * packedBytes(chunk, types) + 8 *'],
    ],
    figure: /memory of the verification/,
  },
];

/** Prints a line for each pair. */
export async function comparisonPower(): Promise<Figures> {
  rmSync(FOLDER, { recursive: true, force: true });
  const figures: Record<string, number> = {};
  for (const regression of REGRESSIONS) Object.assign(figures, await measure(regression));
  return figures;
}

async function measure(regression: Regression): Promise<Figures> {
  const { name, edits, figure } = regression;
  const [unchanged, changed] = [programWith('unchanged', []), programWith(name, edits)];
  const bases: string[] = [];
  let named = 0;
  for (let pair = 0; pair < PAIRS; pair++) {
    const base = await soak(unchanged, regression, pair);
    const worse = await worseFigures(
      unchanged,
      base,
      await soak(changed, regression, PAIRS + pair),
    );
    if (worse.some((one) => figure.test(one))) named++;
    bases.push(base);
  }
  let falseAlarms = 0;
  for (const [at, base] of bases.entries()) {
    const worse = await worseFigures(unchanged, base, bases.at(at - 1) ?? base);
    if (worse.length > 0) falseAlarms++;
  }
  return {
    [`${name}: named, of ${PAIRS} pairs`]: named,
    [`${name}: false alarms, of ${PAIRS} pairs`]: falseAlarms,
  };
}

function programWith(name: string, edits: Regression['edits']): string {
  const root = join(FOLDER, name);
  const bundle = join(root, 'dist', 'bundle');
  for (const path of PROGRAM_FILES)
    cpSync(join(packageRoot(), path), join(root, path), { recursive: true });
  const files = readdirSync(bundle).flatMap((one) =>
    one.endsWith('.js') ? join(bundle, one) : [],
  );
  for (const [from, to] of edits) {
    const file = files.find((one) => readFileSync(one, 'utf8').includes(from));
    if (file === undefined) throw new Error(`the bundle has no "${from}": update this benchmark`);
    writeFileSync(file, readFileSync(file, 'utf8').replace(from, to));
  }
  return join(bundle, 'cli.js');
}

/** Rejects unless the soak is valid. */
async function soak(program: string, regression: Regression, nth: number): Promise<string> {
  const { name, seeds } = regression;
  const folder = join(FOLDER, 'soaks', `${name} ${nth}`);
  const first = FIRST_SEED + nth * seeds;
  const flags = [`--seeds=${first}..${first + seeds - 1}`, `--folder=${folder}`];
  await run(program, ['soak', ...regression.soak.split(' '), ...flags, '--jobs=1', '--no-config']);
  return folder;
}

async function worseFigures(program: string, a: string, b: string): Promise<string[]> {
  const { figures } = JSON.parse(await run(program, ['report', a, b])) as ResultComparison;
  const worse = figures.filter(({ result }) => result === 'worse').map(({ name }) => name);
  console.error(`${a} to ${b}: ${worse.join(', ') || 'nothing is worse'}`);
  return worse;
}

async function run(program: string, words: readonly string[]): Promise<string> {
  return (await execa(process.execPath, [program, ...words, '--json'], { cwd: FOLDER })).stdout;
}
