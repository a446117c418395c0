/** The result of a run, also of one in progress. The page and the terminal open with it. */
import type { VerdictKind } from '../../checker/checker.ts';
import type { NextCommand, ReportedCheck, RunReport } from '../model/run-report.ts';
import { asSentence } from '../wording/wording.ts';

type ReportWithChecks = Pick<RunReport, 'summary' | 'running' | 'headline' | 'checks'>;

export interface Standing {
  /** `running`: it has found no violation yet. */
  readonly verdict: VerdictKind | 'running';
  /** The cause of the verdict. */
  readonly sentence: string;
  /** Whether the sentence is the finding of a check, whose rule then belongs to it. */
  readonly isFinding: boolean;
}

/** The rows of the result say what was shown. */
export const NO_VIOLATION = 'no check failed';

/** The purpose of the command with which a ledger goes on after a kill or Ctrl-C. */
export const FROM_REACHED_AGE = 'Continue from the age that the ledger had reached';

export function standingOf(report: ReportWithChecks): Standing {
  const { summary, running, headline } = report;
  if (running !== undefined && summary.verdict !== 'invalid') {
    return { verdict: 'running', sentence: 'no failure so far', isFinding: false };
  }
  if (hasPassedUntilItsEnd(report)) {
    return { verdict: summary.verdict, sentence: summary.cause, isFinding: false };
  }
  if (summary.verdict === 'valid') {
    const accepted = summary.base ? 'no finding fails the run' : 'every failure was expected';
    const hasExpected = report.checks.some(({ expected }) => expected);
    const sentence = hasExpected ? accepted : NO_VIOLATION;
    return { verdict: 'valid', sentence, isFinding: false };
  }
  const sentence = headline?.sentence ?? summary.cause;
  return { verdict: summary.verdict, sentence, isFinding: headline !== undefined };
}

export const COMPLETE = 'run.complete';

/** Whether a run is unknown only because its workload was ended sooner than planned. */
function hasPassedUntilItsEnd({ summary, checks }: ReportWithChecks): boolean {
  if (summary.endedEarly === undefined || summary.verdict !== 'unknown') return false;
  return checks.every(({ name, verdict }) => verdict === 'valid' || name === COMPLETE);
}

/** A violated invariant ends its run, unless it is expected. */
export function hasEndedAtViolation(
  checks: readonly Pick<ReportedCheck, 'name' | 'verdict'>[],
): boolean {
  return checks.some(({ name, verdict }) => name === 'cluster.invariants' && verdict === 'invalid');
}

/** Why a run ended early, as a sentence; empty if it did not, or if its cause already says so. */
export function earlyEndOf({ summary, running, checks }: ReportWithChecks): string {
  const complete = checks.find(({ name }) => name === COMPLETE);
  if (complete === undefined || running !== undefined || hasEndedAtViolation(checks)) return '';
  const why = complete.verdict === 'valid' ? summary.endedEarly && complete.note : complete.cause;
  return !why || why === summary.cause ? '' : `${asSentence(why)}.`;
}

/** What the report of a late failure lacks, and the command that adds it. */
export function pendingTrace({
  awaitsReplay,
  running,
  commands,
}: Pick<RunReport, 'awaitsReplay' | 'running' | 'commands'>): NextCommand | undefined {
  const replay = commands.find(({ command }) => command.includes(' replay '));
  if (!awaitsReplay || running || replay === undefined) return undefined;
  return {
    purpose: 'Add the statements and requests of the failure to the report',
    command: replay.command.replace(' replay ', ' report '),
  };
}
