import type { RunSummary, SummaryCheck } from '../../reports/model/run-summary.ts';

type DecidedRun = Pick<RunSummary, 'check' | 'checks'>;

/** The check that decided the verdict of a run; undefined if that is valid. */
export function decidingCheckOf({ check, checks }: DecidedRun): SummaryCheck | undefined {
  return checks.find(({ name }) => name === check);
}
