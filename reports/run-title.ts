/** The start of a run's result, in every output: the worst harm, and then its cause. */
import { groupBy } from '../base/group-by.ts';
import { describeHarm } from '../rules/harm.ts';
import { describeLead, leadingHarms } from './failures/describe.ts';
import { groupFailures } from './failures/group.ts';
import { harmsOf } from './failures/rank.ts';
import type { RunSummary } from './model/run-summary.ts';
import { hasMetKnownPanic, KNOWN_ISSUE } from './panics.ts';
import { targetName } from './target-name.ts';
import { joined } from './text/terminal.ts';

/** `lost data; ledger on simulated TiDB v8.5.0, seed 7`. It follows the verdict. */
export function titleOfRun(summary: RunSummary, target = targetName(summary)): string {
  const lead = describeLead(harmsOf(summary.violations ?? []));
  const panic = hasMetKnownPanic(summary) && KNOWN_ISSUE.met;
  return joined([lead, panic, `${summary.case} on ${target}, seed ${summary.seed}`], '; ');
}

/** A harm that the headline does not state, in one sentence. */
export interface HarmLine {
  /** `lost data`. */
  readonly harm: string;
  readonly sentence: string;
}

export interface RunLead {
  /** The worst harms, unless the headline is about them. */
  readonly harms: readonly HarmLine[];
  /** What the headline is to those harms; empty without any. */
  readonly relation: '' | 'Probable cause' | 'First violation';
}

/** The headline is the earliest violation, or its cause. A later one may have done more harm. */
export function leadOfRun({ violations = [], headline }: RunSummary): RunLead {
  const stated = headline && (violations.find(({ isTraced }) => isTraced) ?? violations[0]);
  const worse = leadingHarms(harmsOf(violations)).filter(
    ({ harm, isExpected }) => isExpected || harm !== stated?.harm,
  );
  const harms = worse.map(({ harm, isExpected, cause }) => ({
    harm: describeHarm(harm, isExpected),
    sentence: cause,
  }));
  if (stated === undefined || harms.length === 0) return { harms, relation: '' };
  const isCause = groupFailures([{ violations }])
    .flat()
    .filter((own) => own.cause === stated || (stated.isTraced && own.violations.includes(stated)))
    .some((own) => own.violations.some(({ cause }) => cause === worse.at(-1)?.cause));
  return { harms, relation: isCause ? 'Probable cause' : 'First violation' };
}

/** A sentence with each harm and its rules; empty if only one rule is violated. */
export function describeAllHarms({ violations = [] }: RunSummary): string {
  const failing = violations.filter(({ isExpected, harm }) => !isExpected && harm !== undefined);
  if (groupBy(failing, ({ rule }) => rule).size < 2) return '';
  const harms = harmsOf(failing).map(
    ({ harm, rules }) => `${describeHarm(harm)} (${listRules(rules)})`,
  );
  return `All violations: ${harms.join(', ')}.`;
}

const RULES_NAMED = 4;

function listRules(rules: readonly string[]): string {
  const more = rules.length > RULES_NAMED ? ` and ${rules.length - RULES_NAMED} more` : '';
  return rules.slice(0, RULES_NAMED).join(', ') + more;
}
