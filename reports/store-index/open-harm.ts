/**
 * A night with new seeds can pass while the defect of an earlier night is still there. So a harm
 * stays on the index until its seed has passed with the same settings, or its night has left the grid.
 */
import { worstHarmFirst } from '../failures/rank.ts';
import type { HarmSummary } from '../model/failure-group.ts';
import type { IndexedRun, IndexedSoak, StoreIndex } from '../model/store-index.ts';
import { harmsIn, type LatestResults } from './latest.ts';
import type { NightGrid } from './night-grid.ts';
import { uncleared } from './repetition.ts';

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
        .flatMap(
          (harm) => (!harm.isExpected && uncleared(harm, result, results.slice(0, at))) || [],
        )
        .map((harm) => ({ harm, result })),
    )
    .sort((a, b) => worstHarmFirst(a.harm, b.harm));
  const current = latest.harms.find(({ isExpected }) => !isExpected);
  return worst && (!current || worstHarmFirst(worst.harm, current) < 0) ? worst : undefined;
}
