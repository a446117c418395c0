/** The checks that depend on the verdicts of all others. */
import type { CheckResult } from '../../checker/checker.ts';
import { HealingJudge } from '../../checker/healing/judge.ts';
import { violationIn } from '../../cluster/checks/index.ts';
import type { EarlyEnd } from '../../reports/model/run-summary.ts';
import type { Violation } from '../../rules/violation.ts';
import { shortfallOf } from './early-end.ts';
import type { PhasesInput, PhasesResult } from './input-and-result.ts';
import { checkInvariants, type RunChecker } from './run-checker.ts';

/**
 * Only a run that is complete and valid so far gets the final audit, which changes the cluster's
 * data. Its time is not part of the run, unless it finds something.
 */
export function withFinalAudit(
  result: PhasesResult,
  input: PhasesInput,
  checker: RunChecker,
): PhasesResult {
  const { cluster, inspection, auditing } = input;
  const soFar = checker.accept([...result.checks, ...checker.audits()]);
  const hasStopped = soFar.some(({ isCutShort }) => isCutShort);
  if (!inspection || !auditing || hasStopped || !areValid(soFar))
    return { ...result, checks: soFar };
  let violation: Violation | undefined;
  const healing = new HealingJudge();
  try {
    auditing.finalAudit(healing.observe);
  } catch (error) {
    violation = violationIn(error, cluster.nowUs());
    if (violation === undefined) throw error;
  }
  const invariants = checkInvariants({ ...result, violation }, inspection.collector);
  const checks = checker.accept([
    ...result.checks.map((check) => (check.name === invariants.name ? invariants : check)),
    ...checker.audits(),
    healing.result(),
  ]);
  if (areValid(checks)) return { ...result, checks };
  const untilUs = cluster.nowUs();
  const phases = result.phases.map((one) => (one.name === 'liveness' ? { ...one, untilUs } : one));
  return { ...result, checks, phases, simulatedUs: untilUs };
}

/** A run that covered less than was planned is not complete, whatever the other checks say. */
export function withShortfall(result: PhasesResult, end: EarlyEnd | undefined): PhasesResult {
  const [complete, ...others] = result.checks;
  const cause = end && shortfallOf(end, others);
  if (cause === undefined || complete?.verdict !== 'valid') return result;
  return { ...result, checks: [{ ...complete, verdict: 'unknown', cause }, ...others] };
}

function areValid(checks: readonly CheckResult[]): boolean {
  return checks.every(({ verdict }) => verdict === 'valid');
}
