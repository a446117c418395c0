import { count } from '../../base/counted.ts';
import type { VerdictKind } from '../../checker/checker.ts';
import { causeKeyOf } from '../failures/cause-key.ts';
import { describeLead } from '../failures/describe.ts';
import { groupFailures } from '../failures/group.ts';
import { earliestFirst, isSameNight } from '../failures/night.ts';
import { countNovelties } from '../failures/novelty.ts';
import { harmsOfRun } from '../failures/of-run.ts';
import { addHarms, worstFailureFirst } from '../failures/rank.ts';
import type { FailureGroup, HarmSummary, ShownFailure } from '../model/failure-group.ts';
import type { IndexedRun, IndexedSoak, StoreIndex } from '../model/store-index.ts';
import { describeScenarios } from '../wording/scenario-rows.ts';
import { supersedes } from './repetition.ts';

const WORST_FIRST: readonly VerdictKind[] = ['invalid', 'unknown', 'valid'];

type Result = IndexedRun | IndexedSoak;

/** The results of a store's last night. */
export interface LatestResults {
  /** The worst of their verdicts, so that a valid soak does not hide a failed run beside it. */
  readonly verdict: VerdictKind;
  readonly headline: string;
  /** When its worst failure first occurred, or else the start of the night; in ISO 8601. */
  readonly since: string;
  /** The distinct failures of its soaks, the worst first. */
  readonly failures: readonly ShownFailure[];
  /** Number of soaks with which those were compared. */
  readonly earlierSoaks: number;
  /** The harms of all its results, the worst first. */
  readonly harms: readonly HarmSummary[];
  /** `lost data in seed 7; 2 new failures, 1 known`; empty if there is neither. */
  readonly lead: string;
  /** By verdict, then by their worst failure, then soaks before runs. */
  readonly results: readonly Result[];
}

/** Selects the soaks and standalone runs of the last night; undefined if the store is empty. */
export function latestOf({ runs, soaks }: StoreIndex): LatestResults | undefined {
  const all = [...currentSoaks(soaks), ...runs.filter(({ soak }) => soak === '')];
  const [newest] = all.toSorted((a, b) => startOf(b) - startOf(a));
  if (newest === undefined) return undefined;
  const results = all.filter((result) => isSameNight(result, newest)).sort(worstResultFirst);
  const [worst = newest] = results;
  const failures = mergeFailures(results.flatMap(failuresOf));
  const earlierSoaks = Math.max(0, ...results.map(earlierSoaksOf));
  const harms = withExamples(addHarms(results.flatMap(harmsIn)), failures);
  const lead = describeLead(harms, countNovelties(failures, earlierSoaks > 0));
  const began = new Date(Math.min(...results.map(startOf))).toISOString();
  const since = worst.verdict === 'valid' ? began : firstSeen(worst, runs, failures[0]);
  const { verdict } = worst;
  const headline = headlineOf(worst, results);
  return { verdict, headline, since, failures, earlierSoaks, harms, lead, results };
}

/** A soak may run for hours before a seed fails, so a saved run has the better time. */
function firstSeen(result: Result, runs: readonly IndexedRun[], failure?: ShownFailure): string {
  if (!('seeds' in result) || failure === undefined) return result.startedAt;
  const { soak, startedAt } = failure.knownSince ?? { ...result, soak: result.name };
  const keys = new Set(failure.violations.map(causeKeyOf));
  const [first] = runs
    .filter((run) => run.soak === soak && run.violations?.some((one) => keys.has(causeKeyOf(one))))
    .sort(earliestFirst);
  return first?.startedAt ?? startedAt;
}

/** Leaves out each soak that a later one of its night supersedes. They are given newest first. */
export function currentSoaks(soaks: readonly IndexedSoak[]): IndexedSoak[] {
  return soaks.filter(
    (soak, at) =>
      !soaks.slice(0, at).some((later) => isSameNight(later, soak) && supersedes(later, soak)),
  );
}

function startOf({ startedAt }: Result): number {
  return Date.parse(startedAt);
}

/** Of two soaks that have equally bad failures, the one that found its failure first leads. */
function worstResultFirst(a: Result, b: Result): number {
  const haveFailed = failuresOf(a).length > 0 && failuresOf(b).length > 0;
  const order = rankOf(a) - rankOf(b) || worstFailureFirst(worstOf(a), worstOf(b));
  return order || (haveFailed ? startOf(a) - startOf(b) : 0);
}

function rankOf({ verdict }: Result): number {
  return WORST_FIRST.indexOf(verdict);
}

function failuresOf(result: Result): ShownFailure[] {
  return 'seeds' in result ? result.failures.filter(({ isTolerated }) => !isTolerated) : [];
}

/** Only a soak with a failure has compared anything. */
function earlierSoaksOf(result: Result): number {
  return 'seeds' in result && failuresOf(result).length > 0 ? result.earlierSoaks : 0;
}

export function harmsIn(result: Result): readonly HarmSummary[] {
  if ('seeds' in result) return result.harms;
  return harmsOfRun((result.violations ?? []).map((one) => ({ ...one, seed: result.seed })));
}

function worstOf(result: Result): Parameters<typeof worstFailureFirst>[0] {
  const harms = harmsIn(result).filter(({ isExpected }) => !isExpected);
  return { harms, count: 0, ...failuresOf(result)[0] };
}

/** Each harm names the seed of the first failure that has it, as in a soak. */
function withExamples(harms: HarmSummary[], failures: readonly FailureGroup[]): HarmSummary[] {
  const examples = failures.flatMap((failure) => failure.harms);
  return harms.map((own) => {
    const example = own.isExpected ? undefined : examples.find(({ harm }) => harm === own.harm);
    return example ? { ...example, count: own.count, rules: own.rules } : own;
  });
}

/** A failure that several soaks of one night had counts once, with all their seeds. */
function mergeFailures(failures: readonly ShownFailure[]): ShownFailure[] {
  // Each soak has already found the cause of each of its failures.
  const byCause = new Map(failures.map((failure) => [failure.violations[0], failure]));
  return groupFailures(failures.map(({ violations }) => violations.slice(0, 1)))
    .map((causes) => {
      const alike = causes.flatMap((cause) => byCause.get(cause) ?? []).sort(worstFailureFirst);
      const [{ knownSince: _, ...worst }] = alike as [ShownFailure];
      const sinces = alike.flatMap(({ knownSince }) => knownSince ?? []);
      // It is known only since all that it did is known.
      const [latest] = sinces.sort((a, b) => earliestFirst(b, a));
      return {
        ...worst,
        count: alike.reduce((sum, one) => sum + one.count, 0),
        harms: addHarms(alike.flatMap(({ harms }) => harms)),
        ...(latest && sinces.length === alike.length && { knownSince: latest }),
      };
    })
    .sort(worstFailureFirst);
}

/** `soak of ledger on simulated TiDB v8.5.0`, `bank on MariaDB 11.8, seed 7`. */
export function titleOf(result: Result): string {
  const on = result.tested ? ` on ${result.tested}` : '';
  if (!('seeds' in result)) return `${result.case}${on}, seed ${result.seed}`;
  if (result.scenarios)
    return `soak of ${describeScenarios(result.scenarios.map(({ name }) => name))}${on}`;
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
