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
 * and re-randomized there. Returns undefined if the failure has no timestamp, or if the budget ran
 * out before the first result.
 */
export async function pointOfNoReturn(
  { violationAtUs }: FailingRun,
  failedCheck: FailedCheck,
  runBranch: (branch: Branch) => Promise<TrialAnswer | undefined>,
): Promise<PointOfNoReturn | undefined> {
  if (violationAtUs === undefined || violationAtUs <= 0) return undefined;
  const failedFrom = async (atUs: number): Promise<number | undefined> => {
    const salts = Array.from({ length: BRANCHES }, (_, i) => i + 1);
    const results = await Promise.all(salts.map((salt) => runBranch({ atUs, salt })));
    if (results.includes(undefined)) return undefined;
    return results.filter((result) => result && findFailure(failedCheck, result)).length;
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
