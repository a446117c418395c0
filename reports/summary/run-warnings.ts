import type { RunSummary } from '../model/run-summary.ts';

const FAILED_AFTER_RUN =
  'a server failed after the run had passed, so its folder has only the logs since then';

/** What a reader must know of a run beyond its result. */
export function warningsOf({ servers, dimensions, verdict, caseWarnings }: RunSummary): string[] {
  const idle = neverRan(dimensions);
  const earlier = verdict !== 'valid' && servers?.earlierSeeds;
  return [
    ...(caseWarnings ?? []),
    ...(servers?.shortfalls ?? []),
    ...(idle.length > 0 && verdict !== 'invalid' ? [`never completed: ${idle.join(', ')}`] : []),
    ...(earlier ? [describeEarlierSeeds(earlier)] : []),
    ...(servers?.failedAfterRun ? [FAILED_AFTER_RUN] : []),
  ];
}

export function neverRan(dimensions: RunSummary['dimensions'] = {}): string[] {
  return Object.keys(dimensions).filter((name) => dimensions[name] === 0);
}

export function describeEarlierSeeds(seeds: readonly string[]): string {
  return `its cluster had run ${seeds.length === 1 ? 'seed' : 'seeds'} ${seeds.join(', ')} before`;
}
