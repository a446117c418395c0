import {
  type BlamedStatement,
  findingAbout,
  type StatementProblem,
} from '../../rules/statement-problem.ts';
import type { Findings } from '../check.ts';

/** Reports a problem with a statement, if there is one. */
export function blame(
  findings: Findings,
  statement: BlamedStatement,
  atUs: number,
  problem: StatementProblem | undefined,
): void {
  if (problem !== undefined)
    findings.report(problem.rule, atUs, () => findingAbout(statement, problem));
}
