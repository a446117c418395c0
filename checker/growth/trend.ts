/**
 * Whether a quantity keeps growing. A slope would miss a leak of one goroutine at each fault, and
 * would mistake a burst for one. So this counts *steps*: rises above the usual level that were
 * never undone, not even at rest. A leak has steps to the end, and those of a pool die away.
 */
import { SECOND_US } from '../../base/time-units.ts';

/** When a process was sampled. Both numbers continue over the seeds of a soak. */
export interface SampleMoment {
  /** How long the process has been under load. */
  readonly loadUs: number;
  /** The faults that have ended in that time. */
  readonly faults: number;
  /** Whether a server of the cluster was down or cut off. */
  readonly isInOutage: boolean;
}

export interface TrendPoint extends SampleMoment {
  readonly value: number;
}

export interface Trend {
  readonly from: number;
  readonly to: number;
  readonly steps: number;
  readonly sinceUs: number;
  readonly untilUs: number;
}

interface Rise extends SampleMoment {
  readonly by: number;
}

/** A leak at each reconnect pauses with the faults, so it is even only along their number. */
type TrendAxis = 'loadUs' | 'faults';

/** A healthy server may add up to three: one for each member of PD, or for each replica. */
export const LEAST_STEPS = 4;
const WARM_UP_US = 30 * SECOND_US;
/** Longer than the minute for which many timers and idle workers live. */
const LEAST_WINDOW_US = 75 * SECOND_US;
/** Beyond the last half of a run, shorter periods would give chance too many tries. */
const LEAST_LATE_WINDOW_US = 600 * SECOND_US;

export function isLongEnough(moments: readonly SampleMoment[]): boolean {
  return lengthUs(since(WARM_UP_US, moments)) >= LEAST_WINDOW_US;
}

/**
 * The growth over all points, or else over their last half, quarter and so on.
 *
 * @param atRest the value after the load has ended
 */
export function trendOf(points: readonly TrendPoint[], atRest: number): Trend | undefined {
  let window = since(WARM_UP_US, points);
  for (let halvings = 0; ; halvings++) {
    const [first] = window;
    const leastUs = halvings < 2 ? LEAST_WINDOW_US : LEAST_LATE_WINDOW_US;
    if (first === undefined || lengthUs(window) < leastUs) return undefined;
    const rises = risesOf(window, atRest);
    if (continues(rises, window, 'loadUs') || continues(rises, window, 'faults')) {
      const to = Math.max(...floorOf(window, atRest));
      return {
        from: to - sumOf(rises),
        to,
        steps: rises.length,
        sinceUs: first.loadUs,
        untilUs: first.loadUs + lengthUs(window),
      };
    }
    window = since(first.loadUs + lengthUs(window) / 2, window);
  }
}

export function since<T extends SampleMoment>(fromUs: number, moments: readonly T[]): T[] {
  return moments.filter(({ loadUs }) => loadUs >= fromUs);
}

/** The steps of some points. A return to the usual level, as after a fault, is none. */
export function risesOf(points: readonly TrendPoint[], atRest: number): Rise[] {
  const floor = floorOf(points, atRest);
  const rises: Rise[] = [];
  let level = floor[0] ?? 0;
  for (const [at, point] of points.entries()) {
    const value = floor[at] as number;
    if (value <= level) continue;
    const usual = middleOf(points.slice(0, at).map((earlier) => earlier.value));
    if (value > usual) rises.push({ ...point, by: value - Math.max(level, usual) });
    level = value;
  }
  return rises;
}

/**
 * The least value from each point on. A fall during an outage undoes nothing, because a leaked
 * loop then waits in another place, such as a request to the lost server.
 */
function floorOf(points: readonly TrendPoint[], atRest: number): number[] {
  let least = atRest;
  const backwards = points.toReversed().map(({ value, isInOutage }) => {
    if (!isInOutage) least = Math.min(least, value);
    return Math.min(least, value);
  });
  return backwards.reverse();
}

/** Whether each third of a window has steps, which neither slow down nor stop before its end. */
function continues(
  rises: readonly Rise[],
  window: readonly SampleMoment[],
  axis: TrendAxis,
): boolean {
  const start = window[0]?.[axis] ?? 0;
  const length = (window.at(-1)?.[axis] ?? 0) - start;
  const shareOf = (rise: Rise): number => (rise[axis] - start) / length;
  const shares = [...new Set(rises.map(shareOf))];
  if (shares.length < LEAST_STEPS || lengthUs(rises) < (2 / 3) * LEAST_WINDOW_US) return false;
  const [early = 0, middle = 0, late = 0] = [1, 2, 3].map((third) =>
    sumOf(rises.filter((rise) => Math.max(1, Math.ceil(3 * shareOf(rise))) === third)),
  );
  // With few steps, chance decides in which third one of them falls.
  const slowsDown = late + Math.min(...rises.map(({ by }) => by)) <= early / 2;
  const longestGap = Math.max(...shares.map((share, at) => share - (shares[at - 1] ?? share)));
  const hasStopped = 1 - Math.max(...shares) > Math.max(2 * longestGap, 1 / 8);
  return Math.min(early, middle, late) > 0 && !slowsDown && !hasStopped;
}

function lengthUs(moments: readonly SampleMoment[]): number {
  return (moments.at(-1)?.loadUs ?? 0) - (moments[0]?.loadUs ?? 0);
}

function sumOf(rises: readonly Rise[]): number {
  return rises.reduce((sum, { by }) => sum + by, 0);
}

function middleOf(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;
}
