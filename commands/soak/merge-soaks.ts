import { cpSync, existsSync, readFileSync } from 'node:fs';
import { UsageError } from '../../base/usage-error.ts';
import type { SoakEnd, SoakEnding } from '../../runner/soak/execution/soak.ts';
import { differenceOf, sourceRenames } from '../../runner/soak/folder/plan-files.ts';
import { relocateRun, renamePaths } from '../../runner/soak/folder/relocate-run.ts';
import {
  appendResults,
  elapsedSeconds,
  readResultsLog,
  sortBySeed,
  worstPerSeed,
} from '../../runner/soak/folder/results-log.ts';
import { SOAK_FILES, SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import { formatShard } from '../../runner/soak/folder/soak-seeds.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { StoreError } from '../../runner/store/store-error.ts';

/** The combined result of several shards. */
export interface MergedSoak {
  readonly folder: SoakFolder;
  readonly end: SoakEnd;
}

/**
 * Merges shards into one soak: a results log with one result per seed, and the saved runs. The
 * shards are not modified. Throws a `UsageError` if they belong to different soaks.
 *
 * @param path folder of the merged soak; undefined: a new folder in the store `out`
 */
export function mergeSoaks(
  folders: readonly string[],
  out: string,
  path: string | undefined,
): MergedSoak {
  const sources = folders.map((folder) => SoakFolder.open(folder));
  const [first] = sources;
  if (first === undefined) throw new UsageError('soak merge: give the folders of the shards');
  for (const source of sources) assertSamePlan(first, source);
  if (path !== undefined && existsSync(path)) {
    throw new UsageError(`--folder: ${path} already exists: name a new folder`);
  }
  const ranges = new Set(sources.map(({ record }) => record.seeds));
  const merged = SoakFolder.create(out, path, first.record.plan, [...ranges].join(','));
  const found = sources.flatMap((source) => {
    const renames = sourceRenames(source.originalPlan, merged.plan);
    return readResultsLog(source.file(SOAK_FILES.results)).map((one) => renamePaths(one, renames));
  });
  const results = sortBySeed(worstPerSeed(found));
  appendResults(merged.file(SOAK_FILES.results), results);
  for (const source of sources) copyRuns(source, merged);
  const missing = missingShards(sources);
  const endings = missing.length > 0 ? ['stopped' as const] : sources.map(endingOf);
  const ending = ENDINGS.findLast((each) => endings.includes(each)) ?? 'stopped';
  const error = 'see summary.txt of the shard';
  const end = { ending, results, wallSeconds: elapsedSeconds(results), error, missing };
  return { folder: merged, end };
}

/** From best to worst. */
const ENDINGS: readonly SoakEnding[] = ['complete', 'time', 'failure', 'stopped', 'failed'];

/** A shard without a summary was killed. */
function endingOf(source: SoakFolder): SoakEnding {
  const path = source.file(SOAK_FILES.summary);
  if (!existsSync(path)) return 'stopped';
  return (JSON.parse(readFileSync(path, 'utf8')) as SoakReport).ending;
}

function assertSamePlan(first: SoakFolder, source: SoakFolder): void {
  const difference = differenceOf(source.record.plan, first.record.plan);
  if (difference === undefined) return;
  throw new UsageError(
    `soak merge: ${first.path} and ${source.path} are shards of different soaks: ` +
      `in ${source.path} the ${difference}`,
  );
}

function copyRuns(source: SoakFolder, merged: SoakFolder): void {
  const [from, to] = [source.file(SOAK_FILES.runs), merged.file(SOAK_FILES.runs)];
  if (existsSync(from)) StoreError.guard(to, () => cpSync(from, to, { recursive: true }));
  const renames = sourceRenames(source.originalPlan, merged.plan);
  for (const run of source.savedRunFolders())
    relocateRun(merged.file(source.relative(run)), renames);
}

/** Shards that the shard count implies, but that were not given. */
function missingShards(sources: readonly SoakFolder[]): string[] {
  const shards = sources.flatMap(({ record: { shard } }) => (shard === undefined ? [] : [shard]));
  const there = new Set(shards.map(formatShard));
  const [first] = shards;
  return Array.from({ length: first?.of ?? 0 }, (_, i) => `${i + 1}/${first?.of}`).filter(
    (shard) => !there.has(shard),
  );
}
