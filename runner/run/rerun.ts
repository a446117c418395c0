import { type CheckResult, compose, type VerdictKind } from '../../checker/checker.ts';
import type { EarlyEndReason, RunSummary } from '../../reports/model/run-summary.ts';
import { oneLine } from '../../reports/terminal/terminal.ts';
import { UNWATCHED } from '../phases/input-and-result.ts';
import { runPhasesOnNode } from '../phases/run-phases-on-node.ts';
import { composeCounters } from '../report/compose-counters.ts';
import type { RunOptions } from '../settings/options.ts';
import { assemble } from '../simulation/assemble.ts';
import type { RunStatus } from '../store/run-status.ts';
import { drain } from './drain.ts';
import {
  failureName,
  failuresIn,
  findFailure,
  headlineCheck,
  withAnyHarm,
} from './failed-check.ts';
import { loadDefinitions } from './load-definitions.ts';
import type { Progress } from './progress.ts';

/** A run of another trace version cannot be compared event by event, only by its outcome. */

/** How the outcome of a new run compares with that of a saved run. */
export interface Recurrence {
  /** The same check failed again, or a run without a failure has the same verdict. */
  readonly reproduced: boolean;
  /** Verdict of the new run. */
  readonly verdict: VerdictKind;
  /** The comparison, in one sentence. */
  readonly outcome: string;
}

export interface Rerun extends Recurrence {
  readonly hash: string;
  readonly events: number;
  /** Time of the first violation, in virtual µs from the start of the run. */
  readonly violationAtUs?: number;
}

/** Runs the options of a saved run to their end, in memory, and compares the outcomes. */
export async function rerun(
  saved: { readonly options: RunOptions; readonly summary: RunSummary },
  progress: Progress,
  stopping: () => boolean,
): Promise<Rerun> {
  const { options, kind } = await loadDefinitions(saved.options);
  const observer = { ...UNWATCHED, step: progress.update.bind(progress), stopping };
  const input = assemble(options, observer, drain, kind);
  const stopReason = stopReasonOf(saved);
  const result = await runPhasesOnNode(input, { stopReason });
  const { hash, events } = result;
  const { checks } = composeCounters(result, options);
  progress.done();
  const times = failuresIn(checks, 0).flatMap(({ atUs }) => atUs ?? []);
  return {
    ...recurrenceOf(saved.summary, checks),
    hash,
    events,
    ...(times.length > 0 && { violationAtUs: Math.min(...times) }),
  };
}

/** A run that was killed, or is unknown because it was cut short, covers no more when it is repeated. */
export function stopReasonOf({
  summary,
  state,
}: Partial<Pick<RunStatus, 'state'>> & { readonly summary: RunSummary }):
  | EarlyEndReason
  | undefined {
  const { verdict, endedEarly } = summary;
  const isCutShort = verdict === 'unknown' || state === 'killed';
  return isCutShort ? (endedEarly?.reason ?? 'interrupt') : undefined;
}

/** Compares the checks of a new run with the result of a saved one. */
export function recurrenceOf(saved: RunSummary, checks: readonly CheckResult[]): Recurrence {
  const { verdict, cause } = compose(checks);
  const now = verdict === 'valid' ? verdict : `${verdict} (${oneLine(cause)})`;
  const failedCheck = headlineCheck(saved);
  if (failedCheck === undefined) {
    const reproduced = verdict === saved.verdict;
    const change = reproduced ? 'is still' : `was ${saved.verdict} and is now`;
    return { verdict, reproduced, outcome: `the run ${change} ${now}` };
  }
  const name = failureName(failedCheck);
  if (findFailure(withAnyHarm(failedCheck), { failures: failuresIn(checks, 0) }) === undefined) {
    const outcome = `${name} does not fail again: the run is ${now}`;
    return { verdict, reproduced: false, outcome };
  }
  const newCause = checks.find((check) => check.name === failedCheck.check)?.cause ?? cause;
  return { verdict, reproduced: true, outcome: `${name} fails again: ${oneLine(newCause)}` };
}
