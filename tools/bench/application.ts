/** Seeds of an application in one process, as `explore` runs them in a test. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { packageRoot } from '../../reports/template.ts';

const WALLET = pathToFileURL(join(packageRoot(), 'examples', 'wallet', 'wallet.mjs')).href;

/** A plain Node process, because a test runner has none of the command line's V8 flags. */
async function afterSeeds(counts: readonly number[], runTime: string) {
  const script = `
    import { explore } from 'wavetank/app';
    import { walletWith } from ${JSON.stringify(WALLET)};
    const request = { case: walletWith('./pay-once.ts'), runTime: '${runTime}' };
    let done = 0;
    const samples = [];
    for (const count of ${JSON.stringify(counts)}) {
      await explore({ ...request, seed: done + 1, seeds: count - done });
      done = count;
      const { user, system } = process.cpuUsage();
      gc();
      samples.push({ cpuSeconds: (user + system) / 1e6, ...process.memoryUsage() });
    }
    process.stdout.write(JSON.stringify(samples));`;
  const args = ['--expose-gc', '--input-type=module', '--eval', script];
  const { stdout } = await execa(process.execPath, args, { cwd: packageRoot(), stderr: 'inherit' });
  return JSON.parse(stdout) as readonly (NodeJS.MemoryUsage & { readonly cpuSeconds: number })[];
}

export async function applicationSeeds(): Promise<Record<string, number>> {
  const [half, all] = (await afterSeeds([150, 300], '20s')).map(({ cpuSeconds }) => cpuSeconds);
  return {
    'seeds per CPU minute, with startup': (60 * 300) / Number(all),
    'seeds per CPU minute, seeds 151 to 300': (60 * 150) / (Number(all) - Number(half)),
  };
}

/** Short seeds, because a leak grows with the number of runs and not with their length. */
export async function applicationMemory(): Promise<Record<string, number>> {
  const counts = [200, 1000, 2000];
  const samples = await afterSeeds(counts, '2s');
  return Object.fromEntries(
    samples.flatMap(({ heapUsed, rss }, i) => [
      [`MiB of heap after ${counts[i]} seeds`, heapUsed / 2 ** 20],
      [`MiB resident after ${counts[i]} seeds`, rss / 2 ** 20],
    ]),
  );
}
