import type { CheckResult, VerdictKind } from '../../checker/checker.ts';

export const EXIT = {
  /** Valid: every check passed. */
  valid: 0,
  /** Invalid: a check failed. */
  invalid: 1,
  /** Wrong usage: the message says what to type. */
  usage: 2,
  /** Unknown: a check could not decide, or the run was interrupted. */
  unknown: 3,
  /** No progress: a client did not succeed again after the heal, or the load did not recover. */
  noProgress: 4,
  /** Wavetank itself failed, or could not write its files. */
  crashed: 5,
} as const;

/** Prefix of the liveness checks; every other check is about safety. */
const PROGRESS_CHECK = 'progress.';

/** The exit code of a verdict: `noProgress` only if all failed checks are liveness checks. */
export function exitCodeOf(verdict: VerdictKind, checks: readonly CheckResult[]): number {
  if (verdict !== 'invalid') return EXIT[verdict];
  const broken = checks.filter((check) => check.verdict === 'invalid');
  return broken.every(({ name }) => name.startsWith(PROGRESS_CHECK))
    ? EXIT.noProgress
    : EXIT.invalid;
}
