import { type CheckResult, compose } from '../../checker/checker.ts';
import type { RunSummary } from '../../reports/model/run-report.ts';
import type { Anomaly } from '../../reports/model/shrink-report.ts';
import { oneLine } from '../../reports/text/terminal.ts';
import { ruleIn } from '../simulation/violation.ts';

/** Two runs fail in the same way if the same check fails, and the same invariant if it has any. */

/** A failed check of a run. */
export interface Failure extends Anomaly {
  /** Time of the first violation, in virtual µs from the start of the safety phase. */
  readonly atUs?: number;
}

/** The anomaly that decided the verdict of an invalid run; undefined for any other run. */
export function anomalyOf({ verdict, cause, checks }: RunSummary): Anomaly | undefined {
  if (verdict !== 'invalid') return undefined;
  const culprit = checks.find((check) => check.verdict === 'invalid' && check.cause === cause);
  return culprit && { check: culprit.name, rule: ruleIn(culprit.name, cause) };
}

/**
 * The failed checks, starting with the one that decides the verdict.
 *
 * @param startUs start of the safety phase
 */
export function failuresIn(checks: readonly CheckResult[], startUs: number): Failure[] {
  const { check: deciding } = compose(checks);
  return checks
    .filter(({ verdict }) => verdict === 'invalid')
    .sort((a, b) => Number(b.name === deciding) - Number(a.name === deciding))
    .map(({ name, cause, atUs }) => ({
      check: name,
      rule: ruleIn(name, cause),
      ...(atUs === undefined ? {} : { atUs: atUs - startUs }),
    }));
}

/** The failure that matches an anomaly, if there is one. */
export function findFailure(
  { check, rule }: Anomaly,
  { failures }: { readonly failures: readonly Failure[] },
): Failure | undefined {
  return failures.find((failure) => failure.check === check && failure.rule === rule);
}

/** The name of the invariant, or else of the check, safe for a terminal. */
export function anomalyName({ check, rule }: Anomaly): string {
  return oneLine(rule === '' ? check : rule);
}
