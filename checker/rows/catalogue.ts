/**
 * The checks that have a row in the result, in the order of their rows. One entry here makes a
 * check run on every target, and appear in every output of a run and of a soak.
 *
 * Such a check declares its rule in its own file. The rules without a row are in
 * `rules/catalogue/`, where the simulated cluster can count them too.
 */

import { isRuleId, RULES } from '../../rules/catalogue/index.ts';
import type { Harm } from '../../rules/harm.ts';
import type { ViolationIdentity } from '../../rules/identity.ts';
import type { RuleDeclaration } from '../../rules/rule.ts';
import { harmOfFinding } from '../contract/finding.ts';
import { ERRORS } from './errors.ts';
import { EVENTS } from './events.ts';
import { FAULTS } from './faults.ts';
import { MEMORY } from './memory.ts';
import { MONEY } from './money.ts';
import { PERFORMANCE } from './performance.ts';
import { RECOVERY } from './recovery.ts';
import type { RunCheck } from './run-check.ts';
import { SCRIPTS } from './scripts.ts';
import { SIZE } from './size.ts';
import { WORKLOAD } from './workload.ts';

export const RUN_CHECKS: readonly RunCheck[] = [
  MONEY,
  WORKLOAD,
  MEMORY,
  SIZE,
  SCRIPTS,
  FAULTS,
  ERRORS,
  RECOVERY,
  PERFORMANCE,
  EVENTS,
];

/** The rules of both places, by id. */
export const ALL_RULES: Readonly<Record<string, RuleDeclaration>> = {
  ...RULES,
  ...Object.fromEntries(
    RUN_CHECKS.flatMap(({ rule }) => (rule ? [[rule.id, { ...rule, when: 'end' }]] : [])),
  ),
};

/** The rule with an id, or that of a shared check such as `bank.balances`. */
export function declarationOf(name: string): (RuleDeclaration & { id: string }) | undefined {
  const shared = `case${name.slice(name.indexOf('.'))}`;
  const id = Object.hasOwn(ALL_RULES, name) ? name : isRuleId(shared) && shared;
  return id === false ? undefined : { ...(ALL_RULES[id] as RuleDeclaration), id };
}

/** The text of a rule or of a check; empty for a user-defined one. */
export function textOfRule(name: string): string {
  return declarationOf(name)?.text ?? '';
}

/** The harm that a rule declares. Any other name is that of a user's own rule. */
export function harmOf({ rule, variant = '', finding }: ViolationIdentity): Harm {
  if (finding !== undefined) return harmOfFinding(finding);
  const { harm, harmOfVariant = {} } = declarationOf(rule) ?? RULES['case.own-rule'];
  return (Object.hasOwn(harmOfVariant, variant) ? harmOfVariant[variant] : undefined) ?? harm;
}
