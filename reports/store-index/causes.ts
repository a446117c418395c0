/** The failures of a store by cause, for its index. */
import type { Violation, ViolationGroup } from '../../rules/violation.ts';
import { causeKeyOf } from '../failures/cause-key.ts';
import { groupFailures } from '../failures/group.ts';
import { earliestFirst } from '../failures/night.ts';
import { describeNovelty, KnownFailures } from '../failures/novelty.ts';
import { harmsOf, worstFailureFirst } from '../failures/rank.ts';
import type { FailureGroup, HarmSummary, KnownSince } from '../model/failure-group.ts';
import type { IndexedRun, IndexedSoak } from '../model/store-index.ts';
import { latestOf } from './latest.ts';

/** A saved run, or the seeds of a failure of which the store has only a soak's summary. */
export interface FailedRuns
  extends Pick<IndexedRun, 'verdict' | 'startedAt' | 'commit' | 'defects' | 'violations'> {
  readonly runs: number;
  readonly saved?: IndexedRun;
}

/** Runs that appear to have failed for the same reason. */
export interface Cause {
  /** The violation of `smallest`, or else of `latest`. */
  readonly sentence: string;
  readonly harms: readonly HarmSummary[];
  readonly latest: FailedRuns;
  /** The shortest saved run, which is the easiest to investigate. */
  readonly smallest: IndexedRun | undefined;
  /** Saved runs. */
  readonly count: number;
  readonly first: FailedRuns;
  /** `new`, or since when it is known; empty unless a soak of the last night had it. */
  readonly novelty: string;
  /** Absent only if it is new. */
  readonly knownSince?: Pick<KnownSince, 'startedAt'>;
  /** Number of failures per day, oldest first. */
  readonly daily: readonly number[];
}

/** Length of the history, in days. */
const DAYS = 14;
const DAY_MS = 86_400_000;

/** Groups and ranks failed runs as a soak does. Both lists are newest first. */
export function causesOf(runs: readonly IndexedRun[], soaks: readonly IndexedSoak[] = []): Cause[] {
  const all = [...runs.flatMap(savedFailure), ...soaks.flatMap(unsavedFailures)];
  all.sort((a, b) => earliestFirst(b, a));
  const { failures: lastNight = [], earlierSoaks = 0 } = latestOf({ runs, soaks }) ?? {};
  const fresh = new KnownFailures<{ readonly startedAt: string }>();
  for (const { violations, knownSince } of lastNight)
    if (knownSince === undefined) fresh.add(violations.slice(0, 1), { startedAt: '' });
  const runOf = new Map(all.flatMap((run) => (run.violations ?? []).map((one) => [one, run])));
  // A soak in which every seed passed saves no run, but its day still belongs to the history.
  const lastDay = Math.max(...[...runs.slice(0, 1), ...soaks.slice(0, 1)].map(dayOf));
  // A seeded defect explains no failure of a run that lacks it.
  const causes = [true, false].flatMap((isSeeded) => {
    const alike = all.filter((one) => hasSeededFailure(one) === isSeeded);
    const ofNight = lastNight.filter((one) => (one.seededDefects !== undefined) === isSeeded);
    const violations = alike.map((run) => run.violations ?? []);
    return groupFailures(violations, ([cause]) => !fresh.mayIncludeCause(cause)).map((failure) =>
      causeOf(failure, { runOf, ofNight, earlierSoaks, lastDay }),
    );
  });
  return causes.sort(worstFailureFirst);
}

function hasSeededFailure({ verdict, defects }: FailedRuns): boolean {
  return verdict === 'invalid' && Boolean(defects);
}

function savedFailure(saved: IndexedRun): FailedRuns[] {
  return saved.verdict === 'valid' ? [] : [{ ...saved, saved, runs: 1 }];
}

function unsavedFailures({ failures, startedAt, commit = '' }: IndexedSoak): FailedRuns[] {
  return failures
    .filter(({ runDir }) => runDir === '')
    .map(({ verdict, violations, count, seededDefects }) => ({
      verdict,
      violations,
      startedAt,
      commit,
      runs: count,
      ...(seededDefects && { defects: seededDefects.join(', ') }),
    }));
}

/** What the index knows beside the violations of one failure. */
interface History {
  readonly runOf: ReadonlyMap<Violation, FailedRuns>;
  /** The failures of the last night, and the number of soaks with which they were compared. */
  readonly ofNight: readonly FailureGroup[];
  readonly earlierSoaks: number;
  readonly lastDay: number;
}

function causeOf(
  failure: ViolationGroup,
  { runOf, ofNight, earlierSoaks, lastDay }: History,
): Cause {
  const alike = [...new Set(failure.flatMap((one) => runOf.get(one) ?? []))].sort((a, b) =>
    earliestFirst(b, a),
  );
  const runsOn = (day: number): number =>
    alike.reduce((sum, one) => sum + (dayOf(one) === day ? one.runs : 0), 0);
  const [latest, first] = [alike[0], alike.at(-1)] as [FailedRuns, FailedRuns];
  const saved = alike.flatMap((one) => one.saved ?? []);
  const [smallest] = saved.toSorted((a, b) => a.simulatedSeconds - b.simulatedSeconds);
  const shownRun = alike.find((run) => (smallest ? run.saved === smallest : run === latest));
  const shown = failure.find((one) => runOf.get(one) === shownRun) ?? failure[0];
  const keys = new Set(failure.map(causeKeyOf));
  const lastNight = ofNight.find(({ violations: [one] }) => one && keys.has(causeKeyOf(one)));
  const novelty = lastNight ? describeNovelty(lastNight.knownSince, earlierSoaks) : '';
  const knownSince = novelty ? lastNight?.knownSince : first;
  return {
    sentence: shown.cause,
    harms: harmsOf([failure]),
    latest,
    smallest,
    first,
    count: saved.length,
    novelty,
    ...(knownSince && { knownSince }),
    daily: Array.from({ length: DAYS }, (_, at) => runsOn(lastDay - (DAYS - 1) + at)),
  };
}

function dayOf({ startedAt }: Pick<FailedRuns, 'startedAt'>): number {
  return Math.floor(Date.parse(startedAt) / DAY_MS);
}
