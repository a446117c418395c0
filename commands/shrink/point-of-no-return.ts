import type { FailedCheck, PointOfNoReturn } from '../../reports/model/shrink-report.ts';
import { findFailure } from '../../runner/run/failed-check.ts';
import type { Branch, TrialAnswer } from '../../runner/run/trial.ts';
import type { FailingRun } from '../../runner/shrink/failing-run.ts';

/** Branches tried at each point in time; the failure is inevitable if all of them fail. */
const BRANCHES = 4;
/** Points in time that are tried, including the start. */
const POINTS = 8;

/**
 * Finds when a failure became inevitable, by bisection: the run is repeated up to a point in time
 * and has another timing from there on. Returns undefined if the failure has no timestamp, or if
 * the first branches decide nothing.
 *
 * @param runBranch runs the failing run itself if it is given no branch
 */
export async function pointOfNoReturn(
  { violationAtUs }: FailingRun,
  failedCheck: FailedCheck,
  runBranch: (branch?: Branch) => Promise<TrialAnswer | undefined>,
): Promise<PointOfNoReturn | undefined> {
  if (violationAtUs === undefined || violationAtUs <= 0) return undefined;
  const original = await runBranch();
  if (original === undefined) return undefined;
  const failedFrom = async (atUs: number): Promise<number | undefined> => {
    const salts = Array.from({ length: BRANCHES }, (_, i) => i + 1);
    const results = await Promise.all(salts.map((salt) => runBranch({ atUs, salt })));
    if (results.includes(undefined)) return undefined;
    const { length } = results.filter((result) => result && findFailure(failedCheck, result));
    const hasPassed = results.some(
      (result) => result && passes(failedCheck, result) && hasAllOperations(result, original),
    );
    return length === BRANCHES || hasPassed ? length : undefined;
  };
  let failed = await failedFrom(0);
  if (failed === undefined) return undefined;
  if (failed === BRANCHES) return { lostAtUs: 0, branches: BRANCHES, failed };
  let openAtUs = 0;
  let lostAtUs = violationAtUs;
  for (let point = 1; point < POINTS && lostAtUs - openAtUs > 1; point++) {
    const atUs = Math.floor((openAtUs + lostAtUs) / 2);
    const count = await failedFrom(atUs);
    if (count === undefined) break;
    if (count === BRANCHES) lostAtUs = atUs;
    else {
      openAtUs = atUs;
      failed = count;
    }
  }
  return { lostAtUs, openAtUs, branches: BRANCHES, failed };
}

/** Another harm of the same rule is no pass. */
function passes({ check, rule }: FailedCheck, branch: TrialAnswer): boolean {
  return branch.verdict !== 'unknown' && findFailure({ check, rule }, branch) === undefined;
}

/** A branch that has ended before one of the operations may lack the one that fails. */
function hasAllOperations(branch: TrialAnswer, original: TrialAnswer): boolean {
  const { completed = {}, operations } = original;
  return (
    branch.operations >= operations &&
    Object.entries(completed).every(([key, times]) => (branch.completed?.[key] ?? 0) >= times)
  );
}
