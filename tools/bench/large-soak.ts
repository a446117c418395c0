/**
 * The cost of merging, reporting and resuming a soak, for 100,000 and for 1,000,000 seeds. Its log
 * repeats the results of a few real seeds, and one in a hundred is a failure. The larger soak needs
 * 7 GB in the temporary folder.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { ResultsLog } from '../../runner/soak/folder/results-log.ts';
import type { SeedResult } from '../../runner/soak/folder/seed-result.ts';
import { SOAK_FILES, SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import type { Figures } from './figures.ts';

const SIZES = [100_000, 1_000_000] as const;
const FAILS_EVERY = 100;
const SHARDS = 2;
const QUICK = ['--run-time=3s', '--jobs=1', '--no-shrink', '--no-config'];

/** Makes the measured process write its own cost when it exits. */
const MEASURE = `data:text/javascript,${encodeURIComponent(`
  import { writeFileSync } from 'node:fs';
  process.on('exit', () => writeFileSync('usage.json', JSON.stringify(process.resourceUsage())));
`)}`;

interface Cost {
  readonly cpuSeconds: number;
  readonly mebibytes: number;
}

export async function largeSoak(program: string): Promise<Figures> {
  const cwd = mkdtempSync(join(tmpdir(), 'wavetank-bench-'));
  const wavetank = async (exitCode: number, ...args: string[]): Promise<Cost> => {
    const command = ['--import', MEASURE, program, ...args];
    const exit = await execa(process.execPath, command, { cwd, reject: false });
    if (exit.exitCode !== exitCode) throw new Error(`${args.join(' ')}: ${exit.stderr}`);
    const usage: NodeJS.ResourceUsage = JSON.parse(readFileSync(join(cwd, 'usage.json'), 'utf8'));
    const cpuSeconds = (usage.userCPUTime + usage.systemCPUTime) / 1e6;
    return { cpuSeconds, mebibytes: usage.maxRSS / 1024 };
  };
  const measure = async (seeds: number): Promise<Record<string, Cost>> => {
    const shards = writeShards(cwd, seeds);
    const merge = await wavetank(EXIT.invalid, 'soak', 'merge', ...shards, '--folder=merged');
    for (const shard of shards) rmSync(shard, { recursive: true });
    const report = await wavetank(EXIT.valid, 'report', 'merged', '--no-open');
    const resume = await wavetank(EXIT.invalid, 'soak', '--resume=merged', '--no-shrink');
    rmSync(join(cwd, 'merged'), { recursive: true });
    return { merge, report, resume };
  };
  try {
    await wavetank(EXIT.valid, 'soak', '--seeds=1..6', '--folder=valid', ...QUICK);
    const defect = ['bank', '--bug=txn.pointGetSkipsLock', '--seeds=1'];
    await wavetank(EXIT.invalid, 'soak', ...defect, '--folder=invalid', ...QUICK);
    return figuresOf(await measure(SIZES[0]), await measure(SIZES[1]));
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

/** The last seed has no result, so that the resumed soak has one to run. */
function writeShards(cwd: string, seeds: number): string[] {
  const resultsOf = (name: string): SeedResult[] => [
    ...new ResultsLog(join(cwd, name, SOAK_FILES.results)),
  ];
  const [valid, [failure]] = [resultsOf('valid'), resultsOf('invalid')];
  const { plan } = SoakFolder.open(join(cwd, 'valid')).record;
  return Array.from({ length: SHARDS }, (_, at) => {
    const shard = { part: at + 1, of: SHARDS };
    const folder = SoakFolder.create(cwd, join(cwd, `shard-${at}`), plan, `1..${seeds}`, { shard });
    const log = new ResultsLog(folder.file(SOAK_FILES.results));
    for (let seed = shard.part; seed < seeds; seed += SHARDS) {
      const result = (
        seed % FAILS_EVERY === 0 ? failure : valid[seed % valid.length]
      ) as SeedResult;
      log.append({ ...result, seed: String(seed), runDir: '' });
    }
    log.flush();
    return folder.path;
  });
}

function figuresOf(small: Record<string, Cost>, large: Record<string, Cost>): Figures {
  const entries = Object.entries(large).flatMap(([command, { cpuSeconds, mebibytes }]) => [
    [`${command}: peak memory, MiB`, mebibytes],
    [`${command}: CPU seconds`, cpuSeconds],
    [
      `${command}: CPU against a tenth of the seeds`,
      cpuSeconds / (small[command] as Cost).cpuSeconds,
    ],
  ]);
  return Object.fromEntries(entries);
}
