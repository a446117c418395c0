/** Session panics, as every output names and counts them. */

import { ER } from '../../base/error-codes.ts';
import { formatCommand } from '../../base/format-command.ts';
import { figureOf, stateEach } from '../../checker/figures/state.ts';
import type { WorstStatement } from '../model/memory-report.ts';
import { countersOf } from '../model/result-counters.ts';
import type { RunReport } from '../model/run-report.ts';
import type { RunSummary } from '../model/run-summary.ts';

/** The name that a report gives to a `cancel` action that ended in a session panic. */
export const PANIC = 'panic';

/** `131 session panics`; empty if there was none. */
export function describePanics(summary: RunSummary): string {
  return stateEach(['panics'], countersOf(summary)).join();
}

/** Whether the check has accepted the panics of a run, which may have failed for another reason. */
export function arePanicsExpected({ verdict, checks }: RunSummary): boolean {
  if (verdict === 'valid') return true;
  const check = checks.find(({ name }) => name === 'quota.no-panic');
  return check?.verdict === 'valid' || (check?.verdict === 'unknown' && Boolean(check.skipped));
}

type ReportWithMemory = Pick<RunReport, 'summary' | 'headline' | 'memory'>;

/** The statement whose session panic is the main finding of a run, if it is one. */
export function panickedStatement({
  headline,
  memory,
}: ReportWithMemory): WorstStatement | undefined {
  const worst = memory?.worst;
  return headline?.violated === 'quota.no-panic' && worst?.isCulprit === true ? worst : undefined;
}

export const KNOWN_ISSUE = {
  number: 32624,
  name: 'TiDB issue 32624',
  url: 'https://github.com/pingcap/tidb/issues/32624',
  fixed: 'From v6.5.4 and v7.1 the statement still fails, but with an error that says why.',
  version: 'v5.5.0-nightly',
  onItsVersion: 'Run it on the version of issue 32624, where a cancellation is a panic',
  met: 'had the known panic of issue 32624, which is accepted',
  withFixed: 'Compare it with a version that does not panic',
  comparison: formatCommand('reproduce', ['32624'], { quick: true }),
} as const;

/**
 * Whether the main finding is the panic of {@link KNOWN_ISSUE}: the statement reached its own
 * quota, and ended with the error of the issue. A seeded defect of memory control can imitate that.
 */
export function isKnownIssue(report: ReportWithMemory): boolean {
  const [worst] = report.summary.findings ?? [];
  const isLeading = worst?.isExpected === false && report.headline?.violated === worst.rule;
  if (isLeading && worst.knownDefect?.issue === KNOWN_ISSUE.number) return true;
  const statement = panickedStatement(report);
  if (statement === undefined) return false;
  const { errorCode, errorText, connection, quota, maxConsumed } = statement;
  const isSeeded = report.summary.seededDefects?.some(({ name }) => name.startsWith('mem.'));
  const hasItsError =
    errorCode === ER.UNKNOWN_ERROR && errorText === `Out Of Memory Quota![conn_id=${connection}]`;
  return hasItsError && quota > 0 && maxConsumed >= quota && isSeeded !== true;
}

/** Whether a run has passed with the panic of {@link KNOWN_ISSUE}: any other is a violation. */
export function hasMetKnownPanic({
  verdict,
  counters,
  violations = [],
}: Pick<RunSummary, 'verdict' | 'violations'> & Partial<Pick<RunSummary, 'counters'>>): boolean {
  const panicked = figureOf('panics', countersOf({ counters: counters ?? {} }));
  const hasOtherPanic = violations.some(({ rule }) => rule === 'quota.no-panic');
  return verdict === 'valid' && panicked > 0 && !hasOtherPanic;
}

/** Says that the failure is the known panic; empty if it is not. */
export function panicLine(report: ReportWithMemory): string {
  const isKnown = !arePanicsExpected(report.summary) && isKnownIssue(report);
  return isKnown ? `This is ${KNOWN_ISSUE.name}. ${KNOWN_ISSUE.fixed}` : '';
}
