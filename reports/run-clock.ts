import { count } from '../base/counted.ts';
import { clock, span } from '../base/virtual-time.ts';
import type { RunSummary } from './model/run-summary.ts';
import { speedUp } from './wording.ts';

/** Whether the times of a run are virtual. In every release, only such a run has a trace hash. */
export function hasVirtualClock({ hash }: RunSummary): boolean {
  return hash !== '';
}

/** `0:21:22 of virtual time`, with more and more detail. */
export function lengthOfRun(
  summary: RunSummary,
): Record<'brief' | 'withWallTime' | 'verbose', string> {
  const length = clock(summary.simulatedSeconds * 1e6);
  if (!hasVirtualClock(summary))
    return { brief: length, withWallTime: length, verbose: `${length} wall-clock time` };
  const wall = span(summary.wallSeconds * 1e6);
  const events = `${count(summary.events)} events`;
  return {
    brief: `${length} of virtual time`,
    withWallTime: `${length} of virtual time in ${wall}`,
    verbose: `${length} simulated in ${wall} (${speedUp(summary)}), ${events}`,
  };
}
