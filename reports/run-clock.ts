import type { RunSummary } from './model/run-summary.ts';

/** Whether the times of a run are virtual. In every release, only such a run has a trace hash. */
export function hasVirtualClock({ hash }: RunSummary): boolean {
  return hash !== '';
}
