import { compose, type VerdictKind } from '../../checker/checker.ts';
import type { RunSummary } from '../../reports/model/run-report.ts';
import { oneLine } from '../../reports/text/terminal.ts';
import type { RunOptions } from '../settings/options.ts';
import { assemble } from '../simulation/assemble.ts';
import { simulateOnNode } from '../simulation/simulate-on-node.ts';
import { UNWATCHED } from '../simulation/simulation.ts';
import { anomalyName, anomalyOf, failuresIn, findFailure } from './anomaly.ts';
import { loadDefinitions } from './load-definitions.ts';
import type { Progress } from './progress.ts';
import { drain } from './run.ts';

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
  const { checks, hash, events } = await simulateOnNode(assemble(options, observer, drain, kind));
  progress.done();
  const { verdict, cause } = compose(checks);
  const failures = failuresIn(checks, 0);
  const times = failures.flatMap(({ atUs }) => atUs ?? []);
  const run = {
    verdict,
    hash,
    events,
    ...(times.length > 0 && { violationAtUs: Math.min(...times) }),
  };
  const now = verdict === 'valid' ? verdict : `${verdict} (${oneLine(cause)})`;
  const anomaly = anomalyOf(saved.summary);
  if (anomaly === undefined) {
    const reproduced = verdict === saved.summary.verdict;
    const change = reproduced ? 'is still' : `was ${saved.summary.verdict} and is now`;
    return { ...run, reproduced, outcome: `the run ${change} ${now}` };
  }
  const name = anomalyName(anomaly);
  if (findFailure(anomaly, { failures }) === undefined) {
    return { ...run, reproduced: false, outcome: `${name} does not fail again: the run is ${now}` };
  }
  const newCause = checks.find((check) => check.name === anomaly.check)?.cause ?? cause;
  return { ...run, reproduced: true, outcome: `${name} fails again: ${oneLine(newCause)}` };
}
