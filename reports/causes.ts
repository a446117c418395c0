import { groupBy } from '../base/group-by.ts';
import { isOfTimestamps } from '../rules/catalogue/timestamps.ts';
import { latestOf } from './latest.ts';
import type { IndexedRun, IndexedSoak } from './model/store-index.ts';
import { NEW } from './novelty.ts';

/** A saved run, or the seeds of a failure of which the store has only a soak's summary. */
export interface Occurrence
  extends Signatures,
    Pick<IndexedRun, 'verdict' | 'cause' | 'startedAt' | 'commit' | 'defects'> {
  readonly runs: number;
}

/** Runs that appear to have failed for the same reason. */
export interface Cause {
  readonly latest: Occurrence;
  /** The shortest saved run, which is the easiest to investigate. */
  readonly smallest: IndexedRun | undefined;
  /** Saved runs. */
  readonly count: number;
  readonly first: Occurrence;
  /** `new`, or since when it is known; empty unless a soak of the last night had it. */
  readonly novelty: string;
  /** Number of failures per day, oldest first. */
  readonly daily: readonly number[];
}

/** Length of the history, in days. */
const DAYS = 14;
const DAY_MS = 86_400_000;

/**
 * Groups failed runs by cause: new ones first, then invalid ones, then by frequency. Both lists are
 * newest first.
 */
export function causesOf(runs: readonly IndexedRun[], soaks: readonly IndexedSoak[] = []): Cause[] {
  const saved = runs.filter(({ signature }) => signature !== '');
  const all = [...saved.map((run) => ({ ...run, runs: 1 })), ...soaks.flatMap(unsavedFailures)];
  all.sort((a, b) => Number(a.startedAt < b.startedAt) - Number(a.startedAt > b.startedAt));
  const defects = defectsOf(all);
  const leading = leadingSignatures(soaks);
  const keyOf = (failure: Pick<Occurrence, 'verdict' | 'signature' | 'defects'>): string => {
    const { verdict, signature } = failure;
    const isSeeded = verdict === 'invalid' && Boolean(failure.defects);
    const lead = leading.get(signature) ?? signature;
    return `${verdict} ${isSeeded} ${defects.get(lead) ?? lead}`;
  };
  const savedByKey = groupBy(saved, keyOf);
  const lastNight = groupBy(latestOf({ runs, soaks })?.failures ?? [], (failure) =>
    keyOf({ ...failure, defects: failure.seededDefects?.join() ?? '' }),
  );
  // A soak in which every seed passed saves no run, but its day still belongs to the history.
  const lastDay = Math.max(...[...runs.slice(0, 1), ...soaks.slice(0, 1)].map(dayOf));
  const causes = [...groupBy(all, keyOf)].map(([key, alike]) => ({
    ...causeOf(alike, savedByKey.get(key) ?? [], lastDay),
    novelty: lastNight.get(key)?.[0]?.novelty ?? '',
  }));
  const rank = ({ latest, novelty }: Cause): number =>
    (novelty === NEW ? 0 : 2) + (latest.verdict === 'invalid' ? 0 : 1);
  return causes.sort((a, b) => rank(a) - rank(b) || b.count - a.count);
}

/** The signature under which the newest soak that had another one has listed it. */
function leadingSignatures(soaks: readonly IndexedSoak[]): Map<string, string> {
  const leading = new Map<string, string>();
  for (const { signature, also = [] } of soaks.toReversed().flatMap(({ failures }) => failures))
    for (const each of [signature, ...also]) leading.set(each, signature);
  return leading;
}

function unsavedFailures({ failures, startedAt, commit = '' }: IndexedSoak): Occurrence[] {
  return failures
    .filter(({ link }) => link === '')
    .map(({ verdict, signature, what, count, seededDefects }) => ({
      verdict,
      signature,
      startedAt,
      commit,
      cause: what,
      runs: count,
      ...(seededDefects && { defects: seededDefects.join(', ') }),
    }));
}

function causeOf(
  alike: readonly Occurrence[],
  saved: readonly IndexedRun[],
  lastDay: number,
): Omit<Cause, 'novelty'> {
  const runsOn = (day: number): number =>
    alike.reduce((sum, one) => sum + (dayOf(one) === day ? one.runs : 0), 0);
  const daily = Array.from({ length: DAYS }, (_, at) => runsOn(lastDay - (DAYS - 1) + at));
  const [latest, first] = [alike[0], alike.at(-1)] as [Occurrence, Occurrence];
  const [smallest] = saved.toSorted((a, b) => a.simulatedSeconds - b.simulatedSeconds);
  return { latest, smallest, first, count: saved.length, daily };
}

function dayOf({ startedAt }: Pick<Occurrence, 'startedAt'>): number {
  return Math.floor(Date.parse(startedAt) / DAY_MS);
}

/** The signatures of a failed run. */
export interface Signatures {
  readonly signature: string;
  /** Signatures of the other rules that the same run, or its replay, has violated. */
  readonly also?: readonly string[];
}

/**
 * Maps each signature to the most frequent signature of the same defect, because several checks can
 * detect one defect. Two signatures are merged if at least half of the runs that either one decided
 * also have the other. The evidence is often on one side only: a run goes on after a failed audit,
 * but ends at an invariant.
 */
export function defectsOf(failedRuns: readonly Signatures[]): ReadonlyMap<string, string> {
  const runs = groupBy(failedRuns, ({ signature }) => signature);
  const accompanies = (other: string, signature: string): boolean => {
    const alike = runs.get(signature) ?? [];
    return 2 * alike.filter(({ also }) => also?.includes(other)).length >= alike.length;
  };
  const defects = new Map<string, string>();
  // Different evidence tells two defects apart, although they have their symptoms in common.
  const contradicts = (signature: string, defect: string): boolean =>
    isOfTimestamps(signature) &&
    [...defects].some(([other, its]) => its === defect && isOfTimestamps(other));
  for (const [signature] of [...runs].sort(([, a], [, b]) => b.length - a.length)) {
    const known = [...defects].find(([other, defect]) => {
      if (contradicts(signature, defect)) return false;
      return accompanies(other, signature) || accompanies(signature, other);
    });
    defects.set(signature, known?.[1] ?? signature);
  }
  return defects;
}
