/** Session panics, as every output names and counts them. */

import { counted } from '../../base/counted.ts';
import { ER } from '../../base/error-codes.ts';
import { formatCommand } from '../../base/format-command.ts';
import { sessionPanicsIn } from '../../checker/quota/pressure-counts.ts';
import type { MemoryCounters } from '../../checker/rows/memory.ts';
import type { WorstStatement } from '../model/memory-report.ts';
import type { RunReport } from '../model/run-report.ts';
import type { RunSummary } from '../model/run-summary.ts';

/** The name that a report gives to a `cancel` action that ended in a session panic. */
export const PANIC = 'panic';

export function memoryCountersOf({
  counters,
}: Pick<RunSummary, 'counters'>): MemoryCounters | undefined {
  return (counters as { memory?: MemoryCounters } | undefined)?.memory;
}

/** `131 session panics`; empty if there was none. */
export function describePanics(summary: RunSummary): string {
  const panics = sessionPanicsIn(memoryCountersOf(summary));
  return panics === 0 ? '' : counted(panics, 'session panic');
}

/** Whether the check has accepted the panics of a run, which may have failed for another reason. */
export function arePanicsExpected({ verdict, checks }: RunSummary): boolean {
  if (verdict === 'valid') return true;
  const check = checks.find(({ name }) => name === 'quota.no-panic');
  return check?.verdict === 'valid' || (check?.verdict === 'unknown' && Boolean(check.skipped));
}

/**
 * Each quota action, and how often it was taken. TiDB counts a panic as a `cancel` action, once for
 * every worker that it stops. If there are panics, both are therefore counted by statement.
 */
export function actionCounts(summary: RunSummary): [action: string, times: number][] {
  const actions = Object.entries(summary.memory?.actions ?? {});
  const counters = memoryCountersOf(summary);
  const [panicked, cancelled] = [sessionPanicsIn(counters), counters?.breaches.cancelled ?? 0];
  if (panicked === 0) return actions;
  const milder = actions.filter(([action]) => action !== 'cancel');
  if (cancelled > 0) milder.push(['cancel', cancelled]);
  return [...milder, [PANIC, panicked]];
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
  withFixed: 'Compare it with a fixed version',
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
  const panicked = sessionPanicsIn(memoryCountersOf({ counters: counters ?? {} }));
  const hasOtherPanic = violations.some(({ rule }) => rule === 'quota.no-panic');
  return verdict === 'valid' && panicked > 0 && !hasOtherPanic;
}

/** How many unexpected panics there were, and whether they are known; empty without any. */
export function panicLine(report: ReportWithMemory): string {
  if (arePanicsExpected(report.summary)) return '';
  const panics = describePanics(report.summary);
  const issue = isKnownIssue(report) ? `This is ${KNOWN_ISSUE.name}. ${KNOWN_ISSUE.fixed}` : '';
  return `${panics && `${panics} in this run.`} ${issue}`.trim();
}
