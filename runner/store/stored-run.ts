import { SECOND_US } from '../../base/time-units.ts';
import type { FaultPlan } from '../../nemesis/plan/plan.ts';
import { planUntil } from '../settings/decide-plan.ts';
import { topologyFor } from '../settings/options.ts';
import { FILE_LIMITS, readText } from '../settings/read-text.ts';
import { targetOf } from '../settings/target.ts';
import { FILES, type RunFolder } from './run-folder.ts';
import { type RunStatus, readRunStatus } from './run-status.ts';
import { TRACE_VERSION } from './version.ts';

/** A saved run, ready to be run again. */
export interface StoredRun extends RunStatus {
  /** Present if the run has another trace version, so that its events cannot be repeated. */
  readonly traceChange?: TraceChange;
}

/** The trace versions of a saved run and of this program. */
export interface TraceChange {
  readonly recorded: number;
  readonly current: number;
}

/**
 * Reads a saved run. Another trace version may generate other faults from the same seed, so such a
 * run gets its saved plan. Throws a `UsageError` if a file is missing or malformed.
 */
export async function readStoredRun(folder: RunFolder): Promise<StoredRun> {
  const record = readRunStatus(folder);
  const { options } = record;
  const { trace: recorded } = record.versions;
  if (recorded === TRACE_VERSION || !targetOf(options).isSimulated) return record;
  const traceChange = { recorded, current: TRACE_VERSION };
  return { ...record, options: { ...options, plan: await savedPlan(folder, record) }, traceChange };
}

/** The faults of a saved run. Throws a `UsageError` if its plan is missing or malformed. */
export async function savedPlan(
  folder: RunFolder,
  { options, planSoFar, summary }: RunStatus,
): Promise<FaultPlan> {
  if (planSoFar !== undefined) return planSoFar;
  const reachedUs = (summary?.simulatedSeconds ?? 0) * SECOND_US;
  if (options.plan?.repeated !== undefined)
    return planUntil(options, options.stopAtUs ?? reachedUs);
  if (options.plan !== undefined) return options.plan;
  const { readPlan } = await import('../settings/plan-file.ts');
  const file = folder.file(FILES.plan);
  const text = readText('the saved plan', file, FILE_LIMITS.plan);
  return readPlan(file, text, topologyFor(options), options.runTimeUs);
}

export function describeTraceChange({ recorded, current }: TraceChange): string {
  return (
    `the run has trace version ${recorded} and this program has ${current}: ` +
    'using its saved settings and plan, but the events may differ'
  );
}
