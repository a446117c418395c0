/**
 * Repeats a failure in a fresh process, which has none of the state that earlier seeds have left in
 * packages. A definition is a closure in a test file, so that file is started again: under Vitest
 * only the one test, otherwise the whole script. The same call of `explore` there finds the task in
 * the environment, runs it, and writes down the trace hash.
 */
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { RunOptions } from '../../runner/settings/options.ts';
import type { FailedSeed } from './explore-error.ts';

const TASK_VARIABLE = 'WAVETANK_CONFIRM';
const TIMEOUT_MS = 120_000;
const OUTPUT_CHARS = 4000;

/** Identifies one call of `explore` in both processes. */
export type CallKey = string;

/** The error of an earlier call, which the fresh process throws again instead of exploring. */
export interface EarlierFailure {
  readonly message: string;
  readonly failure: FailedSeed;
}

export interface Task {
  readonly key: CallKey;
  readonly options: RunOptions;
  readonly earlier: Readonly<Record<CallKey, EarlierFailure>>;
}

export interface Answer {
  readonly hash: string;
  readonly verdict: string;
  readonly check: string;
}

/** The parts of Vitest's worker state that name the running test. */
interface VitestWorker {
  readonly filepath: string;
  readonly config: { readonly root: string; readonly name?: string };
  readonly current?: { readonly type: string; readonly name: string };
}

function vitestWorker(): VitestWorker | undefined {
  return Reflect.get(globalThis, '__vitest_worker__');
}

const callCounts = new Map<string, number>();

/** Must be called before the first `await` of a call, while Vitest's current test is its own. */
export function keyOfCall(callSite: string): CallKey {
  const { filepath = '', current } = vitestWorker() ?? {};
  const place = [filepath, current?.name, callSite].join(' ');
  const count = (callCounts.get(place) ?? 0) + 1;
  callCounts.set(place, count);
  return `${place} ${count}`;
}

/** The task of this process, if it was started to confirm a failure. */
export function ownTask(): Task | undefined {
  const file = process.env[TASK_VARIABLE];
  return file === undefined ? undefined : JSON.parse(readFileSync(file, 'utf8'));
}

/** Hands the result of `ownTask` to the parent, and ends the script or the test. */
export function answerAndEnd(answer: Answer): never {
  writeFileSync(`${process.env[TASK_VARIABLE]}.answer`, JSON.stringify(answer));
  if (vitestWorker() === undefined) process.exit(0);
  throw new Error('this process has only repeated one seed');
}

/** Node's arguments that reach the current test again. Call it before the first `await`. */
export function restartArguments(): string[] {
  const worker = vitestWorker();
  if (worker === undefined) {
    const flags = process.execArgv.filter((flag) => !/^--(?:inspect|watch|test)/.test(flag));
    return [...flags, ...process.argv.slice(1)];
  }
  const { filepath, config, current } = worker;
  const name = current?.type === 'test' && current.name.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
  // A worker does not know its configuration file, but npm tells the command line.
  const { npm_lifecycle_script: script = '' } = process.env;
  const [, file] = /\s(?:--config|-c)[= ](\S+)/.exec(script) ?? [];
  return [
    vitestProgram(filepath),
    'run',
    filepath,
    ...(name ? [`--testNamePattern=${name}$`] : []),
    ...(config.name ? [`--project=${config.name}`] : [`--root=${config.root}`]),
    ...(file ? [`--config=${file}`] : []),
    '--coverage.enabled=false',
    '--reporter=dot',
    '--retry=0',
  ];
}

/** If it is not found, starting it fails, and the failure is reported as not confirmed. */
function vitestProgram(testFile: string): string {
  const folders = createRequire(testFile).resolve.paths('vitest') ?? [];
  const programs = folders.map((folder) => join(folder, 'vitest', 'vitest.mjs'));
  return programs.find((program) => existsSync(program)) ?? 'vitest.mjs';
}

/** Returns the answer of a fresh process, or why there is none. */
export async function askFreshProcess(
  args: readonly string[],
  task: Task,
): Promise<Answer | string> {
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-confirm-'));
  const file = join(folder, 'task.json');
  try {
    writeFileSync(file, JSON.stringify(task));
    const inherited = Object.entries(process.env).filter(
      ([name]) => !/^(?:VITEST|NODE_TEST_|NODE_V8_COVERAGE)/.test(name),
    );
    const output = await runToEnd(args, {
      ...Object.fromEntries(inherited),
      [TASK_VARIABLE]: file,
    });
    if (existsSync(`${file}.answer`)) return JSON.parse(readFileSync(`${file}.answer`, 'utf8'));
    const [error] = /^.*(?:Error|No test).*$/m.exec(output) ?? [];
    return `it did not reach this call of explore${error === undefined ? '' : ` (${error.trim()})`}`;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Resolves with the end of the output. */
function runToEnd(args: readonly string[], env: NodeJS.ProcessEnv): Promise<string> {
  const child = spawn(process.execPath, args, {
    env: { ...env, NO_COLOR: '1' },
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: TIMEOUT_MS,
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(-OUTPUT_CHARS);
    });
  }
  return new Promise((resolve) => {
    child.on('error', (error) => resolve(String(error)));
    child.on('close', () => resolve(output));
  });
}
