import { join } from 'node:path';
import { lockState } from '../../runner/soak/folder-lock.ts';
import {
  elapsedSeconds,
  peekResultsLog,
  type SeedResult,
  sortBySeed,
} from '../../runner/soak/results-log.ts';
import { SOAK_FILES, type SoakFolder } from '../../runner/soak/soak-folder.ts';
import { historyBefore, readSummary, withHistory } from '../../runner/soak/soak-history.ts';
import { composeSoakReport, inFolder, type SoakReport } from '../../runner/soak/soak-report.ts';
import { SEED_RANGE, seedsOf } from '../../runner/soak/soak-seeds.ts';
import { INDEX } from '../../runner/soak/write-index.ts';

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
    return { state: 'ended', results, report: { ...inFolder(summary, folder.path), index } };
  }
  const state = lock === 'held' ? 'running' : 'killed';
  const ending = state === 'running' ? 'time' : 'stopped';
  const { seeds: range, shard } = folder.record;
  const history = out ? historyBefore(out, folder) : undefined;
  const report = composeSoakReport({
    known: history?.firstSeen,
    folder,
    end: { ending, results, wallSeconds: elapsedSeconds(results) },
    seeds: seedsOf(shard, SEED_RANGE.parse(range) ?? []),
    range,
    index,
  });
  return { state, results, report: history ? withHistory(report, history) : report };
}
