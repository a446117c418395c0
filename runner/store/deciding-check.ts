import type { RunSummary, SummaryCheck } from '../../reports/model/run-summary.ts';

export type DecidedRun = Pick<RunSummary, 'verdict' | 'cause' | 'check' | 'checks' | 'headline'>;

/** The check that decided the verdict of a run; undefined if that is valid. */
export function decidingCheckOf({ check, checks }: DecidedRun): SummaryCheck | undefined {
  return checks.find(({ name }) => name === check);
}
