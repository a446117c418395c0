/**
 * Adds the statements and requests of a failure to its report, after the run or at any later time.
 */

import { existsSync } from 'node:fs';
import type { RunReport } from '../../reports/model/run-report.ts';
import { render } from '../report/render.ts';
import { failureOf, retrace } from '../report/retrace/retrace.ts';
import { isRepeatable, readStoredReport } from '../report/stored-report.ts';
import type { RunOptions } from '../settings/options.ts';
import { withTracedCause } from '../signatures/violations.ts';
import { readRunReport } from '../store/read/report.ts';
import { FILES, type RunFolder } from '../store/run-folder.ts';
import { drain } from './drain.ts';
import { type Given, kindOf, loadDefinitions } from './load-definitions.ts';
import type { Progress } from './progress.ts';

export interface TraceControl {
  readonly progress: Progress;
  stopping(): boolean;
}

/** The wall time that the run took up to its failure. */
export function replayMsOf({ firstViolation, summary }: RunReport): number {
  return ((firstViolation?.atUs ?? 0) / 1000) * (summary.wallSeconds / summary.simulatedSeconds);
}

/** Undefined if the replay was stopped, so that it can be made up for. */
export async function withTrace(
  { awaitsReplay: _, ...report }: RunReport,
  options: RunOptions,
  { progress, stopping }: TraceControl,
  definition?: Given['definition'],
): Promise<RunReport | undefined> {
  const failure = failureOf(report);
  // Loaded again, to reset the variables of a user's case.
  const kind = await kindOf(options.case, definition).catch(() => undefined);
  if (failure === undefined || kind === undefined) return report;
  progress.say('repeating the run up to the failure, to trace it step by step');
  const reached = (nowUs: number, untilUs: number): void => progress.replaying?.(nowUs, untilUs);
  const traced = await retrace({ options, kind, failure, stopping, reached }, drain);
  progress.done();
  if (stopping()) return undefined;
  const { headline } = traced ?? {};
  const violations = withTracedCause(report.summary.violations ?? [], headline);
  const summary = { ...report.summary, ...(headline && { headline, violations }) };
  return { ...report, ...traced, summary };
}

/** Completes the report of a saved run, if that awaits a replay which this release can make. */
export async function traceSavedRun(folder: RunFolder, control: TraceControl): Promise<void> {
  if (![FILES.report, FILES.run].every((file) => existsSync(folder.file(file)))) return;
  const stored = readStoredReport(folder.path);
  if (!stored.awaitsReplay || stored.running || !isRepeatable(stored) || control.stopping()) return;
  const record = folder.readRecord();
  const { options } = await loadDefinitions(record.options);
  // As it was saved: `stored` has the paths of the folder's present place.
  const traced = await withTrace(readRunReport(folder.file(FILES.report)), options, control);
  if (traced === undefined) return;
  render(folder, traced);
  if (record.summary !== undefined) folder.writeRecord({ ...record, summary: traced.summary });
}
