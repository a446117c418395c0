/** Seeds of an application in one process, as `explore` runs them in a test. */
import { copyFileSync, cpSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { packageRoot } from '../../package-root.ts';

/** The wallet example with its fix. It is inside the package, where `wavetank` resolves. */
function fixedWallet(): string {
  const folder = join(packageRoot(), 'dist', 'wallet');
  cpSync(join(packageRoot(), 'examples', 'wallet'), folder, { recursive: true });
  copyFileSync(join(folder, 'pay-once.ts'), join(folder, 'pay.ts'));
  return join(folder, 'wallet.mjs');
}

/** A plain Node process, because a test runner has none of the command line's V8 flags. */
async function afterSeeds(counts: readonly number[], runTime: string) {
  const script = `
    import { explore } from 'wavetank/app';
    import { readFileSync } from 'node:fs';
    const request = { case: ${JSON.stringify(fixedWallet())}, jobs: 1, runTime: '${runTime}' };
    let done = 0;
    const samples = [];
    for (const count of ${JSON.stringify(counts)}) {
      await explore({ ...request, seed: done + 1, seeds: count - done });
      done = count;
      // Linux's ticks of this process and of its children that have ended.
      const ticks = readFileSync('/proc/self/stat', 'utf8').split(') ')[1].split(' ').slice(11, 15);
      gc();
      samples.push({ cpuSeconds: ticks.reduce((sum, each) => sum + each / 100, 0), ...process.memoryUsage() });
    }
    process.stdout.write(JSON.stringify(samples));`;
  const args = ['--expose-gc', '--input-type=module', '--eval', script];
  const { stdout } = await execa(process.execPath, args, { cwd: packageRoot(), stderr: 'inherit' });
  return JSON.parse(stdout) as readonly (NodeJS.MemoryUsage & { readonly cpuSeconds: number })[];
}

export async function applicationSeeds(): Promise<Record<string, number>> {
  const [half, all] = (await afterSeeds([50, 100], '20s')).map(({ cpuSeconds }) => cpuSeconds);
  return {
    'seeds per CPU minute, with startup': (60 * 100) / Number(all),
    'seeds per CPU minute, seeds 51 to 100': (60 * 50) / (Number(all) - Number(half)),
  };
}

/** Short seeds, because a leak grows with the number of runs and not with their length. */
export async function applicationMemory(): Promise<Record<string, number>> {
  const counts = [50, 250, 500];
  const samples = await afterSeeds(counts, '2s');
  return Object.fromEntries(
    samples.flatMap(({ heapUsed, rss }, i) => [
      [`MiB of heap after ${counts[i]} seeds`, heapUsed / 2 ** 20],
      [`MiB resident after ${counts[i]} seeds`, rss / 2 ** 20],
    ]),
  );
}
