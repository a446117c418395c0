import { checkRule } from '../../checker/check.ts';
import type { CheckResult } from '../../checker/checker.ts';
import type { Counters } from '../../checker/counters.ts';
import { isStepName } from '../../nemesis/step-name.ts';
import { isNotExercised } from '../../reports/summary/check-counts.ts';
import { countSituations } from '../../reports/summary/situations.ts';
import { joined } from '../../reports/terminal/terminal.ts';
import type { SituationCounts } from '../../rules/situations.ts';
import { settingsInForce } from '../phases/case-for.ts';
import type { PhasesResult } from '../phases/input-and-result.ts';
import type { RunOptions } from '../settings/options.ts';
import type { AdvisedRun } from '../settings/provocation.ts';
import { describeIdleNemeses, describeMissingSituations } from './requirements.ts';

/** The check `run.required`, for a run that has `require` or lacks something that the user named. */
export function checkRequired(
  options: RunOptions,
  { checks, faults, ofServers }: Pick<PhasesResult, 'checks' | 'faults' | 'ofServers'>,
  counters: Counters,
): CheckResult[] {
  const { required = [], requiredNemeses = [], conflicts = [] } = options;
  // A run that has failed or was aborted may have ended before the turn of a nemesis.
  const hasPassed = checks.every(({ verdict }) => verdict === 'valid');
  const { omitted = [] } = ofServers ?? {};
  // Other times would not help a step that the servers have omitted.
  const expected = requiredNemeses.filter((name) => omitted.length === 0 || !isStepName(name));
  const idle = describeIdleNemeses(expected, counters, faults);
  const lacking = hasPassed ? joined([...conflicts, idle, ...omitted], '; ') : '';
  if (required.length === 0 && lacking === '') return [];
  const result = checkRule('run.required', (collector) => {
    const counts = situationsOf(checks, counters);
    const missing = describeMissingSituations(required, counts, advisedRunOf(options));
    const cause = joined([missing, lacking], '; ');
    if (cause !== '') collector.inconclusive(cause);
    return required.length + requiredNemeses.length;
  });
  return [result];
}

export function situationsOf(checks: readonly CheckResult[], counters: Counters): SituationCounts {
  const namesOf = (some: readonly CheckResult[]): string[] => some.map(({ name }) => name);
  return countSituations({
    counters,
    exercised: namesOf(checks.filter(({ examined }) => examined > 0)),
    unexercised: namesOf(checks.filter(isNotExercised)),
  });
}

export function advisedRunOf(options: RunOptions): AdvisedRun {
  return { case: options.case, settings: settingsInForce(options) };
}
