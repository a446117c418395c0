import { CHECK_SUB_RULES, ruleOfCheck } from '../../checker/check-rules.ts';
import { type CheckResult, compose, decidingCheck } from '../../checker/checker.ts';
import { INVARIANT_CHECK } from '../../checker/run-checks.ts';
import { ANOMALY_COUNTS } from '../../checker/workload-checker.ts';
import { INVARIANTS, SUB_RULES } from '../../cluster/checks/events/invariant-names.ts';
import type { Evidence } from '../../cluster/shared/evidence.ts';
import { virtualUs } from '../../cluster/shared/timestamp.ts';
import type { Headline } from '../../reports/model/run-report.ts';
import { clockMs } from '../../reports/virtual-time.ts';
import { count } from '../../reports/wording.ts';

const RULES: Readonly<Record<string, string>> = { ...INVARIANTS, ...SUB_RULES, ...CHECK_SUB_RULES };

/** The headline of a run's report; undefined if the run is valid. */
export function composeHeadline(checks: readonly CheckResult[]): Headline | undefined {
  const { verdict, check, cause } = compose(checks);
  if (verdict === 'valid') return undefined;
  const { evidence } = decidingCheck(checks) ?? {};
  const prefix = violatedBy({ name: check, cause });
  const sentence = prefix === check ? cause : cause.slice(prefix.length + 2);
  // The number of occurrences is shown in the list of checks.
  const once = sentence.replace(/ \(and \d+ more\)$/, '').replace(ANOMALY_COUNTS, '');
  const violated = evidence?.subRule ?? prefix;
  return {
    sentence: readable(withoutSql(once, evidence), evidence),
    violated,
    rule: ruleOf(violated),
    ...(evidence && { evidence }),
  };
}

/** A cause may end with the start of its statement, which the evidence has in full. */
function withoutSql(sentence: string, evidence: Evidence | undefined): string {
  const start = evidence?.statement?.sql.trim().split(/\s/, 1)[0];
  const at = start ? sentence.indexOf(`: ${start} `) : -1;
  return at < 0 || evidence?.component !== 'memory' ? sentence : sentence.slice(0, at);
}

/** Names transactions as the evidence does, and formats commit times and row counts. */
function readable(sentence: string, evidence: Evidence | undefined): string {
  const nameOf = (ts: string): string =>
    evidence?.transactions?.find(({ startTs }) => startTs === Number(ts))?.name ?? ts;
  return sentence
    .replace(/(?<=\btransaction )\d+/g, nameOf)
    .replace(/\b\d{4,}(?= rows)|(?<=rows instead of )\d{4,}/g, (rows) => count(Number(rows)))
    .replace(/(?<=\bcommit(?:ted)? at )\d+/g, (ts) => clockMs(virtualUs(Number(ts))));
}

/** The rule of each check, by check name; of one that failed, the part that was violated. */
export function rulesOf(checks: readonly CheckResult[]): Readonly<Record<string, string>> {
  const ruleNameOf = (check: CheckResult): string =>
    check.evidence?.subRule ?? (check.verdict === 'invalid' ? violatedBy(check) : check.name);
  return Object.fromEntries(checks.map((check) => [check.name, ruleOf(ruleNameOf(check))]));
}

/** The invariant named at the start of the cause, or else the name of the check. */
function violatedBy({ name, cause }: Pick<CheckResult, 'name' | 'cause'>): string {
  const [rule = ''] = cause.split(': ');
  return name === INVARIANT_CHECK.name ? rule : name;
}

function ruleOf(violated: string): string {
  return RULES[violated] ?? ruleOfCheck(violated) ?? '';
}
