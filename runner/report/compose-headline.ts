import { ruleOfCheck } from '../../checker/check-rules.ts';
import { type CheckResult, compose } from '../../checker/checker.ts';
import { INVARIANT_CHECK } from '../../checker/run-checks.ts';
import { ANOMALY_COUNTS } from '../../checker/workload-checker.ts';
import { INVARIANTS } from '../../cluster/invariants/invariant-names.ts';
import { virtualUs } from '../../cluster/shared/timestamp.ts';
import type { Headline } from '../../reports/model/run-report.ts';
import { clockMs } from '../../reports/virtual-time.ts';
import { count } from '../../reports/wording.ts';

const RULES: Readonly<Record<string, string>> = INVARIANTS;

/** The headline of a run's report; undefined if the run is valid. */
export function composeHeadline(checks: readonly CheckResult[]): Headline | undefined {
  const { verdict, check, cause } = compose(checks);
  if (verdict === 'valid') return undefined;
  const violated = violatedBy({ name: check, cause });
  const sentence = violated === check ? cause : cause.slice(violated.length + 2);
  // The number of occurrences is shown in the list of checks.
  const once = sentence.replace(/ \(and \d+ more\)$/, '').replace(ANOMALY_COUNTS, '');
  const { evidence } = checks.find(({ name }) => name === check) ?? {};
  return {
    sentence: readable(once),
    violated,
    rule: ruleOf(violated),
    ...(evidence && { evidence }),
  };
}

/** Replaces TSO timestamps with clock times, and adds thousands separators to row counts. */
function readable(sentence: string): string {
  const timeOf = (ts: string): string => clockMs(virtualUs(Number(ts)));
  return sentence
    .replace(/\btransaction (\d+)/g, (_, ts) => `the transaction started at ${timeOf(ts)}`)
    .replace(/\b\d{4,}(?= rows)|(?<=rows instead of )\d{4,}/g, (rows) => count(Number(rows)))
    .replace(/\b(commit(?:ted)? at) (\d+)/g, (_, words, ts) => `${words} ${timeOf(ts)}`);
}

/** The rule of each check that did not pass, by check name. */
export function rulesOf(checks: readonly CheckResult[]): Readonly<Record<string, string>> {
  const failed = checks.filter(({ verdict }) => verdict !== 'valid');
  return Object.fromEntries(failed.map((check) => [check.name, ruleOf(violatedBy(check))]));
}

/** The invariant named at the start of the cause, or else the name of the check. */
function violatedBy({ name, cause }: Pick<CheckResult, 'name' | 'cause'>): string {
  const [rule = ''] = cause.split(': ');
  return name === INVARIANT_CHECK.name ? rule : name;
}

function ruleOf(violated: string): string {
  return RULES[violated] ?? ruleOfCheck(violated) ?? '';
}
