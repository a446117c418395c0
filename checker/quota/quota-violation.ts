import {
  type BlamedStatement,
  type StatementViolation,
  violationBy,
} from '../../rules/statement-violation.ts';
import type { CheckCollector } from '../check.ts';

/** Reports a statement's violation, if there is one. */
export function blame(
  collector: CheckCollector,
  statement: BlamedStatement,
  atUs: number,
  violation: StatementViolation | undefined,
): void {
  if (violation !== undefined)
    collector.report(violation.rule, atUs, violationBy(statement, violation));
}
