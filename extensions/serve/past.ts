import { UsageError } from '../../base/usage-error.ts';
import type {
  RecordedSession,
  RecordedSource,
} from '../../cases/shared/statements/recorded-session.ts';
import { serverVersion } from '../../cluster/shared/profiles.ts';
import { renderCause } from '../../rules/render.ts';
import type { ObservedViolation } from '../../rules/violation.ts';
import { Halted } from '../../runner/phases/active-run.ts';
import { UNWATCHED } from '../../runner/phases/input-and-result.ts';
import { runPhases } from '../../runner/phases/run-phases.ts';
import { drain } from '../../runner/run/drain.ts';
import { loadDefinitions } from '../../runner/run/load-definitions.ts';
import type { Progress } from '../../runner/run/progress.ts';
import { rerun } from '../../runner/run/rerun.ts';
import { formatDuration } from '../../runner/settings/duration.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import { assemble } from '../../runner/simulation/assemble.ts';
import { describeTraceChange, type StoredRun } from '../../runner/store/stored-run.ts';
import type { ServedMoment } from './moment.ts';
import type { ServedWorld } from './serve.ts';

export interface Past extends ServedWorld {
  /** The invariant violation that ended the run at that time, if any. */
  readonly violation: ObservedViolation | undefined;
}

/**
 * The virtual time to open. A failed run of another trace version is first run to its end, to see
 * whether it still fails, and when. Throws a `UsageError` if `failure` no longer exists.
 */
export async function timeInRun(
  { options, summary, traceChange }: Pick<StoredRun, 'options' | 'summary' | 'traceChange'>,
  { atUs, isFailure }: ServedMoment,
  progress: Progress,
): Promise<number> {
  if (traceChange === undefined) return atUs;
  progress.say(describeTraceChange(traceChange));
  if (summary?.verdict !== 'invalid') return atUs;
  const { outcome, violationAtUs } = await rerun({ options, summary }, progress, () => false);
  if (isFailure && violationAtUs === undefined) {
    throw new UsageError(`--at: ${outcome}; give a time instead of "failure"`);
  }
  progress.say(outcome);
  return isFailure ? (violationAtUs ?? atUs) : atUs;
}

/**
 * Repeats a run up to a point in time and pauses it: nothing is healed, nodes that are down stay
 * down, and the clients of the case keep their transactions open. It pauses earlier if an invariant
 * violation ends the run. Throws a `UsageError` if the run finishes before that time.
 *
 * Virtual time passes only during requests. Later violations are only reported: the cluster is
 * already broken, and the user wants to inspect it.
 *
 * @param untilUs virtual time from the start of the run
 */
export async function pastOf(
  options: RunOptions,
  untilUs: number,
  progress: Progress,
): Promise<Past> {
  const observer = { ...UNWATCHED, step: progress.update.bind(progress) };
  const loaded = await loadDefinitions(options);
  const input = assemble(loaded.options, observer, drain, loaded.kind);
  let isPaused = false;
  const { cluster } = input;
  const source = pausable(input.source, () => isPaused);
  try {
    const { simulatedUs } = await runPhases({ ...input, source }, { haltUs: untilUs });
    const end = formatDuration(simulatedUs);
    throw new UsageError(`--at: the run ends at ${end}, before ${formatDuration(untilUs)}`);
  } catch (error) {
    if (!(error instanceof Halted)) throw error;
    isPaused = true;
    const { violation } = error;
    const onViolation = (later: ObservedViolation): void =>
      progress.say(`violated after the pause: ${renderCause(later)}`);
    const version = serverVersion(options.profile);
    return { cluster, version, violation, clock: { idle: 'paused', onViolation } };
  } finally {
    progress.done();
  }
}

/**
 * Sessions that can be paused: from then on the case sends no request, and its connections keep
 * their transactions and locks. Until then the trace is unchanged, because the promises settle in
 * the same events.
 */
function pausable(source: RecordedSource, isPaused: () => boolean): RecordedSource {
  const never = new Promise<never>(() => {});
  const wrap = (session: RecordedSession): RecordedSession => {
    const [record, close] = [session.record.bind(session), session.close.bind(session)];
    session.record = (...request) => (isPaused() ? never : record(...request));
    session.close = () => (isPaused() ? undefined : close());
    return session;
  };
  return {
    get nodeCount() {
      return source.nodeCount;
    },
    connect: (node) => (isPaused() ? never : source.connect(node).then(wrap)),
  };
}
