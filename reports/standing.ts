/** What a run has shown, also while it is in progress. The page and the terminal open with it. */
import type { VerdictKind } from '../checker/checker.ts';
import { hasPassed } from './check-counts.ts';
import { describeCoverage } from './coverage.ts';
import type { RunReport } from './model/run-report.ts';

type Facts = Pick<RunReport, 'summary' | 'running' | 'headline' | 'checks'>;

export interface Standing {
  /** `running`: it has found no violation yet. */
  readonly verdict: VerdictKind | 'running';
  /** The cause, or what was shown. */
  readonly sentence: string;
  /** Whether the sentence is the finding of a check, whose rule then belongs to it. */
  readonly isFinding: boolean;
}

export function standingOf(report: Facts): Standing {
  const { summary, running, headline } = report;
  if (running !== undefined && summary.verdict !== 'invalid') {
    const sentence = `no violation so far${evidenceOf(report)}`;
    return { verdict: 'running', sentence, isFinding: false };
  }
  const sentence = headline?.sentence ?? summary.cause;
  return { verdict: summary.verdict, sentence, isFinding: headline !== undefined };
}

/** Whether every verification of the ledger found the right total. */
export function isMoneyConserved({ checks }: Pick<RunReport, 'checks'>): boolean {
  // A user's case can have the name "ledger" too, so the check decides.
  return checks.some((check) => check.name === 'ledger.total-zero' && hasPassed(check));
}

/** `: 12,832 transfers under 31 faults; …`. Verifications count only once they were checked. */
function evidenceOf(report: Facts): string {
  const { coverage } = report.summary;
  if (coverage === undefined) return '';
  const verifications = isMoneyConserved(report) ? coverage.verifications : 0;
  return `: ${describeCoverage({ ...coverage, verifications })}`;
}
