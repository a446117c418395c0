/**
 * `npm run executor-coverage -- [case] [seeds] [jobs]`: the branches of the simulated cluster that
 * the first seeds of a soak never take, by area.
 *
 * A branch is an arm of `if` or `?:`, the right side of `&&`, `||` or `??`, a `case`, a `catch`, or
 * the body of a loop or a function. The list leaves out the branches inside a branch that is never
 * taken.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, relative, sep } from 'node:path';
import { build, type OnLoadArgs, type OnLoadResult } from 'esbuild';
import { execa } from 'execa';
import { packageRoot } from '../../package-root.ts';
import { type CodeBranch, instrument, TAKEN } from './branches.ts';

const FOLDER = join(packageRoot(), 'dist', 'coverage');
const PROGRAM = join(FOLDER, 'run-seeds.mjs');
const LIST = join(FOLDER, 'never-taken.txt');

/** Folders of `cluster/`. A file belongs to the first that contains it. */
// biome-ignore format: a word list is easier to scan in rows
const AREAS = [
  'tidb/executor/expression', 'tidb/executor', 'tidb/memory', 'tidb/txn',
  'mvcc', 'tikv', 'raft', 'pd',
];

/** Several times the branches that there are. */
const MAX_BRANCHES = 2 ** 16;

const branches: CodeBranch[] = [];

function areaOf(file: string): string | undefined {
  return AREAS.find((area) => file.startsWith(`cluster/${area}/`));
}

function load({ path }: OnLoadArgs): OnLoadResult | undefined {
  const file = relative(packageRoot(), path).replaceAll(sep, '/');
  if (areaOf(file) === undefined) return undefined;
  return { contents: instrument(file, readFileSync(path, 'utf8'), branches), loader: 'ts' };
}

function printRow(name: string, isInRow: (branch: CodeBranch) => boolean): void {
  const [some, all] = [untaken.filter(isInRow).length, branches.filter(isInRow).length];
  const share = ((100 * some) / all).toFixed(1).padStart(5);
  process.stdout.write(`${name.padEnd(26)}${share} %  ${some} of ${all} branches never taken\n`);
}

const [name = 'all', seeds = '200', jobs = `${availableParallelism()}`] = process.argv.slice(2);
rmSync(FOLDER, { recursive: true, force: true });
await build({
  absWorkingDir: packageRoot(),
  entryPoints: ['tools/coverage/run-seeds.ts'],
  outfile: PROGRAM,
  bundle: true,
  treeShaking: false,
  packages: 'external',
  platform: 'node',
  format: 'esm',
  plugins: [{ name: 'branches', setup: (plugin) => plugin.onLoad({ filter: /\.ts$/ }, load) }],
  banner: { js: `const ${TAKEN} = new Uint8Array(${MAX_BRANCHES});` },
  footer: { js: `process.stdout.write(${TAKEN}.join(''));` },
});
const shards = await Promise.all(
  Array.from({ length: Number(jobs) }, (_, at) =>
    execa(process.execPath, [PROGRAM, name, seeds, `${at + 1}`, jobs], { stderr: 'inherit' }),
  ),
);

const isTaken = (index: number): boolean => shards.some(({ stdout }) => stdout[index] === '1');
const untaken = branches.filter((_, index) => !isTaken(index));
for (const area of AREAS) printRow(area, ({ file }) => areaOf(file) === area);
printRow('all', () => true);
const lines = untaken
  .filter(({ parent }) => parent === undefined || isTaken(parent))
  .sort((a, b) => a.file.localeCompare(b.file))
  .map(({ file, line, text }) => `${file}:${line}: ${text}\n`);
writeFileSync(LIST, lines.join(''));
process.stdout.write(`The branches are listed in ${LIST}\n`);
