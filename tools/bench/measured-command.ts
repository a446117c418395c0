import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { SECOND_US } from '../../base/time-units.ts';

/**
 * Each process of a command saves its usage in a file, because a worker's output is not shown. It
 * does so every second, because a worker may be killed.
 */
const USAGE_HOOK = `--import=data:text/javascript,${encodeURIComponent(`
  import { writeFileSync } from 'node:fs';
  import { isMainThread } from 'node:worker_threads';
  const file = process.env.USAGE_FOLDER + '/' + process.pid;
  const save = () => writeFileSync(file, JSON.stringify(process.resourceUsage()));
  if (isMainThread) {
    setInterval(save, 1000).unref();
    process.on('exit', save);
  }
`)}`;

/** The figures add up all processes of the command. */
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
  const env = { USAGE_FOLDER: folder };
  const startMs = performance.now();
  const child = execa(process.execPath, [USAGE_HOOK, program, ...args], {
    cwd,
    env,
    reject: false,
  });
  child.stderr.on('data', (data) => onProgress?.(`${data}`, (performance.now() - startMs) / 1000));
  const { exitCode, stdout, stderr } = await child;
  const usages = readdirSync(folder).map((pid) => readFileSync(join(folder, pid), 'utf8'));
  rmSync(folder, { recursive: true });
  const sum = (field: keyof NodeJS.ResourceUsage): number =>
    usages.reduce((total, usage) => total + JSON.parse(usage)[field], 0);
  const cpuSeconds = (sum('userCPUTime') + sum('systemCPUTime')) / SECOND_US;
  return { exitCode, stdout, stderr, cpuSeconds, peakMib: sum('maxRSS') / 1024 };
}
