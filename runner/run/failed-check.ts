/** Two runs fail in the same way if the headline of one is a violation of the other. */
import { type CheckResult, compose } from '../../checker/checker.ts';
import { failuresOfRun, numberedFailures } from '../../reports/failures/of-run.ts';
import { worstFirst } from '../../reports/failures/rank.ts';
import type { RunSummary, SummaryCheck } from '../../reports/model/run-summary.ts';
import type { FailedCheck } from '../../reports/model/shrink-report.ts';
import { oneLine } from '../../reports/terminal/terminal.ts';
import { isRuleId, isSubRule, mainRuleOf } from '../../rules/catalogue/index.ts';
import type { Violation } from '../../rules/violation.ts';
import { REPLAY, violationsOfRun } from '../signatures/violations.ts';

/**
 * The headline of an invalid run; undefined for any other run. What only its recorded replay has
 * seen is left out, because no other run looks for that.
 */
export function headlineCheck(summary: RunSummary): FailedCheck | undefined {
  const { verdict, violations = [] } = summary;
  return verdict === 'invalid' ? failedChecksOf(violations, 0)[0] : undefined;
}

/** The failures that the result of a run numbers, from its headline on. */
export function numberedChecks(summary: RunSummary): (FailedCheck | undefined)[] {
  const { violations = [], findings = [] } = summary;
  const [, ...further] = numberedFailures(violations, findings.length > 0);
  return [headlineCheck(summary), ...further.map((failure) => failedChecksOf(failure, 0)[0])];
}

/**
 * The violations of some checks, starting with the headline.
 *
 * @param startUs start of the safety phase
 */
export function failuresIn(checks: readonly CheckResult[], startUs: number): FailedCheck[] {
  return failedChecksOf(violationsOfRun({ ...compose(checks), checks }), startUs);
}

function failedChecksOf(violations: readonly Violation[], startUs: number): FailedCheck[] {
  const seen = violations.filter(({ check, harm }) => check !== REPLAY && harm !== undefined);
  return failuresOfRun(seen)
    .flatMap((failure) => failure.toSorted(worstFirst))
    .map(({ check, rule, harm, atUs }) => ({
      ...failureOfCheck({ name: check, rule }),
      ...(harm && { harm }),
      ...(atUs !== undefined && { atUs: atUs - startUs }),
    }));
}

/** The rules that an invalid check has violated. */
export function failureOfCheck({
  name,
  rule = name,
}: Pick<SummaryCheck, 'name' | 'rule'>): FailedCheck {
  return {
    check: name,
    rule: name === 'cluster.invariants' ? mainRuleOf(rule) : '',
    ...(isRuleId(rule) && isSubRule(rule) && { subRule: rule }),
  };
}

/** The same failure in another run, if any. Without a sub-rule or a harm, any matches. */
export function findFailure(
  { check, rule, subRule, harm }: FailedCheck,
  { failures }: { readonly failures: readonly FailedCheck[] },
): FailedCheck | undefined {
  return failures.find(
    (failure) =>
      failure.check === check &&
      failure.rule === rule &&
      (subRule === undefined || failure.subRule === subRule) &&
      (harm === undefined || failure.harm === harm),
  );
}

/** Like `findFailure`, but the other run must have no worse harm, which would be its headline. */
export function findHeadline(
  failedCheck: FailedCheck,
  run: { readonly failures: readonly FailedCheck[] },
): FailedCheck | undefined {
  const { harm } = failedCheck;
  const isWorst = harm === undefined || run.failures[0]?.harm === harm;
  return isWorst ? findFailure(failedCheck, run) : undefined;
}

/** With another trace version the events differ, so the same check may fail with another harm. */
export function withAnyHarm({ harm: _, ...failedCheck }: FailedCheck): FailedCheck {
  return failedCheck;
}

/** The name of the sub-rule, the invariant or the check, safe for a terminal. */
export function failureName({ check, rule, subRule }: FailedCheck): string {
  return oneLine(subRule ?? (rule || check));
}
