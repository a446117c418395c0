import type { RunSummary } from '../model/run-summary.ts';

const FAILED_AFTER_RUN =
  'a server failed after the run had passed, so its folder has only the logs since then';

/** What a reader must know of a run beyond its result. */
export function warningsOf(summary: RunSummary): string[] {
  const { servers, dimensions, verdict, caseWarnings, leftOut } = summary;
  const idle = neverRan(dimensions);
  const earlier = verdict !== 'valid' && servers?.earlierSeeds;
  return [
    ...(leftOut ? [`left out ${describeLeftOut(leftOut)}`] : []),
    ...(caseWarnings ?? []),
    ...(servers?.shortfalls ?? []),
    ...(idle.length > 0 && verdict !== 'invalid' ? [`never completed: ${idle.join(', ')}`] : []),
    ...(earlier ? [describeEarlierSeeds(earlier)] : []),
    ...(servers?.failedAfterRun ? [FAILED_AFTER_RUN] : []),
  ];
}

/** @param where the runs that lack these keys */
export function describeLeftOut(keys: readonly string[], where = 'this run'): string {
  const verb = keys.length === 1 ? 'does' : 'do';
  return `${keys.join(', ')} of the configuration, which ${verb} not apply to ${where}`;
}

export function neverRan(dimensions: RunSummary['dimensions'] = {}): string[] {
  return Object.keys(dimensions).filter((name) => dimensions[name] === 0);
}

export function describeEarlierSeeds(seeds: readonly string[]): string {
  return `its cluster had run ${seeds.length === 1 ? 'seed' : 'seeds'} ${seeds.join(', ')} before`;
}
