/**
 * `npm run executor-coverage -- [case] [seeds]`: the share of the executor's lines that the first
 * seeds of a soak never run, from V8's block coverage. It counts the lines of the compiled code, so
 * types, comments and closing brackets do not lower the share.
 */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { join } from 'node:path';
import { build } from 'esbuild';
import { entryOf } from '../../checker/entry-of.ts';
import { packageRoot } from '../../reports/template.ts';

const EXECUTOR = 'cluster/tidb/executor/';
const FOLDER = join(packageRoot(), 'dist', 'coverage');
const PROGRAM = join(FOLDER, 'run-seeds.mjs');
const COUNTS = join(FOLDER, 'v8');

interface Line {
  readonly file: string;
  readonly text: string;
  readonly hasRun: boolean;
}

/** For each character of the program, whether it has run. */
function charactersRun(length: number): Uint8Array {
  const scripts = readdirSync(COUNTS).flatMap((name): Profiler.ScriptCoverage[] => {
    return JSON.parse(readFileSync(join(COUNTS, name), 'utf8')).result;
  });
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
  const characters = charactersRun(program.length);
  const lines: Line[] = [];
  let file = '';
  for (const { 1: text = '', 0: line, index } of program.matchAll(/^ *(.*)$/gm)) {
    file = /^\/\/ (\S+\.ts)$/.exec(text)?.[1] ?? file;
    if (!file.startsWith(EXECUTOR) || /^(?:$|\/\/|\/?\*|[\])};,]+$)/.test(text)) continue;
    const hasRun = characters[index + line.length - text.length] === 1;
    lines.push({ file: file.slice(EXECUTOR.length), text, hasRun });
  }
  return lines;
}

function row(name: string, lines: readonly Line[]): string {
  const missed = lines.filter(({ hasRun }) => !hasRun).length;
  const share = ((100 * missed) / lines.length).toFixed(1);
  return `${name.padEnd(12)}${share.padStart(5)} %  ${missed} of ${lines.length} lines never run\n`;
}

const [name = 'all', seeds = '200'] = process.argv.slice(2);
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
execFileSync(process.execPath, [PROGRAM, name, seeds], { env, stdio: 'inherit' });

const all = executorLines();
const byFolder = new Map<string, Line[]>();
for (const line of all)
  entryOf(byFolder, /^(\w+)\//.exec(line.file)?.[1] ?? '(top)', () => []).push(line);
for (const [folder, lines] of byFolder) process.stdout.write(row(folder, lines));
process.stdout.write(row('executor', all));
const list = join(FOLDER, 'never-run.txt');
const missed = all.filter(({ hasRun }) => !hasRun);
writeFileSync(list, missed.map(({ file, text }) => `${file}: ${text}\n`).join(''));
process.stdout.write(`The lines are listed in ${list}\n`);
