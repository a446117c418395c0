/** Index of all built-in checks, for reports, `wavetank list` and the manual. */
import { APPLICATION_CHECKS } from './application/checks.ts';
import type { CheckInfo } from './check.ts';
import { GENERATED_SQL_CHECKS } from './generated-sql/checks.ts';
import { LEDGER_CHECKS } from './ledger/ledger.ts';
import { QUOTA_CHECKS } from './quota/quota.ts';
import { QUOTA_SUB_RULES } from './quota/quota-problem.ts';
import { EACH_OPERATION_CHECK } from './rule-checker.ts';
import { COMPLETE_CHECK, FAULT_CHECKS, INVARIANT_CHECK, UPTIME_CHECK } from './run-checks.ts';
import { OUTCOME_CHECK } from './truth/acknowledged-outcomes.ts';
import { AUDIT_CHECKS, AUDIT_SUB_RULES } from './truth/audit-checks.ts';
import { AT_REST_CHECK, ORDER_CHECK, REPLICA_CHECK } from './truth/cluster-state.ts';
import { ROWS_CHECK } from './truth/rows-read.ts';
import { SHARED_RULES } from './workload-checker.ts';

export { SHARED_RULES };

/** Rules of the checks that do not depend on the case, by name. */
export const RUN_CHECKS = rulesByName([
  COMPLETE_CHECK,
  INVARIANT_CHECK,
  OUTCOME_CHECK,
  ROWS_CHECK,
  ORDER_CHECK,
  REPLICA_CHECK,
  AT_REST_CHECK,
  ...AUDIT_CHECKS,
  ...FAULT_CHECKS,
  UPTIME_CHECK,
]);

/** Rules of the checks of cases, by name. */
export const CHECK_RULES = rulesByName([
  ...LEDGER_CHECKS,
  ...GENERATED_SQL_CHECKS,
  EACH_OPERATION_CHECK,
  ...QUOTA_CHECKS,
  ...APPLICATION_CHECKS,
]);

/** Rules of the parts of checks, by name. */
export const CHECK_SUB_RULES: Readonly<Record<string, string>> = {
  ...AUDIT_SUB_RULES,
  ...QUOTA_SUB_RULES,
};

/** The rule of a built-in check in one line; undefined for a user-defined one. */
export function ruleOfCheck(name: string): string | undefined {
  return RUN_CHECKS[name] ?? CHECK_RULES[name] ?? SHARED_RULES[name.slice(name.indexOf('.') + 1)];
}

function rulesByName(checks: readonly CheckInfo[]): Readonly<Record<string, string>> {
  return Object.fromEntries(checks.map(({ name, rule }) => [name, rule]));
}
