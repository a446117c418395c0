import { existsSync } from 'node:fs';
import { UsageError } from '../../base/usage-error.ts';
import type { LoggedEnd } from '../../runner/soak/execution/soak.ts';
import { firstChanged } from '../../runner/soak/folder/digests.ts';
import { differenceOf, sourceRenames } from '../../runner/soak/folder/plan-files.ts';
import { relocateRun, renamePaths } from '../../runner/soak/folder/relocate-run.ts';
import { ResultsLog } from '../../runner/soak/folder/results-log.ts';
import { SOAK_FILES, SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import type { SoakRecord } from '../../runner/soak/folder/soak-record.ts';
import { formatShard } from '../../runner/soak/folder/soak-seeds.ts';
import { endOf, plannedSeeds, readSoakState } from '../../runner/soak/state/soak-state.ts';
import { ENDINGS, type SoakEnd } from '../../runner/soak/summary/soak-end.ts';
import { SoakSummary } from '../../runner/soak/summary/soak-summary.ts';
import { copyFolder } from '../../runner/store/claim/own-files.ts';
import { versions } from '../../runner/store/version.ts';

/** The combined result of several shards. */
export interface MergedSoak {
  readonly folder: SoakFolder;
  readonly end: LoggedEnd;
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
  const tested = testedBy(first);
  if (path !== undefined && existsSync(path)) {
    throw new UsageError(`--folder: ${path} already exists: name a new folder`);
  }
  const ranges = new Set(sources.map(({ record }) => record.seeds));
  const { plan, digests } = first.record;
  const merged = SoakFolder.create(out, path, plan, [...ranges].join(','), { digests, tested });
  const log = new ResultsLog(merged.file(SOAK_FILES.results));
  const ends = sources.map((source) => addShard(source, merged, log));
  log.flush();
  const missing = missingShards(sources);
  if (missing.length > 0) ends.push({ ending: 'stopped' });
  const worst = ends.reduce((a, b) =>
    ENDINGS.indexOf(b.ending) > ENDINGS.indexOf(a.ending) ? b : a,
  );
  const end = endOf(log, plannedSeeds(merged), { ...worst, missing }, new SoakSummary(log, plan));
  return { folder: merged, end: { ...end, log } };
}

/** Copies the results and the runs of a shard, and returns how it ended. */
function addShard(
  source: SoakFolder,
  merged: SoakFolder,
  log: ResultsLog,
): Pick<SoakEnd, 'ending' | 'error'> {
  const state = readSoakState(source, { needsLog: true });
  const renames = sourceRenames(source.originalPlan, merged.plan);
  for (const result of state.log()) log.append(renamePaths(result, renames));
  copyRuns(source, merged);
  if (state.status === 'running') return { ending: 'stopped' };
  const { ending, error = `see ${SOAK_FILES.text}` } = state;
  const hasError = ending === 'damaged' || ending === 'failed';
  return { ending, ...(hasError && { error: `in ${source.path}, ${error}` }) };
}

function assertSamePlan(first: SoakFolder, source: SoakFolder): void {
  const changed = firstChanged(source.record.digests, first.record.digests);
  const difference =
    differenceOfVersions(source.record, first.record) ??
    differenceOf(source.record.plan, first.record.plan) ??
    (changed && `file ${changed} differs`);
  if (difference === undefined) return;
  throw new UsageError(
    `soak merge: ${first.path} and ${source.path} are shards of different soaks: ` +
      `in ${source.path} the ${difference}`,
  );
}

/** The simulated cluster is part of Wavetank, so its release is that of the tested build too. */
function differenceOfVersions(
  { versions: own }: SoakRecord,
  { versions: other }: SoakRecord,
): string | undefined {
  const [commit, otherCommit] = [own, other].map((one) => one.commit ?? 'unknown');
  if (commit !== otherCommit) return `commit is ${commit}, not ${otherCommit}`;
  if (own.wavetank === other.wavetank) return undefined;
  return `release of Wavetank is ${own.wavetank}, not ${other.wavetank}`;
}

/** A merge tests nothing, so it has the commit of its shards. Throws if CI names another one. */
function testedBy({ path, record }: SoakFolder): SoakRecord['versions'] {
  const { commit: now, ...ofMerge } = versions();
  const { commit } = record.versions;
  if (commit !== undefined && now !== undefined && commit !== now) {
    throw new UsageError(
      `soak merge: ${path} tests commit ${commit}, not ${now}: run the shards on this commit`,
    );
  }
  return { ...ofMerge, ...(commit !== undefined && { commit }) };
}

function copyRuns(source: SoakFolder, merged: SoakFolder): void {
  for (const seed of source.savedSeeds()) copyFolder(source.runsOf(seed), merged.runsOf(seed));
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
