import { SECOND_US } from '../../base/time-units.ts';
import type { AwaitedEvent, PlannedFault } from '../../nemesis/faults/fault.ts';
import { endedAt, inOrder } from '../../nemesis/plan/plan.ts';
import { defectFrom, parseDefect } from '../settings/seeded-defects.ts';
import type { FailingRun, PlannedOptions } from './failing-run.ts';

/** From this length on, even a run with little load takes seconds of wall time. */
const LATE_US = 600 * SECOND_US;

/** Whether a run fails so late that every trial of its length is slow. */
export function isLate({ options, violationAtUs = options.runTimeUs }: FailingRun): boolean {
  return violationAtUs > LATE_US;
}

/** The run cut off at `untilUs`, without the faults that would start later. */
export function endedAfter(options: PlannedOptions, untilUs: number): PlannedOptions {
  const { stopAtUs: _, ...fixed } = options;
  return { ...fixed, runTimeUs: untilUs, plan: { faults: endedAt(options.plan.faults, untilUs) } };
}

/**
 * The run with an interval removed: later faults and defects start earlier, and faults that span it
 * become shorter. Of a fault that waits for an event, only the period of that wait moves.
 */
export function withoutInterval(
  options: PlannedOptions,
  fromUs: number,
  lengthUs: number,
): PlannedOptions {
  const moved = (us: number): number => (us <= fromUs ? us : Math.max(fromUs, us - lengthUs));
  const movedWait = (after: AwaitedEvent): AwaitedEvent => ({
    ...after,
    ...(after.fromUs !== undefined && { fromUs: moved(after.fromUs) }),
    ...(after.untilUs !== undefined && {
      untilUs: Math.max(moved(after.untilUs), moved(after.fromUs ?? 0) + 1),
    }),
  });
  const move = (fault: PlannedFault): PlannedFault =>
    fault.after === undefined
      ? { ...fault, atUs: moved(fault.atUs), untilUs: moved(fault.untilUs) }
      : { ...fault, after: movedWait(fault.after) };
  const faults = options.plan.faults.map(move).sort(inOrder);
  const bugs = options.bugs.map((text) => defectFrom(text, moved(parseDefect(text).fromUs)));
  return { ...options, bugs, runTimeUs: moved(options.runTimeUs), plan: { faults } };
}

/** The intervals in which no fault starts or ends, in order. */
export function quietIntervals({ plan, runTimeUs }: PlannedOptions): Interval[] {
  const times = new Set([0, runTimeUs]);
  const timed = plan.faults.filter(({ after }) => after === undefined);
  for (const { atUs, untilUs } of timed) times.add(atUs).add(Math.min(untilUs, runTimeUs));
  const sorted = [...times].sort((a, b) => a - b);
  return sorted.slice(1).map((untilUs, i) => {
    const fromUs = sorted[i] ?? 0;
    return { fromUs, lengthUs: untilUs - fromUs };
  });
}

/** An interval of the safety phase; µs. */
export interface Interval {
  readonly fromUs: number;
  readonly lengthUs: number;
}

/** Rounds a time up to two significant digits; µs. */
export function roundUp(us: number): number {
  let unit = 1;
  while (us > 100 * unit) unit *= 10;
  return Math.ceil(us / unit) * unit;
}

/** A run time that still includes the events at `us`. */
export function timeAfter(us: number): number {
  return roundUp(Math.max(us, 0) + 1000);
}

/** The period in which a fault acts. For one that waits for an event, it includes the wait. */
export function periodOf({ after, atUs, untilUs }: PlannedFault): {
  fromUs: number;
  untilUs: number;
} {
  if (after === undefined) return { fromUs: atUs, untilUs };
  return { fromUs: after.fromUs ?? 0, untilUs: (after.untilUs ?? Infinity) + untilUs };
}
