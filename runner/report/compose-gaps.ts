import { skippedCases } from '../../reports/summary/rule-counts.ts';
import type { PhasesResult } from '../phases/input-and-result.ts';
import type { RunTarget } from '../settings/target.ts';

/** What no check of a run covers because of its target. */
export function composeGaps(result: PhasesResult, target: RunTarget): string[] {
  if (hasLostTrace(result, target))
    return ['Server internals: their checks were lost with the process of the run.'];
  return target.isSimulated
    ? [target.notChecked, ...skippedCases(result.checks)]
    : [target.notChecked];
}

/** Only the history is left of a simulation whose process has died. */
export function hasLostTrace({ hash }: PhasesResult, target: RunTarget): boolean {
  return target.isSimulated && hash === '';
}
