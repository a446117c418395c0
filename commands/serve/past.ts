import { serverVersion } from '../../cluster/shared/profiles.ts';
import type { Session, SessionSource } from '../../cluster/shared/session.ts';
import { assemble } from '../../runner/run/assemble.ts';
import { loadDefinitions } from '../../runner/run/load-definitions.ts';
import type { Progress } from '../../runner/run/progress.ts';
import { rerun } from '../../runner/run/rerun.ts';
import { drain } from '../../runner/run/run.ts';
import type { Violation } from '../../runner/run/run-checks.ts';
import { Halted, simulate } from '../../runner/run/simulate.ts';
import { UNWATCHED } from '../../runner/run/simulation.ts';
import { formatDuration } from '../../runner/settings/duration.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import { UsageError } from '../../runner/settings/usage-error.ts';
import { describeTraceChange, type StoredRun } from '../../runner/store/stored-run.ts';
import type { Moment } from './moment.ts';
import type { ServedWorld } from './serve.ts';

export interface Past extends ServedWorld {
  /** The assertion that ended the run there, if one did. */
  readonly violation: Violation | undefined;
}

/**
 * The virtual time to open. A failed run of another trace version is first run to its end, to see
 * whether it still fails, and when. Throws a `UsageError` if `failure` no longer exists.
 */
export async function timeInRun(
  { options, summary, traceChange }: Omit<StoredRun, 'versions'>,
  { atUs, isFailure }: Moment,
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
 * Runs a run up to a moment and leaves its world like that: nothing is healed, nodes that are down
 * stay down, and the clients of the case stand still, with their transactions open. The moment is
 * that of a violated assertion if one ends the run before. Throws a `UsageError` if the run ends
 * before the moment.
 *
 * Its time stands still while nothing is asked. Assertions violated from there on are only
 * reported: the run is wrecked already, and the user wants to look at the wreck.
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
  let isHeld = false;
  const source = holdable(input.cluster.source, () => isHeld);
  try {
    const { simulatedUs } = await simulate({ ...input, source, haltUs: untilUs });
    const end = formatDuration(simulatedUs);
    throw new UsageError(`--at: the run ends at ${end}, before ${formatDuration(untilUs)}`);
  } catch (error) {
    if (!(error instanceof Halted)) throw error;
    isHeld = true;
    const { violation } = error;
    const onViolation = (later: Violation): void =>
      progress.say(`violated after that moment: ${later.rule}: ${later.message}`);
    const version = serverVersion(options.profile);
    return { cluster: input.cluster, version, violation, clock: { idle: 'stands', onViolation } };
  } finally {
    progress.done();
  }
}

/**
 * The sessions of a case, until they are held: from then on no request of the case leaves the
 * client machine. Its connections stay as they are, with their transactions and their locks. Before
 * that, the trace is unchanged: answers are settled in the same events.
 */
function holdable(source: SessionSource, isHeld: () => boolean): SessionSource {
  const never = new Promise<never>(() => {});
  const wrap = (session: Session): Session => ({
    id: session.id,
    execute: (sql, params) => (isHeld() ? never : session.execute(sql, params)),
    close: () => (isHeld() ? undefined : session.close()),
  });
  return {
    get nodeCount() {
      return source.nodeCount;
    },
    connect: (node) => (isHeld() ? never : source.connect(node).then(wrap)),
  };
}
