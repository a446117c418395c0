/** The failures of a single run, in the order of `rank.ts`. */
import type { Violation, ViolationGroup } from '../../rules/violation.ts';
import type { HarmSummary } from '../model/failure-group.ts';
import { groupFailures } from './group.ts';
import { harmsOf, worstHarmFirst, worstOf } from './rank.ts';

/** The worst comes first. Among equal harms, that is the one whose violation is listed first. */
export function failuresOfRun(violations: readonly Violation[]): ViolationGroup[] {
  const positionOf = (failure: ViolationGroup): number =>
    violations.findIndex((one) => failure.includes(one));
  return groupFailures([violations]).sort(
    (a, b) => worstHarmFirst(worstOf(a), worstOf(b)) || positionOf(a) - positionOf(b),
  );
}

/**
 * The failures that the result of a run numbers. If it lists findings, those have no number, except
 * for the worst failure.
 */
export function numberedFailures(
  violations: readonly Violation[],
  listsFindings: boolean,
): ViolationGroup[] {
  return failuresOfRun(violations.filter(({ harm }) => harm !== undefined)).filter(
    ([{ finding }], at) => at === 0 || !listsFindings || !finding,
  );
}

/** Also those of its expected violations. */
export function harmsOfRun(violations: readonly Violation[]): HarmSummary[] {
  return harmsOf([...failuresOfRun(violations), violations.filter(({ isExpected }) => isExpected)]);
}
