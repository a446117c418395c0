/** What a verdict is about. Every output names it, because a model is not the product. */
import type { RunSummary } from '../model/run-summary.ts';
import { SIMULATED_TIDB, wordingOf } from './target-wording.ts';

/** `simulated TiDB v8.5.0`, or `TiDB v8.5.3, TiKV v8.5.5, PD v8.5.5`. */
export function targetName(summary: RunSummary): string {
  return wordingOf(summary).name(summary);
}

/** The names of the targets of several runs as one: `simulated TiDB v6.5.0, v8.5.0`. */
export function joinTargets(names: readonly string[]): string {
  return [...new Set(names)].sort().join('; ').replaceAll(`; ${SIMULATED_TIDB}`, ',');
}

export function withDefects(target: string, defects: readonly string[] = []): string {
  if (defects.length === 0) return target;
  return `${target}, with --bug ${defects.join(', ')}`;
}

/** The target of a run, with its seeded defects. */
export function testedByRun(summary: RunSummary): string {
  const defects = summary.seededDefects?.map(({ name }) => name);
  return withDefects(targetName(summary), defects);
}
