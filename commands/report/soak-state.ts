import { join } from 'node:path';
import { harmsOf } from '../../reports/failures/rank.ts';
import { lockState } from '../../runner/soak/folder/folder-lock.ts';
import {
  elapsedSeconds,
  peekResultsLog,
  type SeedResult,
  sortBySeed,
} from '../../runner/soak/folder/results-log.ts';
import { SOAK_FILES, type SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import { SEED_RANGE, seedsOf } from '../../runner/soak/folder/soak-seeds.ts';
import { INDEX } from '../../runner/soak/results-folder/write-index.ts';
import { violationsOfSeeds } from '../../runner/soak/summary/soak-failures.ts';
import { historyBefore, readSummary } from '../../runner/soak/summary/soak-history.ts';
import {
  composeSoakReport,
  inFolder,
  type SoakReport,
} from '../../runner/soak/summary/soak-report.ts';

/** `killed`: its process is gone, and has not summarised all of its results. */
export type SoakState = 'running' | 'killed' | 'ended';

/** The state of a soak, and its results so far. Changes nothing in its folder. */
export function readSoak(folder: SoakFolder): {
  state: SoakState;
  report: SoakReport;
  results: readonly SeedResult[];
} {
  const lock = lockState(folder.file(SOAK_FILES.lock));
  const out = folder.store();
  const index = out === undefined ? '' : join(out, INDEX);
  const summary = readSummary(folder);
  const results = sortBySeed(peekResultsLog(folder.file(SOAK_FILES.results)));
  if (lock === 'free' && summary !== undefined) {
    // The summary of an earlier release does not say which seed had a harm, but its log does.
    const named = summary.failures.map(({ violations }) => violations.filter(({ seed }) => seed));
    const harms =
      results.length > 0 ? harmsOf([...named, violationsOfSeeds(results)]) : summary.harms;
    return { state: 'ended', results, report: { ...inFolder(summary, folder.path), index, harms } };
  }
  const state = lock === 'held' ? 'running' : 'killed';
  const ending = state === 'running' ? 'time' : 'stopped';
  const { seeds: range, shard } = folder.record;
  const history = out ? historyBefore(out, folder) : undefined;
  const report = composeSoakReport({
    history,
    folder,
    end: { ending, results, wallSeconds: elapsedSeconds(results) },
    seeds: seedsOf(shard, SEED_RANGE.parse(range) ?? []),
    range,
    index,
  });
  return { state, results, report };
}
