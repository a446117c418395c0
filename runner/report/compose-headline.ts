import { type CheckResult, decidingCheck } from '../../checker/checker.ts';
import { textOfRule } from '../../checker/rows/catalogue.ts';
import type { Headline } from '../../reports/model/run-summary.ts';
import { isInvariant } from '../../rules/catalogue/index.ts';
import { render } from '../../rules/render.ts';

/** The headline of a run's report; undefined if the run is valid. */
export function composeHeadline(checks: readonly CheckResult[]): Headline | undefined {
  const check = decidingCheck(checks);
  if (check === undefined) return undefined;
  const { message, cause, evidence } = check;
  const violated = violatedBy(check);
  return {
    sentence: message === undefined ? cause : render(message, evidence),
    violated,
    rule: textOfRule(violated),
    ...(evidence && { evidence }),
  };
}

/** The rule of each check, by check name; of one that failed, the part that was violated. */
export function rulesOf(checks: readonly CheckResult[]): Readonly<Record<string, string>> {
  return Object.fromEntries(checks.map((check) => [check.name, textOfRule(violatedBy(check))]));
}

/** The sub-rule or invariant that was violated, or else the name of the check. */
function violatedBy({ name, rule, evidence }: CheckResult): string {
  return evidence?.subRule ?? (rule !== undefined && isInvariant(rule) ? rule : name);
}
