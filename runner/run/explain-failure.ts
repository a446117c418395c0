/** What only repeating a failure shows: its steps on the simulation, a script on real servers. */
import type { RunReport } from '../../reports/model/run-report.ts';
import type { RunOptions } from '../settings/options.ts';
import type { Given } from './load-definitions.ts';
import type { RunControl } from './run-observer.ts';
import { replayMsOf, withTrace } from './trace-failure.ts';

/** A result waits for a replay of up to this wall time. */
const QUICK_REPLAY_MS = 20_000;

export interface ExplainRequest extends RunControl {
  /** A case and nemeses that a program defines, instead of names or files in the options. */
  readonly given?: Given;
  /** Skips the step-by-step trace of a failure, for a report that nobody will read. */
  readonly isBrief?: boolean;
  /** Called with the saved report of a failure whose replay will take a while. */
  beforeSlowReplay?(report: RunReport): void;
}

/** Returns undefined if it has nothing to add to the report. */
export type ExplainFailure = (
  report: RunReport,
  options: RunOptions,
  request: ExplainRequest & { readonly isUnattended?: boolean },
) => Promise<RunReport | undefined>;

export const explainByReplay: ExplainFailure = async (report, options, request) => {
  if (request.isBrief || !report.awaitsReplay || isInterrupted(request)) return undefined;
  // A soak replays one late failure of each cause at its end, outside the time limits of seeds.
  const isSlow = replayMsOf(report) > QUICK_REPLAY_MS;
  if (isSlow && request.isUnattended) return undefined;
  if (isSlow) request.beforeSlowReplay?.(report);
  const control = { progress: request.progress, stopping: () => isInterrupted(request) };
  return withTrace(report, options, control, request.given?.definition);
};

export function isInterrupted(control: RunControl): boolean {
  return control.stopping() || control.finishing?.() === 'interrupt';
}
