import type { VerdictKind } from '../../../checker/checker.ts';
import type { RunSummary } from '../../../reports/model/run-summary.ts';
import { OUTCOMES, type SoakOutcome } from '../../../reports/model/soak-outcome.ts';
import { EXIT } from '../../store/exit-code.ts';

const EXIT_CODES: Readonly<Record<SoakOutcome, number>> = {
  valid: EXIT.valid,
  unknown: EXIT.unknown,
  killed: EXIT.crashed,
  hung: EXIT.crashed,
  crashed: EXIT.crashed,
  'no-progress': EXIT.noProgress,
  invalid: EXIT.invalid,
  // The exit code of `replay` for a different trace.
  mismatch: EXIT.invalid,
};

/** Outcomes that are failures of the database or of its simulation. */
const FAILURES: ReadonlySet<SoakOutcome> = new Set(['no-progress', 'invalid', 'mismatch']);

/** The verdict on a seed: `unknown` if it is inconclusive for any reason. */
export function verdictOfOutcome(outcome: SoakOutcome): VerdictKind {
  if (outcome === 'valid') return 'valid';
  return FAILURES.has(outcome) ? 'invalid' : 'unknown';
}

export function exitCodeOfOutcome(outcome: SoakOutcome): number {
  return EXIT_CODES[outcome];
}

export function worseOutcome(a: SoakOutcome, b: SoakOutcome): SoakOutcome {
  return OUTCOMES.indexOf(a) >= OUTCOMES.indexOf(b) ? a : b;
}

/** The outcome of a finished run. */
export function outcomeOfRun({ exitCode, verdict }: RunSummary): SoakOutcome {
  if (exitCode === EXIT.crashed) return 'crashed';
  return exitCode === EXIT.noProgress ? 'no-progress' : verdict;
}
