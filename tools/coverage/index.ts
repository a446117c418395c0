/**
 * `npm run executor-coverage -- [case] [seeds] [jobs]`: the share of the executor's lines that the
 * first seeds of a soak never run, from V8's block coverage. It counts the lines of the compiled
 * code, so types, comments and closing brackets do not lower the share.
 */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { execa } from 'execa';
import { cached } from '../../base/cached.ts';
import { packageRoot } from '../../package-root.ts';

const EXECUTOR = 'cluster/tidb/executor/';
const FOLDER = join(packageRoot(), 'dist', 'coverage');
const PROGRAM = join(FOLDER, 'run-seeds.mjs');
const COUNTS = join(FOLDER, 'v8');

interface Line {
  readonly file: string;
  readonly text: string;
  readonly hasRun: boolean;
}

/** For each character of the program, whether it has run in the process with these counts. */
function charactersRun(counts: string, length: number): Uint8Array {
  const scripts: Profiler.ScriptCoverage[] = JSON.parse(readFileSync(counts, 'utf8')).result;
  const { functions = [] } = scripts.find(({ url }) => url.endsWith('/run-seeds.mjs')) ?? {};
  const ranges = functions.flatMap((each) => each.ranges);
  // A nested range overrides the one around it.
  ranges.sort((a, b) => b.endOffset - b.startOffset - (a.endOffset - a.startOffset));
  const hasRun = new Uint8Array(length);
  for (const { count, startOffset, endOffset } of ranges) {
    hasRun.fill(Math.sign(count), startOffset, endOffset);
  }
  return hasRun;
}

/** A line has run if its first token has. esbuild starts each module with a comment. */
function executorLines(): Line[] {
  const program = readFileSync(PROGRAM, 'utf8');
  const shards = readdirSync(COUNTS).map((file) =>
    charactersRun(join(COUNTS, file), program.length),
  );
  const lines: Line[] = [];
  let file = '';
  for (const { 1: text = '', 0: line, index } of program.matchAll(/^ *(.*)$/gm)) {
    file = /^\/\/ (\S+\.ts)$/.exec(text)?.[1] ?? file;
    if (!file.startsWith(EXECUTOR) || /^(?:$|\/\/|\/?\*|[\])};,]+$)/.test(text)) continue;
    const hasRun = shards.some((characters) => characters[index + line.length - text.length] === 1);
    lines.push({ file: file.slice(EXECUTOR.length), text, hasRun });
  }
  return lines;
}

function row(name: string, lines: readonly Line[]): string {
  const missed = lines.filter(({ hasRun }) => !hasRun).length;
  const share = ((100 * missed) / lines.length).toFixed(1);
  return `${name.padEnd(12)}${share.padStart(5)} %  ${missed} of ${lines.length} lines never run\n`;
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
});
const env = { ...process.env, NODE_V8_COVERAGE: COUNTS };
await Promise.all(
  Array.from({ length: Number(jobs) }, (_, at) =>
    execa(process.execPath, [PROGRAM, name, seeds, `${at + 1}`, jobs], { env, stdio: 'inherit' }),
  ),
);

const all = executorLines();
const byFolder = new Map<string, Line[]>();
for (const line of all)
  cached(byFolder, /^(\w+)\//.exec(line.file)?.[1] ?? '(top)', () => []).push(line);
for (const [folder, lines] of byFolder) process.stdout.write(row(folder, lines));
process.stdout.write(row('executor', all));
const list = join(FOLDER, 'never-run.txt');
const missed = all.filter(({ hasRun }) => !hasRun);
writeFileSync(list, missed.map(({ file, text }) => `${file}: ${text}\n`).join(''));
process.stdout.write(`The lines are listed in ${list}\n`);
