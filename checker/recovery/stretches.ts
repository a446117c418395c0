import { SECOND_US } from '../../base/time-units.ts';
import { type LoadSample, latencyUsOf, NO_LOAD, sumOf } from './load-sample.ts';

/** A store gets its leaders back only after some time, so a shorter recovery shows too little. */
export const STABLE_US = 30 * SECOND_US;
/** A collapse is one only while it takes this share of the time since it began. */
const COLLAPSED_SHARE = 0.7;

/** Windows of the load that have all collapsed, or none. */
export interface Stretch {
  readonly fromUs: number;
  untilUs: number;
  readonly isCollapsed: boolean;
  /** When the clients were last served well before it. */
  readonly servedUntilUs: number;
  /** The latency that the growth of the data could explain near its start. */
  grownUs: number;
  /** If growth is the cause, this window is near the start too, and has no fault's aftermath. */
  fastest: LoadSample;
  sample: LoadSample;
}

/**
 * Joins windows into stretches. A brief relief does not end a collapse: a slow store delays nobody
 * while a merge has taken its leaders away.
 */
export class Stretches {
  latest: Stretch | undefined = undefined;
  /** The collapse before the latest stretch, for as long as it may continue. */
  interrupted: Stretch | undefined = undefined;
  private servedUntilUs = 0;

  add(window: LoadSample, isCollapsed: boolean, untilUs: number, grownUs: number): Stretch {
    if (this.latest?.isCollapsed !== isCollapsed) {
      const { interrupted, servedUntilUs } = this;
      const fromUs = untilUs - window.lengthUs;
      const empty = { fromUs, untilUs, servedUntilUs, grownUs, fastest: window, sample: NO_LOAD };
      this.interrupted = isCollapsed ? undefined : this.latest;
      this.latest = interrupted ?? { ...empty, isCollapsed };
    }
    const { latest } = this;
    if (latest.sample.lengthUs < STABLE_US) latest.grownUs = grownUs;
    if (latencyUsOf(window) < latencyUsOf(latest.fastest)) latest.fastest = window;
    latest.sample = sumOf(latest.sample, window);
    latest.untilUs = untilUs;
    if (!isCollapsed) this.servedUntilUs = untilUs;
    if (this.interrupted && isEndedBy(this.interrupted, latest)) this.interrupted = undefined;
    return latest;
  }

  /** No stretch continues into the next period. */
  clear(): void {
    this.latest = undefined;
    this.interrupted = undefined;
  }
}

function isEndedBy(collapse: Stretch, relief: Stretch): boolean {
  const share = collapse.sample.lengthUs / (relief.untilUs - collapse.fromUs);
  return relief.sample.lengthUs >= STABLE_US || share < COLLAPSED_SHARE;
}
