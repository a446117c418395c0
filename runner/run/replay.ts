import { UsageError } from '../../base/usage-error.ts';
import type { Checkpoint } from '../../cluster/sim/trace.ts';
import type { RunSummary } from '../../reports/model/run-report.ts';
import { isForeign } from '../settings/case-name.ts';
import { formatDuration } from '../settings/duration.ts';
import { assemble } from '../simulation/assemble.ts';
import { simulateOnNode } from '../simulation/simulate-on-node.ts';
import { UNWATCHED } from '../simulation/simulation.ts';
import type { RunFolder } from '../store/run-folder.ts';
import { describeTraceChange, readStoredRun, type TraceChange } from '../store/stored-run.ts';
import { versions } from '../store/version.ts';
import { loadDefinitions } from './load-definitions.ts';
import type { Progress } from './progress.ts';
import { type Recurrence, rerun } from './rerun.ts';
import { drain } from './run.ts';

export interface ReplayResult {
  /** Whether the trace hashes are equal. */
  readonly same: boolean;
  /** The summary of the original run. */
  readonly original: RunSummary;
  readonly hash: string;
  readonly events: number;
  /** Where the traces diverge, as one sentence; empty if they are the same. */
  readonly difference: string;
  /** Changes since the original run that may explain a difference. */
  readonly warnings: readonly string[];
  /** Only for a run of another trace version. */
  readonly otherVersion?: TraceChange & Recurrence;
}

/** Hint for the author of a nondeterministic case. */
const NOT_BY_SEED = 'the case may use Date.now(), Math.random() or a file instead of `random`';

/** Output of `replay --json`. */
export interface ReplayAnswer {
  /** Name and version of this format. */
  readonly schema: 'wavetank.replay/1';
  /** Whether the trace hashes are equal. */
  readonly same: boolean;
  /** Trace hash of the replay. */
  readonly hash: string;
  /** Number of events in the replay. */
  readonly events: number;
  /** Where the traces diverge; empty if they are the same. */
  readonly difference: string;
  /** An interrupted replay did not compare the traces to their end. */
  readonly interrupted: boolean;
  /**
   * Only for a run of another trace version: the `recorded` and `current` versions, the new
   * `verdict`, whether the result was `reproduced`, and that `outcome` as a sentence.
   */
  readonly otherVersion?: TraceChange & Recurrence;
}

export function replayAnswer(result: ReplayResult, interrupted: boolean): ReplayAnswer {
  const { same, hash, events, difference, otherVersion } = result;
  const schema = 'wavetank.replay/1';
  return {
    schema,
    same,
    hash,
    events,
    difference,
    interrupted,
    ...(otherVersion && { otherVersion }),
  };
}

/**
 * Runs a saved run again, in memory, and compares the traces. An interrupted run is repeated up to
 * its interruption. For a run of another trace version, the outcomes are compared instead. Throws a
 * `UsageError` for a run that did not finish.
 */
export async function replay(
  folder: RunFolder,
  progress: Progress,
  stopping: () => boolean,
): Promise<ReplayResult> {
  const record = await readStoredRun(folder);
  const { summary: original, traceChange } = record;
  if (original !== undefined && traceChange !== undefined) {
    progress.say(describeTraceChange(traceChange));
    const saved = { options: record.options, summary: original };
    const { hash, events, reproduced, verdict, outcome } = await rerun(saved, progress, stopping);
    const same = hash === original.hash;
    const difference = same ? '' : 'the trace versions differ';
    const otherVersion = { ...traceChange, reproduced, verdict, outcome };
    return { same, original, hash, events, difference, warnings: [], otherVersion };
  }
  if (original === undefined || original.hash === '') {
    throw new UsageError(`${folder.path}: the run did not finish, so there is no trace to compare`);
  }
  const untilUs = Math.round(original.simulatedSeconds * 1e6);
  const { options, kind } = await loadDefinitions(record.options);
  const input = assemble(
    options,
    {
      ...UNWATCHED,
      step: (state) => {
        progress.update(state);
        reachedUs = state.nowUs;
      },
      stopping: () => reachedUs >= untilUs || stopping(),
    },
    drain,
    kind,
  );
  let reachedUs = 0;
  const { hash, events } = await simulateOnNode(input);
  progress.done();
  const same = hash === original.hash;
  const saved = folder.readCheckpoints();
  const divergence = same ? '' : describeDivergence(saved, input.cluster.checkpoints);
  const difference =
    same || !isForeign(options.case) ? divergence : `${NOT_BY_SEED}: ${divergence}`;
  return { same, original, hash, events, difference, warnings: warningsOf(record.versions) };
}

function warningsOf(then: { readonly wavetank: string; readonly node: string }): string[] {
  const now = versions();
  const changes: string[] = [];
  if (then.wavetank !== now.wavetank) {
    changes.push(`the run was made by wavetank ${then.wavetank}, this is ${now.wavetank}`);
  }
  if (then.node !== now.node)
    changes.push(`the run was made on Node ${then.node}, not ${now.node}`);
  return changes;
}

/** Where two traces diverge, as one sentence, to the precision of their checkpoints. */
export function describeDivergence(
  saved: readonly Checkpoint[],
  now: readonly Checkpoint[],
): string {
  const shared = Math.min(saved.length, now.length);
  for (let i = 0; i < shared; i++) {
    const before = saved[i] as Checkpoint;
    if (before.hash !== (now[i] as Checkpoint).hash) return between(saved[i - 1], before);
  }
  const last = saved[shared - 1];
  if (last === undefined) return 'the traces have no checkpoint in common';
  const when = formatDuration(last.timeUs);
  return `the traces agree up to event ${last.events}, at ${when} of virtual time, and diverge after it`;
}

function between(same: Checkpoint | undefined, different: Checkpoint): string {
  const from = same ?? { events: 0, timeUs: 0 };
  return (
    `the traces diverge between events ${from.events} and ${different.events}, ` +
    `${formatDuration(from.timeUs)} to ${formatDuration(different.timeUs)} of virtual time`
  );
}
