import type { PlannedFault } from '../../nemesis/faults/fault.ts';
import type {
  Boundary,
  Contribution,
  FailedCheck,
  FailureThreshold,
} from '../../reports/model/shrink-report.ts';
import { NOT_TRIED } from '../../runner/report/contribution-row.ts';
import { failureName, findFailure } from '../../runner/run/failed-check.ts';
import type { TrialAnswer } from '../../runner/run/trial.ts';
import type { PlannedOptions } from '../../runner/shrink/failing-run.ts';
import { boundaryBetween } from './boundary.ts';

/** Returns the result of a run; undefined if the budget ran out. */
type RunTrial = (options: PlannedOptions) => Promise<TrialAnswer | undefined>;

/** Resolution of the search for durations; µs. */
const MS = 1000;

/** The weakest value of each parameter of a fault; other parameters are not searched. */
const WEAKEST: Readonly<Record<string, number>> = {
  latencyUs: 0,
  jitterUs: 0,
  offsetUs: 0,
  percent: 0,
  correlation: 0,
  factor: 2,
  count: 1,
};

/** Removes each fault and seeded defect in turn, then finds the thresholds of the faults. */
export async function contributionsTo(
  options: PlannedOptions,
  failedCheck: FailedCheck,
  runTrial: RunTrial,
): Promise<Contribution[]> {
  const { plan, bugs } = options;
  const result = async (changed: PlannedOptions): Promise<string> => {
    const answer = await runTrial(changed);
    return answer === undefined ? NOT_TRIED : describeResult(answer, failedCheck);
  };
  const defects = bugs.map(async (part): Promise<Contribution> => {
    const without = await result({ ...options, bugs: bugs.filter((bug) => bug !== part) });
    return { part, without, limits: [] };
  });
  const faults = plan.faults.map(async (part) => {
    const others = plan.faults.filter((fault) => fault !== part);
    return { part, without: await result({ ...options, plan: { faults: others } }) };
  });
  const [known, ofDefects] = await Promise.all([Promise.all(faults), Promise.all(defects)]);
  const limited = known.map(async ({ part, without }): Promise<Contribution> => {
    const failsWith = async (changed: PlannedFault): Promise<boolean | undefined> => {
      const changedPlan = plan.faults.map((fault) => (fault === part ? changed : fault));
      const answer = await runTrial({ ...options, plan: { faults: changedPlan } });
      return answer && findFailure(failedCheck, answer) !== undefined;
    };
    return { part, without, limits: await limitsOf(part, failsWith) };
  });
  return [...(await Promise.all(limited)), ...ofDefects];
}

function describeResult(answer: TrialAnswer, failedCheck: FailedCheck): string {
  if (findFailure(failedCheck, answer) !== undefined) return 'fails as well';
  const [other] = answer.failures;
  return other === undefined ? answer.verdict : `${failureName(other)} fails instead`;
}

async function limitsOf(
  fault: PlannedFault,
  failsWith: (changed: PlannedFault) => Promise<boolean | undefined>,
): Promise<FailureThreshold[]> {
  const { atUs, untilUs, parameters } = fault;
  const find = async (
    of: string,
    { holdsAt, breaksAt }: Boundary,
    unit: number,
    changed: (value: number) => PlannedFault,
  ): Promise<FailureThreshold[]> => {
    const failsAt = (value: number): Promise<boolean | undefined> => failsWith(changed(value));
    if (holdsAt === breaksAt || (await failsAt(holdsAt)) !== false) return [];
    const boundary = await boundaryBetween({ holdsAt, breaksAt }, unit, failsAt);
    return boundary === undefined ? [] : [{ of, ...boundary }];
  };
  const length = find('length', { holdsAt: MS, breaksAt: untilUs - atUs }, MS, (us) => ({
    ...fault,
    untilUs: atUs + us,
  }));
  const strengths = Object.entries(parameters).flatMap(([name, breaksAt]) => {
    const holdsAt = WEAKEST[name];
    if (holdsAt === undefined || typeof breaksAt !== 'number') return [];
    const unit = name.endsWith('Us') ? MS : 1;
    const changed = (value: number): PlannedFault => ({
      ...fault,
      parameters: { ...parameters, [name]: value },
    });
    return [find(name, { holdsAt, breaksAt }, unit, changed)];
  });
  return (await Promise.all([length, ...strengths])).flat();
}
