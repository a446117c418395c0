import type { CheckResult } from '../../checker/checker.ts';
import type { BriefFinding } from '../../checker/contract/finding.ts';
import { checkOf, ranksLast } from '../../rules/catalogue/index.ts';

/**
 * The earliest violation leads a result, but a minor finding must not hide a worse one that came
 * later. This leaves out the checks of all findings but the worst, and that one too if it is a
 * known defect beside another violation. The verdict stays the same.
 *
 * @param findings worst first
 */
export function withoutLesserFindings<Check extends Pick<CheckResult, 'name' | 'verdict'>>(
  checks: readonly Check[],
  findings: readonly Pick<BriefFinding, 'rule' | 'isExpected' | 'knownDefect'>[],
): readonly Check[] {
  const unexpected = findings.filter(({ isExpected }) => !isExpected);
  const names: string[] = unexpected.map(({ rule }) => checkOf(rule));
  const worst = checks.find(({ name, verdict }) => name === names[0] && verdict === 'invalid');
  if (worst === undefined) return checks;
  const others = checks.filter(({ name }) => !names.includes(name));
  const hasOther = others.some(({ name, verdict }) => verdict === 'invalid' && !ranksLast(name));
  return hasOther && unexpected[0]?.knownDefect ? others : [...others, worst];
}
