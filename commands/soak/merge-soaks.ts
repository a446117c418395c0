import { cpSync, existsSync, readFileSync } from 'node:fs';
import { UsageError } from '../../runner/settings/usage-error.ts';
import { StoreError } from '../../runner/store/store-error.ts';
import { differenceOf, sourceRenames } from './plan-files.ts';
import { relocateRun, renamePaths } from './relocate-run.ts';
import {
  elapsedSeconds,
  readResultsLog,
  sortBySeed,
  worstPerSeed,
  writeResultsLog,
} from './results-log.ts';
import type { SoakEnd, SoakEnding } from './soak.ts';
import { SOAK_FILES, SoakFolder } from './soak-folder.ts';
import type { SoakReport } from './soak-report.ts';
import { formatShard } from './soak-seeds.ts';

/** Result of several soaks, as if they had been one. */
export interface MergedSoak {
  readonly folder: SoakFolder;
  readonly end: SoakEnd;
}

/**
 * Makes one soak out of the parts that several machines have run: one ledger in which each seed has
 * one result, and the runs that were kept. The parts stay as they are. Throws a `UsageError` if
 * they are parts of different soaks.
 *
 * @param path where the whole goes; undefined: into the store `out`
 */
export function mergeSoaks(
  folders: readonly string[],
  out: string,
  path: string | undefined,
): MergedSoak {
  const parts = folders.map((folder) => SoakFolder.open(folder));
  const [first] = parts;
  if (first === undefined) throw new UsageError('soak merge: name the folders of the parts');
  for (const part of parts) assertSamePlan(first, part);
  if (path !== undefined && existsSync(path)) {
    throw new UsageError(`--folder: ${path} already exists: name a new folder`);
  }
  const ranges = new Set(parts.map(({ record }) => record.seeds));
  const whole = SoakFolder.create(out, path, first.record.plan, [...ranges].join(','));
  const found = parts.flatMap((part) => {
    const sources = sourceRenames(part.plan, whole.plan);
    return readResultsLog(part.file(SOAK_FILES.results)).map((one) => renamePaths(one, sources));
  });
  const results = sortBySeed(worstPerSeed(found));
  writeResultsLog(whole.file(SOAK_FILES.results), results);
  for (const part of parts) copyRuns(part, whole);
  const missing = missingShards(parts);
  const endings = missing.length > 0 ? ['stopped' as const] : parts.map(endingOf);
  const ending = ENDINGS.findLast((each) => endings.includes(each)) ?? 'stopped';
  const trouble = 'see summary.txt of the shard';
  const end = { ending, results, wallSeconds: elapsedSeconds(results), trouble, missing };
  return { folder: whole, end };
}

/** From best to worst. */
const ENDINGS: readonly SoakEnding[] = ['complete', 'time', 'failure', 'stopped', 'failed'];

/** A part without a summary was cut off. */
function endingOf(part: SoakFolder): SoakEnding {
  const path = part.file(SOAK_FILES.summary);
  if (!existsSync(path)) return 'stopped';
  return (JSON.parse(readFileSync(path, 'utf8')) as SoakReport).ending;
}

function assertSamePlan(first: SoakFolder, part: SoakFolder): void {
  const difference = differenceOf(part.record.plan, first.record.plan);
  if (difference === undefined) return;
  throw new UsageError(
    `soak merge: ${first.path} and ${part.path} are parts of different soaks: ` +
      `in ${part.path} the ${difference}`,
  );
}

function copyRuns(part: SoakFolder, whole: SoakFolder): void {
  const [from, to] = [part.file(SOAK_FILES.runs), whole.file(SOAK_FILES.runs)];
  if (existsSync(from)) StoreError.guard(to, () => cpSync(from, to, { recursive: true }));
  const sources = sourceRenames(part.plan, whole.plan);
  for (const run of part.savedRunFolders()) relocateRun(whole.file(part.relative(run)), sources);
}

/** Parts that are absent, though the others say that they exist. */
function missingShards(parts: readonly SoakFolder[]): string[] {
  const shards = parts.flatMap(({ record: { shard } }) => (shard === undefined ? [] : [shard]));
  const there = new Set(shards.map(formatShard));
  const [first] = shards;
  return Array.from({ length: first?.of ?? 0 }, (_, i) => `${i + 1}/${first?.of}`).filter(
    (part) => !there.has(part),
  );
}
