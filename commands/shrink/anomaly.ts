import type { RunSummary } from '../../reports/model/run-report.ts';
import type { Anomaly } from '../../reports/model/shrink-report.ts';
import { ruleIn } from '../../runner/run/run-checks.ts';
import type { Failure, TrialAnswer } from '../../runner/run/trial.ts';

/** The check and rule that decided the verdict of an invalid run; undefined for any other. */
export function anomalyOf({ verdict, cause, checks }: RunSummary): Anomaly | undefined {
  if (verdict !== 'invalid') return undefined;
  const culprit = checks.find((check) => check.verdict === 'invalid' && check.cause === cause);
  return culprit && { check: culprit.name, rule: ruleIn(culprit.name, cause) };
}

/** Where a trial failed in the same way, if it did. */
export function sightingOf(
  { check, rule }: Anomaly,
  { failures }: TrialAnswer,
): Failure | undefined {
  return failures.find((failure) => failure.check === check && failure.rule === rule);
}

/** The name of an anomaly: of an assertion, or else of the check. */
export function nameOf({ check, rule }: Anomaly): string {
  return rule === '' ? check : rule;
}
