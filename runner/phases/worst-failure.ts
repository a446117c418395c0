import { type CheckResult, compose } from '../../checker/checker.ts';
import { failuresOfRun } from '../../reports/failures/of-run.ts';
import { violationsOfRun } from '../signatures/violations.ts';

/**
 * The checks that may decide the verdict of a run. The page, the evidence and the recorded replay
 * follow the deciding check, so an earlier but milder failure must not take its place.
 */
export function checksOfWorstFailure(checks: readonly CheckResult[]): readonly CheckResult[] {
  const earliest = compose(checks);
  if (earliest.verdict !== 'invalid') return checks;
  const violations = violationsOfRun({ ...earliest, checks });
  const [worst] = failuresOfRun(violations);
  if (worst === undefined || worst.some((one) => one === violations[0])) return checks;
  return checks.filter(({ name }) => worst.some(({ check }) => check === name));
}
