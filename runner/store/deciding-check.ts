import type { RunSummary, SummaryCheck } from '../../reports/model/run-summary.ts';

export type DecidedRun = Pick<RunSummary, 'verdict' | 'cause' | 'check' | 'checks'>;

/** The check that decided the verdict of a run; undefined if that is valid. */
export function decidingCheckOf(summary: DecidedRun): SummaryCheck | undefined {
  const { check = nameInOlderSummary(summary), checks } = summary;
  return checks.find(({ name }) => name === check);
}

/** Releases before 0.4.0 saved only a copy of its cause. No rewording can change their files. */
function nameInOlderSummary({ verdict, cause, checks }: DecidedRun): string | undefined {
  return checks.find((check) => check.verdict === verdict && check.cause === cause)?.name;
}
