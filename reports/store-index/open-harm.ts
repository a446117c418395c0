/**
 * A night with new seeds can pass while the defect of an earlier night is still there. So a harm
 * stays on the index until its seed has run again without it, or its night has left the grid.
 */
import { worstHarmFirst } from '../failures/rank.ts';
import type { HarmSummary } from '../model/failure-group.ts';
import type { IndexedRun, IndexedSoak, StoreIndex } from '../model/store-index.ts';
import { harmsIn, type LatestResults } from './latest.ts';
import { jobOf, type NightGrid } from './night-grid.ts';

type Result = IndexedRun | IndexedSoak;

export interface OpenHarm {
  readonly harm: HarmSummary;
  /** The latest result that had it. */
  readonly result: Result;
}

/** The worst such harm, unless the last night has one that is as bad. */
export function openHarmOf(
  { runs, soaks }: StoreIndex,
  { nights: [oldest] }: NightGrid,
  latest: LatestResults,
): OpenHarm | undefined {
  const results = [...soaks, ...runs.filter(({ soak }) => soak === '')]
    .filter(({ startedAt }) => startedAt >= (oldest?.startedAt ?? ''))
    .sort((a, b) => Date.parse(b.startedAt) - Date.parse(a.startedAt));
  const [worst] = results
    .flatMap((result, at) =>
      harmsIn(result)
        .filter((harm) => !harm.isExpected && !isCleared({ harm, result }, results.slice(0, at)))
        .map((harm) => ({ harm, result })),
    )
    .sort((a, b) => worstHarmFirst(a.harm, b.harm));
  const current = latest.harms.find(({ isExpected }) => !isExpected);
  return worst && (!current || worstHarmFirst(worst.harm, current) < 0) ? worst : undefined;
}

/** A later result that has the harm again counts itself. */
function isCleared({ harm, result }: OpenHarm, later: readonly Result[]): boolean {
  const repetitions = later.flatMap(partsOf).filter(({ verdict }) => verdict !== 'unknown');
  const { seed = '', seeds = [seed] } = harm;
  return seeds.every((failed) => {
    const test = partsOf(result).find((part) => hasRun(part, failed)) ?? result;
    return repetitions.some((one) => isSameTest(one, test) && hasRun(one, failed));
  });
}

/** Each combination of a scenario takes its own seeds in order, like a soak. */
function partsOf(result: Result): Result[] {
  if (!('seeds' in result) || result.scenarios === undefined) return [result];
  return result.scenarios.flatMap((scenario) =>
    scenario.combinations.map(({ range, seeds }): IndexedSoak => {
      const { verdict } = scenario;
      return {
        ...result,
        verdict,
        seeds: range,
        outcomes: [[verdict, seeds]],
        scenarios: [scenario],
      };
    }),
  );
}

function isSameTest(a: Result, b: Result): boolean {
  const configurationOf = (result: Result): string =>
    'seeds' in result ? '' : result.configuration;
  return jobOf(a) === jobOf(b) && configurationOf(a) === configurationOf(b);
}

/** A soak takes its seeds in order, so it has run the first of them even if it ended early. */
function hasRun(result: Result, seed: string): boolean {
  if (!('seeds' in result)) return result.seed === seed;
  if (!/^\d+$/.test(seed)) return false;
  let left = BigInt(result.outcomes.reduce((sum, [, seeds]) => sum + seeds, 0));
  for (const [, from = '', dots, to] of result.seeds.matchAll(/(\d+)(\.\.)?(\d+)?/g)) {
    const size = dots && to === undefined ? left : BigInt(to ?? from) - BigInt(from) + 1n;
    const offset = BigInt(seed) - BigInt(from);
    if (offset >= 0n && offset < size) return offset < left;
    left -= size;
  }
  return false;
}
