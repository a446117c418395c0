import {
  type BlamedStatement,
  type StatementProblem,
  violationBy,
} from '../../rules/statement-problem.ts';
import type { CheckCollector } from '../check.ts';

/** Reports a problem with a statement, if there is one. */
export function blame(
  collector: CheckCollector,
  statement: BlamedStatement,
  atUs: number,
  problem: StatementProblem | undefined,
): void {
  if (problem !== undefined) collector.report(problem.rule, atUs, violationBy(statement, problem));
}
