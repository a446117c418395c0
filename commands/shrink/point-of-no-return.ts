import type { Anomaly, PointOfNoReturn } from '../../reports/model/shrink-report.ts';
import { findFailure } from '../../runner/run/anomaly.ts';
import type { Branch, TrialAnswer } from '../../runner/run/trial.ts';
import type { FailingRun } from './failing-run.ts';

/** Branches tried from each moment: all of them must fail for it to be too late. */
const BRANCHES = 4;
/** Moments tried, the beginning included: the budget is this number times the branches. */
const MOMENTS = 8;

/**
 * Looks for the moment after which a failing run could not have ended otherwise: it is repeated up
 * to a moment, and goes on with other chances. Halves the time before the failure for as long as
 * there is time; gives undefined if the failure has no moment, or nothing was seen.
 */
export async function pointOfNoReturn(
  { brokeAtUs }: FailingRun,
  anomaly: Anomaly,
  answerTo: (branch: Branch) => Promise<TrialAnswer | undefined>,
): Promise<PointOfNoReturn | undefined> {
  if (brokeAtUs === undefined || brokeAtUs <= 0) return undefined;
  const failedFrom = async (atUs: number): Promise<number | undefined> => {
    const salts = Array.from({ length: BRANCHES }, (_, i) => i + 1);
    const answers = await Promise.all(salts.map((salt) => answerTo({ atUs, salt })));
    if (answers.includes(undefined)) return undefined;
    return answers.filter((answer) => answer && findFailure(anomaly, answer)).length;
  };
  let failed = await failedFrom(0);
  if (failed === undefined) return undefined;
  if (failed === BRANCHES) return { lostAtUs: 0, branches: BRANCHES, failed };
  let openAtUs = 0;
  let lostAtUs = brokeAtUs;
  for (let moment = 1; moment < MOMENTS && lostAtUs - openAtUs > 1; moment++) {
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
