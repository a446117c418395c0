import type { PlannedFault } from '../../nemesis/fault.ts';
import type { PlannedOptions } from './failing-run.ts';

/** The same run, ended after `untilUs`; faults that would begin later are not in it. */
export function endedAfter(options: PlannedOptions, untilUs: number): PlannedOptions {
  const faults = options.plan.faults
    .filter(({ atUs }) => atUs < untilUs)
    .map((fault) => ({ ...fault, untilUs: Math.min(fault.untilUs, untilUs) }));
  return { ...options, runTimeUs: untilUs, plan: { faults } };
}

/**
 * The same run with a stretch of time taken out of it: later faults begin earlier by its length,
 * and faults that last through it are shorter by as much. Those that wait for an event go on
 * waiting.
 */
export function withoutStretch(
  options: PlannedOptions,
  fromUs: number,
  lengthUs: number,
): PlannedOptions {
  const moved = (us: number): number => (us <= fromUs ? us : Math.max(fromUs, us - lengthUs));
  const move = (fault: PlannedFault): PlannedFault =>
    fault.after === undefined
      ? { ...fault, atUs: moved(fault.atUs), untilUs: moved(fault.untilUs) }
      : fault;
  const faults = options.plan.faults.map(move).sort(inOrder);
  return { ...options, runTimeUs: moved(options.runTimeUs), plan: { faults } };
}

/** Stretches of the run in which no fault begins or ends, in their order. */
export function quietStretches({ plan, runTimeUs }: PlannedOptions): Stretch[] {
  const moments = new Set([0, runTimeUs]);
  const timed = plan.faults.filter(({ after }) => after === undefined);
  for (const { atUs, untilUs } of timed) moments.add(atUs).add(Math.min(untilUs, runTimeUs));
  const sorted = [...moments].sort((a, b) => a - b);
  return sorted.slice(1).map((untilUs, i) => {
    const fromUs = sorted[i] ?? 0;
    return { fromUs, lengthUs: untilUs - fromUs };
  });
}

/** A part of a run’s safety phase; µs. */
export interface Stretch {
  readonly fromUs: number;
  readonly lengthUs: number;
}

/** A time that a person can read, at most a tenth longer than it was; µs. */
export function readable(us: number): number {
  let unit = 1;
  while (us > 100 * unit) unit *= 10;
  return Math.ceil(us / unit) * unit;
}

/** End of a run that still shows the events at `us`. */
export function momentAfter(us: number): number {
  return readable(Math.max(us, 0) + 1000);
}

/** The order of the faults in any plan. */
function inOrder(a: PlannedFault, b: PlannedFault): number {
  return a.atUs - b.atUs || a.untilUs - b.untilUs;
}
