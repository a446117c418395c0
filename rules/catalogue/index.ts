/**
 * # Rules
 *
 * Every rule is declared once, in a file of this folder. A *check* is a group of rules with one
 * verdict: the check `state.raft` covers `state.raft.disk` and the other rules with that prefix,
 * and the check `cluster.invariants` covers all invariants.
 *
 *     catalogue/ ─▶ the site that evaluates a rule ─▶ collector.ts ─▶ render.ts
 *     the rule      counts, and a violation as data   the earliest    English
 *
 * A violation (`violation.ts`) is structured data until `render.ts` turns it into English. Code
 * that groups, shrinks or draws failures reads a violation's rule and evidence, never its wording.
 */
import type { RuleDeclaration } from '../rule.ts';
import { APPLICATION_RULES } from './application.ts';
import { GENERATED_SQL_RULES } from './generated-sql.ts';
import { HEALING_RULES } from './healing.ts';
import { LEDGER_RULES } from './ledger.ts';
import { LIVENESS_RULES } from './liveness.ts';
import { CLIENT_QUOTA_RULES, QUOTA_RULES } from './memory.ts';
import { PD_INVARIANTS } from './pd.ts';
import { RAFT_INVARIANTS } from './raft.ts';
import { REGION_INVARIANTS } from './regions.ts';
import { REQUEST_RULES } from './requests.ts';
import { RESPONSE_INVARIANTS } from './responses.ts';
import { RUN_INVARIANTS, RUN_RULES } from './run.ts';
import { STATE_RULES } from './state.ts';
import { TIMESTAMP_RULES } from './timestamps.ts';
import { TRANSACTION_INVARIANTS } from './transactions.ts';
import { PROGRESS_RULES, WORKLOAD_RULES } from './workloads.ts';

/** A violation of one of these ends the run, unless it is expected. */
export const INVARIANTS = {
  ...RAFT_INVARIANTS,
  ...REGION_INVARIANTS,
  ...PD_INVARIANTS,
  ...TRANSACTION_INVARIANTS,
  ...RUN_INVARIANTS,
  ...RESPONSE_INVARIANTS,
};

/** Rules that the auditor of the simulated cluster evaluates. */
export const AUDIT_RULES = { ...STATE_RULES, ...LIVENESS_RULES };

/** Rules that do not depend on the case, apart from the invariants. */
export const COMMON_RULES = { ...RUN_RULES, ...AUDIT_RULES, ...HEALING_RULES };

/** Rules that only some cases have. */
export const CASE_RULES = {
  ...LEDGER_RULES,
  ...TIMESTAMP_RULES,
  ...PROGRESS_RULES,
  ...GENERATED_SQL_RULES,
  ...QUOTA_RULES,
  ...APPLICATION_RULES,
};

const DECLARED = {
  ...COMMON_RULES,
  ...INVARIANTS,
  ...CASE_RULES,
  ...WORKLOAD_RULES,
  ...CLIENT_QUOTA_RULES,
  ...REQUEST_RULES,
};

export type RuleId = keyof typeof DECLARED;
export type InvariantId = keyof typeof INVARIANTS;
export type AuditRuleId = keyof typeof AUDIT_RULES;
/** The rules that state why they skip cases. */
export type SkippingRuleId = {
  [Id in RuleId]: (typeof DECLARED)[Id] extends { skips: string } ? Id : never;
}[RuleId];

export const RULES: Readonly<Record<RuleId, RuleDeclaration>> = DECLARED;

export function idsOf<Id extends RuleId>(rules: Readonly<Record<Id, unknown>>): Id[] {
  return Object.keys(rules) as Id[];
}

export function isRuleId(id: string): id is RuleId {
  return Object.hasOwn(RULES, id);
}

export function isInvariant(id: string): id is InvariantId {
  return Object.hasOwn(INVARIANTS, id);
}

/** The rule that a sub-rule is a part of; any other rule itself. */
export function mainRuleOf(id: string): string {
  return id.split('.', 2).join('.');
}

export function isSubRule(id: string): boolean {
  return mainRuleOf(id) !== id;
}

const GROUPS = new Set(idsOf(RULES).filter(isSubRule).map(mainRuleOf));

export function hasSubRules(id: string): boolean {
  return GROUPS.has(id);
}

/** Name of the check that reports a rule. */
export function checkOf(id: RuleId): string {
  return RULES[id].check ?? mainRuleOf(id);
}

export function ranksLast(id: string): boolean {
  return isRuleId(id) && RULES[mainRuleOf(id) as RuleId]?.ranksLast === true;
}

export function cutsRunShort(id: string): boolean {
  return isRuleId(id) && RULES[id].cutsRunShort === 'always';
}

export function mayCutRunShort(id: string): boolean {
  return isRuleId(id) && RULES[id].cutsRunShort !== undefined;
}

const PARTS = new Map<string, RuleId[]>();
for (const id of idsOf(RULES)) {
  // The simulated nodes do not report these.
  if (checkOf(id) === id || id in CLIENT_QUOTA_RULES) continue;
  PARTS.set(checkOf(id), [...(PARTS.get(checkOf(id)) ?? []), id]);
}

/** The other rules that a check reports besides its own. */
export function partsOf(check: RuleId): readonly RuleId[] {
  return PARTS.get(check) ?? [];
}

/** The rules of a group that are checks. */
export function checksIn<Id extends RuleId>(rules: Readonly<Record<Id, unknown>>): Id[] {
  return idsOf(rules).filter((id) => checkOf(id) === id);
}
