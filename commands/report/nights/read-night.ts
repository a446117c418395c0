/** Collects all that a job's soaks and steps have left, for `report --night`. */

import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import * as z from 'zod';
import { ifPossible } from '../../../base/if-possible.ts';
import type { VerdictKind } from '../../../checker/checker.ts';
import { describeTrend } from '../../../reports/comparison/trend-words.ts';
import { isSameNight, type NightStamp } from '../../../reports/failures/night.ts';
import type { FailureGroup } from '../../../reports/model/failure-group.ts';
import { type LatestResults, latestOf } from '../../../reports/store-index/latest.ts';
import { nightStampOf } from '../../../runner/soak/folder/night-stamp.ts';
import { SOAK_FILES, SoakFolder } from '../../../runner/soak/folder/soak-folder.ts';
import { readTrends } from '../../../runner/soak/nights/trends.ts';
import { indexSoak } from '../../../runner/soak/results-folder/read-store.ts';
import { readSoak } from '../../../runner/soak/state/read-soak.ts';
import type { SoakReport } from '../../../runner/soak/summary/soak-report.ts';
import { versions } from '../../../runner/store/version.ts';
import { type NightNote, readNightNotes } from './night-notes.ts';

export interface NightSoak {
  readonly name: string;
  readonly report: SoakReport;
  /** The commit that it has tested, if it is known. */
  readonly commit: string | undefined;
  /** False if it was killed, for example at the time limit of its step. */
  readonly hasEnded: boolean;
}

export interface Night {
  /** Never valid if a soak or another step did not finish. */
  readonly verdict: VerdictKind;
  /** Absent if no soak has a result. */
  readonly results: LatestResults | undefined;
  /** In the order in which they ran. */
  readonly soaks: readonly NightSoak[];
  /** One sentence; absent without an earlier night. */
  readonly trend: string | undefined;
  /** The ids of the steps that failed; empty if as many soaks have failed, which say why. */
  readonly failedSteps: readonly string[];
  readonly notes: readonly NightNote[];
  readonly artifactUrl: string | undefined;
  /** The results folder. */
  readonly out: string;
}

/** GitHub's `steps` context. */
const STEPS = z.record(
  z.string(),
  z.object({ conclusion: z.string(), outputs: z.record(z.string(), z.unknown()).nullish() }),
);

export function readNight(out: string): Night {
  const all = SoakFolder.openAll(out).sort(
    (a, b) => Date.parse(a.record.startedAt) - Date.parse(b.record.startedAt),
  );
  const tonight = stampOfNight(all.at(-1));
  const folders = all.filter((folder) => isSameNight(nightStampOf(folder.record), tonight));
  const hasHistory = all.some(
    (folder) => !folders.includes(folder) && existsSync(folder.file(SOAK_FILES.summary)),
  );
  const read = folders
    .map((folder) => ({ folder, ...readSoak(folder) }))
    .filter(({ status, report }) => status === 'ended' || report.seeds.done > 0);
  const soaks = read.map(({ folder, status, report }) => ({
    name: basename(folder.path),
    report,
    commit: folder.record.versions.commit,
    hasEnded: status === 'ended',
  }));
  const indexed = read.map(({ folder, report }) => ({
    ...indexSoak(out, folder, report),
    failures: report.failures.map(withSavedReport),
    ...(!hasHistory && { earlierSoaks: 0 }),
  }));
  const results = latestOf({ runs: [], soaks: indexed.reverse() });
  const steps = readSteps();
  const failed = Object.entries(steps)
    .filter(([, { conclusion }]) => conclusion === 'failure' || conclusion === 'cancelled')
    .map(([id]) => id);
  const failedSoaks = soaks.filter(
    ({ report, hasEnded }) => report.verdict !== 'valid' || !hasEnded,
  );
  const failedSteps = failed.length > failedSoaks.length ? failed : [];
  const notes = readNightNotes();
  const isComplete =
    failed.length === 0 &&
    notes.every(({ kind }) => kind !== 'error') &&
    read.length === folders.length &&
    soaks.every(({ hasEnded }) => hasEnded);
  const { verdict = 'unknown' } = results ?? {};
  const names = soaks.map(({ name }) => name);
  const urls = Object.values(steps).map(({ outputs }) => outputs?.['artifact-url']);
  return {
    verdict: verdict === 'valid' && !isComplete ? 'unknown' : verdict,
    results,
    soaks,
    trend: hasHistory
      ? describeTrend(
          readTrends(out, () => ''),
          names,
        )
      : undefined,
    failedSteps,
    notes,
    out,
    artifactUrl: urls.find((url): url is string => typeof url === 'string' && url !== ''),
  };
}

/** A job in which no soak began must not report the night before it, or that of another commit. */
function stampOfNight(newest: SoakFolder | undefined): NightStamp {
  const now = { startedAt: new Date().toISOString(), ...versions() };
  if (now.ciRun !== undefined || newest === undefined) return now;
  const { commit = now.commit } = newest.record.versions;
  return commit === (now.commit ?? commit) ? nightStampOf(newest.record) : now;
}

function readSteps(): z.infer<typeof STEPS> {
  const { WAVETANK_STEPS: text = '{}' } = process.env;
  return ifPossible(() => STEPS.parse(JSON.parse(text))) ?? {};
}

/** `--max-size` may have deleted the run since its soak ended. */
function withSavedReport(failure: FailureGroup): FailureGroup {
  if (failure.report === undefined || existsSync(failure.report)) return failure;
  const { report: _, smallest: __, ...rest } = failure;
  return rest;
}
