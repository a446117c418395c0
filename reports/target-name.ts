/** What a verdict is about. Every output names it, because a model is not the product. */
import type { RunSummary } from './model/run-summary.ts';
import { hasVirtualClock } from './run-clock.ts';

export const SIMULATED_TIDB = 'simulated TiDB';

/** `simulated TiDB v8.5.0`, or `TiDB v8.5.3, TiKV v8.5.5, PD v8.5.5`. */
export function targetName(summary: RunSummary): string {
  const { profile, servers, simulatesMysql } = summary;
  if (!hasVirtualClock(summary)) return servers?.versions.join(', ') || profile;
  return simulatesMysql ? 'simulated MySQL' : `${SIMULATED_TIDB} ${profile}`;
}

/** The names of the targets of several runs as one: `simulated TiDB v6.5.0, v8.5.0`. */
export function joinTargets(names: readonly string[]): string {
  return [...new Set(names)].sort().join('; ').replaceAll(`; ${SIMULATED_TIDB}`, ',');
}

export function withDefects(target: string, defects: readonly string[] = []): string {
  if (defects.length === 0) return target;
  return `${target}, with the seeded ${defects.length > 1 ? 'defects' : 'defect'} ${defects.join(', ')}`;
}

/** The target of a run, with its seeded defects. */
export function testedByRun(summary: RunSummary): string {
  const defects = summary.seededDefects?.map(({ name }) => name);
  return withDefects(targetName(summary), defects);
}
