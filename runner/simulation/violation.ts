import { INVARIANT_CHECK, type Violation } from '../../checker/run-checks.ts';
import { InvariantViolation } from '../../cluster/invariants/invariant-names.ts';
import { RaftInvariantError } from '../../cluster/raft/index.ts';

export type { Violation };

/** The invariant that a check reports, from the start of its cause. Empty for all other checks. */
export function ruleIn(check: string, cause: string): string {
  return check === INVARIANT_CHECK.name ? (cause.split(':')[0] ?? '') : '';
}

/** The invariant violation that an error represents, if any. */
export function violationIn(error: unknown, nowUs: number): Violation | undefined {
  if (error instanceof InvariantViolation) {
    return { rule: error.invariant, message: error.message, atUs: error.atUs };
  }
  if (!(error instanceof RaftInvariantError)) return undefined;
  return { rule: 'raft', message: error.message, atUs: nowUs };
}
