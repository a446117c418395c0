/**
 * The state of a saved soak. Every command takes it from here, so that all agree.
 *
 * A soak has four kinds of evidence: `soak.json` plans its seeds, the log has their results, the
 * runs have their violations, and the summary says how it ended. The summary stands only if the log
 * agrees with it. Otherwise the soak is at best unknown, and has every failure that any file proves.
 */

import { existsSync, statSync } from 'node:fs';
import { count, counted } from '../../../base/counted.ts';
import { lockState } from '../folder/folder-lock.ts';
import { ResultsLog } from '../folder/results-log.ts';
import { SOAK_FILES, type SoakFolder } from '../folder/soak-folder.ts';
import { SEED_RANGE, seedsOf } from '../folder/soak-seeds.ts';
import { entriesOf, seedsOfEntry } from '../scenarios/planned.ts';
import type { SoakEnd, SoakEnding } from '../summary/soak-end.ts';
import type { SoakReport } from '../summary/soak-report.ts';
import type { SoakSummary } from '../summary/soak-summary.ts';
import { includeUnloggedFailures } from './unlogged-failures.ts';

/** `killed`: its process is gone, and has left no summary of its last session. */
export type SoakStatus = 'running' | 'killed' | 'damaged' | 'ended';

export interface SoakState extends Pick<SoakEnd, 'ending' | 'error'> {
  readonly status: SoakStatus;
  /** The stored summary; only if the soak has ended. */
  readonly report?: SoakReport;
  /** The runs whose violations are in no other file. */
  readonly unloggedRuns: readonly string[];
  /** The results, including the failures that the log lacks. The first call may read the log. */
  log(): ResultsLog;
}

/**
 * Changes nothing in the folder.
 *
 * @param needsLog whether the caller uses the results of the seeds, and not only the summary
 */
export function readSoakState(folder: SoakFolder, { needsLog = false } = {}): SoakState {
  const lock = lockState(folder.file(SOAK_FILES.lock));
  const report = folder.readSummary();
  const readLog = (): ResultsLog => new ResultsLog(folder.file(SOAK_FILES.results));
  const mayStand = lock === 'free' && !needsLog && !folder.isRecordLost;
  if (mayStand && report && isEvidentlyCurrent(folder, report))
    return { status: 'ended', ending: report.ending, report, unloggedRuns: [], log: readLog };

  const log = readLog();
  const mismatch = report && mismatchOf(report, log);
  const unloggedRuns = includeUnloggedFailures(folder, log, report);
  const found = { unloggedRuns, log: () => log };
  if (lock === 'held') return { ...found, status: 'running', ending: 'time' };
  if (folder.isRecordLost)
    return {
      ...found,
      status: 'damaged',
      ending: 'damaged',
      error: `${SOAK_FILES.record} cannot be read`,
    };
  const hasSummary = existsSync(folder.file(SOAK_FILES.summary));
  if (lock === 'abandoned' || !hasSummary) return { ...found, status: 'killed', ending: 'stopped' };
  if (report && mismatch === undefined && unloggedRuns.length === 0)
    return { ...found, status: 'ended', ending: report.ending, report };
  const error = report
    ? (mismatch ?? `${SOAK_FILES.results} lacks a failure`)
    : `${SOAK_FILES.summary} cannot be read`;
  return { ...found, status: 'damaged', ending: 'damaged', error };
}

/** Spares the index from reading the log of every soak. */
function isEvidentlyCurrent(folder: SoakFolder, { logBytes }: SoakReport): boolean {
  const size = statSync(folder.file(SOAK_FILES.results), { throwIfNoEntry: false })?.size;
  return folder.isHistory() || (size ?? 0) === logBytes;
}

function mismatchOf({ seeds, verdict }: SoakReport, log: ResultsLog): string | undefined {
  const { results, summary } = SOAK_FILES;
  if (log.size !== seeds.done)
    return `${results} has ${counted(log.size, 'seed')}, but ${summary} has ${count(seeds.done)}`;
  return log.hasFailure && verdict !== 'invalid' ? `${summary} lacks a failure` : undefined;
}

/** The seeds that `soak.json` plans for this folder. A scenario that runs for a time plans none. */
export function plannedSeeds({ record }: SoakFolder): readonly string[] {
  const { plan, shard, seeds } = record;
  if (plan.scenarios === undefined) return seedsOf(shard, SEED_RANGE.parse(seeds) ?? []);
  return entriesOf(plan).flatMap((one) =>
    one.scenario.isTimed ? [] : [...seedsOfEntry(one, shard)],
  );
}

/** Compares the results with the plan: a soak is not complete while a planned seed is left. */
export function endOf(
  log: ResultsLog,
  planned: readonly string[],
  stated: Pick<SoakEnd, 'ending' | 'error' | 'missing'>,
  summary: SoakSummary,
): SoakEnd {
  const seedsWithoutResult = planned.reduce((sum, seed) => sum + Number(!log.has(seed)), 0);
  const isOpen = stated.ending === 'complete' && seedsWithoutResult > 0;
  const ending: SoakEnding = isOpen ? 'stopped' : stated.ending;
  const { elapsedSeconds: wallSeconds, bytes: logBytes } = log;
  return { ...stated, ending, summary, seedsWithoutResult, wallSeconds, logBytes };
}
