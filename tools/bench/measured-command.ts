import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { SECOND_US } from '../../base/time-units.ts';

/** Each process of a command appends its usage to a file, because a worker's output is not shown. */
const USAGE_HOOK = `--import=data:text/javascript,${encodeURIComponent(`
  import { appendFileSync } from 'node:fs';
  import { isMainThread } from 'node:worker_threads';
  const line = () => JSON.stringify(process.resourceUsage()) + '\\n';
  if (isMainThread) process.on('exit', () => appendFileSync(process.env.USAGE_FILE, line()));
`)}`;

/** The figures add up all processes of the command, except those that were killed. */
export interface MeasuredCommand {
  readonly exitCode: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
  readonly cpuSeconds: number;
  readonly peakMib: number;
}

/** @param onProgress called with each piece of standard error, and the wall seconds so far */
export async function measureCommand(
  program: string,
  args: readonly string[],
  cwd: string,
  onProgress?: (text: string, seconds: number) => void,
): Promise<MeasuredCommand> {
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-bench-'));
  const env = { USAGE_FILE: join(folder, 'usage.ndjson') };
  const startMs = performance.now();
  const child = execa(process.execPath, [USAGE_HOOK, program, ...args], {
    cwd,
    env,
    reject: false,
  });
  child.stderr.on('data', (data) => onProgress?.(`${data}`, (performance.now() - startMs) / 1000));
  const { exitCode, stdout, stderr } = await child;
  const lines = readFileSync(env.USAGE_FILE, 'utf8').trim().split('\n');
  rmSync(folder, { recursive: true });
  const sum = (field: keyof NodeJS.ResourceUsage): number =>
    lines.reduce((total, line) => total + JSON.parse(line)[field], 0);
  const cpuSeconds = (sum('userCPUTime') + sum('systemCPUTime')) / SECOND_US;
  return { exitCode, stdout, stderr, cpuSeconds, peakMib: sum('maxRSS') / 1024 };
}
