import { INVARIANT_CHECK, type Violation } from '../../checker/run-checks.ts';
import { INVARIANTS } from '../../cluster/checks/events/invariant-names.ts';
import { InvariantViolation } from '../../cluster/checks/events/violation.ts';
import { RaftInvariantError } from '../../cluster/raft/index.ts';

export type { Violation };

/** The invariant that a check reports, from the start of its cause. Empty for all other checks. */
export function ruleIn(check: string, cause: string): string {
  return check === INVARIANT_CHECK.name ? (cause.split(':')[0] ?? '') : '';
}

/** The invariant violation that an error represents, if any. */
export function violationIn(error: unknown, atUs: number): Violation | undefined {
  if (error instanceof InvariantViolation) {
    const { invariant: rule, message, evidence } = error;
    return { rule, message, atUs: error.atUs, evidence };
  }
  if (!(error instanceof RaftInvariantError)) return undefined;
  // Raft's own assertions notice a broken state, not the step that broke it.
  const evidence = {
    kind: 'symptom',
    component: 'raft',
    expected: INVARIANTS.raft,
    observed: error.message,
  } as const;
  return { rule: 'raft', message: error.message, atUs, evidence };
}
