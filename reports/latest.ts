import { count } from '../base/counted.ts';
import type { VerdictKind } from '../checker/checker.ts';
import type { IndexedFailure, IndexedRun, IndexedSoak, StoreIndex } from './model/store-index.ts';
import { countNovelties, isKnown, NEW } from './novelty.ts';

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
  /** The distinct failures of its soaks, new ones first. */
  readonly failures: readonly IndexedFailure[];
  /** `2 new, 1 known`; empty without a failure, or without an earlier soak. */
  readonly newAndKnown: string;
  /** The worst first, then those with the most new failures, then soaks before runs. */
  readonly results: readonly Result[];
}

/**
 * Selects the soaks and standalone runs of the last night; undefined if the store is empty. A later
 * soak of the same case supersedes an earlier one.
 */
export function latestOf({ runs, soaks }: StoreIndex): LatestResults | undefined {
  const newestOfCase = soaks.filter((soak) => soaks.find((s) => s.case === soak.case) === soak);
  const all = [...newestOfCase, ...runs.filter(({ soak }) => soak === '')];
  const startOf = ({ startedAt }: Result): number => Date.parse(startedAt);
  const newestMs = Math.max(...all.map(startOf));
  const results = all
    .filter((result) => newestMs - startOf(result) <= NIGHT_MS)
    .sort((a, b) => rankOf(a) - rankOf(b) || countNew(b) - countNew(a));
  const [worst] = results;
  if (worst === undefined) return undefined;
  const since = new Date(Math.min(...results.map(startOf))).toISOString();
  const distinct = distinctFailures(results);
  const newAndKnown = countNovelties(distinct.map(({ novelty }) => novelty));
  // The first soak of a store had none to compare with, but its failures count as new.
  const failures = distinct.map((one) =>
    newAndKnown && !one.novelty ? { ...one, novelty: NEW } : one,
  );
  const headline = headlineOf(worst, results);
  return { verdict: worst.verdict, headline, since, failures, newAndKnown, results };
}

function rankOf({ verdict }: Result): number {
  return WORST_FIRST.indexOf(verdict);
}

function failuresOf(result: Result): IndexedFailure[] {
  return 'seeds' in result ? result.failures.filter(({ isTolerated }) => !isTolerated) : [];
}

function countNew(result: Result): number {
  return failuresOf(result).filter(({ novelty }) => !isKnown(novelty)).length;
}

/** The second soak of a night knows a failure from the first. It counts once, as new. */
function distinctFailures(results: readonly Result[]): IndexedFailure[] {
  const all = results
    .flatMap(failuresOf)
    .sort((a, b) => Number(isKnown(a.novelty)) - Number(isKnown(b.novelty)));
  return all.filter((failure) => all.find((other) => shareSignature(failure, other)) === failure);
}

function shareSignature(a: IndexedFailure, b: IndexedFailure): boolean {
  const [ofA, ofB] = [
    [a.signature, ...(a.also ?? [])],
    [b.signature, ...(b.also ?? [])],
  ];
  return ofA.some((signature) => ofB.includes(signature));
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
