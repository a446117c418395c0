/** The cases that each rule of a run examined and skipped. */
import { count, counted } from '../../base/counted.ts';
import { groupBy } from '../../base/group-by.ts';
import { declarationOf } from '../../checker/rows/catalogue.ts';
import { isRuleId, RULES } from '../../rules/catalogue/index.ts';
import type { RuleCounts } from '../../rules/collector.ts';
import type { ReportedCheck } from '../model/run-report.ts';

type Counted = Pick<ReportedCheck, 'name' | 'examined' | 'skipped' | 'rules'>;

/** The counts of a check's own rule, and then of its parts. */
export function countsIn({ name, examined = 0, skipped, rules = [] }: Counted): RuleCounts[] {
  return [{ rule: name, examined, ...(skipped && { skipped }) }, ...rules];
}

/** `12 reads, 3 skipped`. A rule that this release does not know has `cases`. */
export function describeCounts({ rule, examined, skipped }: RuleCounts): string {
  const cases = counted(examined, isRuleId(rule) ? RULES[rule].unit : 'case');
  return skipped === undefined ? cases : `${cases}, ${count(skipped)} skipped`;
}

/** One sentence for each reason for which rules skipped cases. */
export function skippedCases(checks: readonly Counted[]): string[] {
  const skipping = checks.flatMap(countsIn).filter(({ skipped }) => skipped !== undefined);
  const byReason = groupBy(skipping, ({ rule }) => declarationOf(rule)?.skips ?? '');
  return [...byReason].map(([reason, rules]) => {
    const counts = rules.map(
      ({ rule, examined, skipped = 0 }) =>
        `${rule} (${count(skipped)} of ${count(examined + skipped)})`,
    );
    return `Skipped${reason && ` if ${reason}`}: ${counts.join(', ')}.`;
  });
}
