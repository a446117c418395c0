import { count } from '../base/counted.ts';
import type { VerdictKind } from '../checker/checker.ts';
import { describeLead } from './failures/describe.ts';
import { groupFailures } from './failures/group.ts';
import { countNovelties, NEW } from './failures/novelty.ts';
import { harmsOf, worstFailureFirst, worstFirst } from './failures/rank.ts';
import type { HarmSummary } from './model/failure-group.ts';
import type { IndexedFailure, IndexedRun, IndexedSoak, StoreIndex } from './model/store-index.ts';

/** Results that began within this time before the newest one belong to the same night. */
const NIGHT_MS = 12 * 3_600_000;

const WORST_FIRST: readonly VerdictKind[] = ['invalid', 'unknown', 'valid'];

type Result = IndexedRun | IndexedSoak;

/** The results of a store's last night. */
export interface LatestResults {
  /** The worst of their verdicts, so that a valid soak does not hide a failed run beside it. */
  readonly verdict: VerdictKind;
  readonly headline: string;
  /** Start of the first of them, in ISO 8601. */
  readonly since: string;
  /** The distinct failures of its soaks, the worst first. */
  readonly failures: readonly IndexedFailure[];
  /** The harms of all its results, the worst first. */
  readonly harms: readonly HarmSummary[];
  /** `lost data in seed 7; causes: 2 new, 1 known`; empty if there is neither. */
  readonly lead: string;
  /** By verdict, then by their worst failure, then soaks before runs. */
  readonly results: readonly Result[];
}

/**
 * Selects the soaks and standalone runs of the last night; undefined if the store is empty. A later
 * soak of the same case and run time supersedes an earlier one.
 */
export function latestOf({ runs, soaks }: StoreIndex): LatestResults | undefined {
  const isAlike = (a: IndexedSoak, b: IndexedSoak): boolean =>
    a.case === b.case && a.runTimeUs === b.runTimeUs;
  const newestOfCase = soaks.filter((soak) => soaks.find((one) => isAlike(one, soak)) === soak);
  const all = [...newestOfCase, ...runs.filter(({ soak }) => soak === '')];
  const startOf = ({ startedAt }: Result): number => Date.parse(startedAt);
  const newestMs = Math.max(...all.map(startOf));
  const results = all
    .filter((result) => newestMs - startOf(result) <= NIGHT_MS)
    .sort((a, b) => rankOf(a) - rankOf(b) || worstFailureFirst(worstOf(a), worstOf(b)));
  const [worst] = results;
  if (worst === undefined) return undefined;
  const since = new Date(Math.min(...results.map(startOf))).toISOString();
  const distinct = distinctFailures(results);
  const hasHistory = distinct.some(({ novelty }) => novelty !== '');
  // The first soak of a store had none to compare with, but its failures count as new.
  const failures = distinct.map((one) =>
    hasHistory && !one.novelty ? { ...one, novelty: NEW } : one,
  );
  const harms = results.flatMap(harmsIn).sort(worstFirst);
  const lead = describeLead(harms, countNovelties(failures, hasHistory));
  const headline = headlineOf(worst, results);
  return { verdict: worst.verdict, headline, since, failures, harms, lead, results };
}

function rankOf({ verdict }: Result): number {
  return WORST_FIRST.indexOf(verdict);
}

function failuresOf(result: Result): IndexedFailure[] {
  return 'seeds' in result ? result.failures.filter(({ isTolerated }) => !isTolerated) : [];
}

function harmsIn(result: Result): readonly HarmSummary[] {
  if ('seeds' in result) return result.harms;
  return harmsOf((result.violations ?? []).map((one) => ({ ...one, seed: result.seed })));
}

function worstOf(result: Result): Parameters<typeof worstFailureFirst>[0] {
  const harms = harmsIn(result).filter(({ isExpected }) => !isExpected);
  return { harms, ...failuresOf(result)[0], count: 0 };
}

/** The second soak of a night knows a failure from the first. It counts once, as new. */
function distinctFailures(results: readonly Result[]): IndexedFailure[] {
  // Each soak has already found the cause of each of its failures.
  const causes = results
    .flatMap(failuresOf)
    .map((failure) => ({ failure, violations: failure.violations.slice(0, 1) }));
  return groupFailures(causes)
    .map((alike) => {
      const same = alike.map(({ run }) => run.failure).sort(worstFailureFirst);
      const [{ knownSince, ...worst }] = same as [IndexedFailure];
      const unknown = same.find((one) => one.knownSince === undefined);
      if (unknown !== undefined) return { ...worst, novelty: unknown.novelty };
      return { ...worst, ...(knownSince && { knownSince }) };
    })
    .sort(worstFailureFirst);
}

/** `soak of ledger on simulated TiDB v8.5.0`, `bank on MariaDB 11.8, seed 7`. */
export function titleOf(result: Result): string {
  const on = result.tested ? ` on ${result.tested}` : '';
  if (!('seeds' in result)) return `${result.case}${on}, seed ${result.seed}`;
  return `soak of ${result.case === 'all' ? 'all cases' : result.case}${on}`;
}

function headlineOf(worst: Result, results: readonly Result[]): string {
  const { verdict } = worst;
  if (results.length === 1) return `The latest ${'seeds' in worst ? 'soak' : 'run'} is ${verdict}`;
  const alike = results.filter((result) => result.verdict === verdict).length;
  if (alike === results.length) return `The ${count(alike)} latest results are ${verdict}`;
  const verb = alike === 1 ? 'is' : 'are';
  return `${count(alike)} of the ${count(results.length)} latest results ${verb} ${verdict}`;
}
