import { failureIn, runCheck } from '../../checker/check.ts';
import type { CheckResult } from '../../checker/checker.ts';
import { type BreachesByOutcome, countByOutcome } from '../../checker/quota/breach-counts.ts';
import { COMPLETE_CHECK, STILL_GOING } from '../../checker/run-checks.ts';
import type { RunState } from './input-and-result.ts';
import type { RunChecker } from './run-checker.ts';

/**
 * The checks of a run that is still going. Reading them changes no result and no trace. They keep
 * summaries and take their input in batches, so neither their memory nor the cost of a poll grows
 * with the run.
 */
export class LiveChecks {
  violations: RunState['violations'] = [];
  breaches: BreachesByOutcome = countByOutcome([]);
  findings = 0;
  expectedChecks: readonly string[] = [];

  constructor(
    private readonly checker: Pick<
      RunChecker,
      'startPoll' | 'settle' | 'breachCounts' | 'soFar' | 'contractSummary' | 'pinEvidence'
    >,
  ) {}

  /** Called after every step. */
  update(nowUs: number): void {
    const { checker } = this;
    if (!checker.startPoll(nowUs)) return;
    checker.settle(nowUs);
    this.breaches = checker.breachCounts();
    const findings = checker.contractSummary()?.findings ?? [];
    this.findings = findings.length;
    for (const { rule, signature, firstAtUs, isExpected } of findings) {
      const isNew = !isExpected && !this.violations.some(({ cause }) => cause === signature);
      if (!isNew) continue;
      this.violations = [...this.violations, { rule, cause: signature, atUs: firstAtUs }];
      checker.pinEvidence();
    }
    const checks = checker.soFar();
    this.expectedChecks = checks.filter(({ expected }) => expected).map(({ name }) => name);
    for (const check of checks) {
      if (check.verdict !== 'invalid') continue;
      for (const { rule, cause, atUs = nowUs } of [check, ...(check.alsoViolated ?? [])]) {
        if (rule !== undefined) this.add({ rule, cause, atUs });
      }
    }
  }

  private add(violation: RunState['violations'][number]): void {
    if (this.violations.some(({ rule }) => rule === violation.rule)) return;
    this.violations = [...this.violations, violation];
    this.checker.pinEvidence();
  }

  /** The checks for a report of the run so far: a violation or a failure, or else undecided. */
  provisionalChecks(): CheckResult[] {
    const pending = { verdict: 'unknown', cause: STILL_GOING, ops: [] } as const;
    const checks = this.checker.soFar();
    const isFinal = (check: CheckResult): boolean =>
      check.verdict === 'invalid' || failureIn(check) !== undefined;
    return [
      runCheck(COMPLETE_CHECK, { phases: 0, abortReason: STILL_GOING }),
      ...checks.map((check) => (isFinal(check) ? check : { ...check, ...pending })),
    ];
  }
}
