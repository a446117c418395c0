import { type CheckResult, compose } from '../../checker/checker.ts';
import type { RunSummary, SummaryCheck } from '../../reports/model/run-summary.ts';
import type { FailedCheck } from '../../reports/model/shrink-report.ts';
import { oneLine } from '../../reports/text/terminal.ts';
import { isRuleId, isSubRule, mainRuleOf } from '../../rules/catalogue/index.ts';
import { decidingCheckOf } from '../store/deciding-check.ts';

/** Two runs fail in the same way if they violate the same rule. */

/** The check that decided the verdict of an invalid run; undefined for any other run. */
export function decidingFailure(summary: RunSummary): FailedCheck | undefined {
  const culprit = summary.verdict === 'invalid' ? decidingCheckOf(summary) : undefined;
  return culprit && failureOfCheck(culprit);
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

/**
 * The failed checks, starting with the one that decides the verdict.
 *
 * @param startUs start of the safety phase
 */
export function failuresIn(checks: readonly CheckResult[], startUs: number): FailedCheck[] {
  const { check: deciding } = compose(checks);
  return checks
    .filter(({ verdict }) => verdict === 'invalid')
    .sort((a, b) => Number(b.name === deciding) - Number(a.name === deciding))
    .map(({ atUs, ...check }) => ({
      ...failureOfCheck(check),
      ...(atUs === undefined ? {} : { atUs: atUs - startUs }),
    }));
}

/** The same failure in another run, if any. Without a sub-rule, any of its rule matches. */
export function findFailure(
  { check, rule, subRule }: FailedCheck,
  { failures }: { readonly failures: readonly FailedCheck[] },
): FailedCheck | undefined {
  return failures.find(
    (failure) =>
      failure.check === check &&
      failure.rule === rule &&
      (subRule === undefined || failure.subRule === subRule),
  );
}

/** The name of the sub-rule, the invariant or the check, safe for a terminal. */
export function failureName({ check, rule, subRule }: FailedCheck): string {
  return oneLine(subRule ?? (rule || check));
}
