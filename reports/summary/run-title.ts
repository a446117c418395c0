/** The start of a run's result, in every output: the worst harm, and then its cause. */
import { groupBy } from '../../base/group-by.ts';
import { describeHarm } from '../../rules/harm-words.ts';
import { describeLead, leadingHarms } from '../failures/describe.ts';
import { failuresOfRun, harmsOfRun } from '../failures/of-run.ts';
import type { RunSummary } from '../model/run-summary.ts';
import { joined } from '../terminal/terminal.ts';
import { hasMetKnownPanic, KNOWN_ISSUE } from '../wording/panics.ts';
import { targetName } from '../wording/target-name.ts';

/** `lost data; ledger on simulated TiDB v8.5.0, seed 7`. It follows the verdict. */
export function titleOfRun(summary: RunSummary, target = targetName(summary)): string {
  const lead = describeLead(harmsOfRun(summary.violations ?? []));
  const panic = hasMetKnownPanic(summary) && KNOWN_ISSUE.met;
  return joined(
    [lead, summary.base?.answer, panic, `${summary.case} on ${target}, seed ${summary.seed}`],
    '; ',
  );
}

export interface RunLead {
  /** The worst harms, each in words and with its sentence, unless the headline is about them. */
  readonly harms: readonly { readonly harm: string; readonly sentence: string }[];
  /** What the headline is to those harms; empty without any. */
  readonly relation: '' | 'Cause' | 'First sign';
}

/** The evidence begins at the first violation of the worst failure. A later one may be worse. */
export function leadOfRun({ violations = [], headline }: RunSummary): RunLead {
  const stated = headline && (violations.find(({ isTraced }) => isTraced) ?? violations[0]);
  const worse = leadingHarms(harmsOfRun(violations)).filter(
    ({ harm, isExpected }) => isExpected || harm !== stated?.harm,
  );
  const harms = worse.map((one) => ({ harm: describeHarm(one), sentence: one.cause }));
  if (stated === undefined || harms.length === 0) return { harms, relation: '' };
  const isCause = failuresOfRun(violations)
    .filter((own) => own[0] === stated || (stated.isTraced && own.includes(stated)))
    .some((own) => own.some(({ cause }) => cause === worse.at(-1)?.cause));
  return { harms, relation: isCause ? 'Cause' : 'First sign' };
}

/** A sentence with each harm and its rules; empty if only one rule is violated. */
export function describeAllHarms({ violations = [] }: RunSummary): string {
  const failing = violations.filter(({ isExpected, harm }) => !isExpected && harm !== undefined);
  if (groupBy(failing, ({ rule }) => rule).size < 2) return '';
  const harms = harmsOfRun(failing).map((one) => `${describeHarm(one)} (${listRules(one.rules)})`);
  return `All broken rules: ${harms.join(', ')}.`;
}

const RULES_NAMED = 4;

function listRules(rules: readonly string[]): string {
  const more = rules.length > RULES_NAMED ? ` and ${rules.length - RULES_NAMED} more` : '';
  return rules.slice(0, RULES_NAMED).join(', ') + more;
}
