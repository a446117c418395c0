import { countBefore } from '../../base/binary-search.ts';
import { SECOND_US } from '../../base/time-units.ts';
import type { Op } from '../history.ts';
import { isUnserved } from './load-sample.ts';

/** From the start of an operation until it was served, or, if it failed, until another one was. */
export interface ClientWait {
  readonly fromUs: number;
  readonly untilUs: number;
}

/** Shorter waits round to no downtime, and would make memory grow with the length of a run. */
const SHORTEST_US = SECOND_US / 20;

/** Keeps the longest wait that ended in each second. */
export class Waits {
  private readonly ended: ClientWait[] = [];
  private longestUs = 0;
  /** Start of the first operation that failed since the last one was served. */
  private failingSinceUs = Number.POSITIVE_INFINITY;
  private latestUs = 0;

  add({ outcome, error, invokedAtUs, completedAtUs: untilUs }: Op): void {
    const fromUs = Math.min(this.failingSinceUs, invokedAtUs);
    const isServed = outcome === 'ok' || (outcome === 'fail' && error && !isUnserved(error));
    this.latestUs = untilUs;
    this.failingSinceUs = isServed ? Number.POSITIVE_INFINITY : fromUs;
    if (!isServed || untilUs - fromUs < SHORTEST_US) return;
    this.longestUs = Math.max(this.longestUs, untilUs - fromUs);
    const last = this.ended.at(-1);
    if (last && Math.floor(last.untilUs / SECOND_US) === Math.floor(untilUs / SECOND_US)) {
      if (lengthOf(last) >= untilUs - fromUs) return;
      this.ended.pop();
    }
    this.ended.push({ fromUs, untilUs });
  }

  /** The waits that overlap an interval, including one that has not ended. */
  overlapping(fromUs: number, untilUs: number): ClientWait[] {
    const { ended } = this;
    const endedBy = (us: number): number => countBefore(ended, (wait) => wait.untilUs <= us);
    const open = { fromUs: this.failingSinceUs, untilUs: Math.max(untilUs, this.latestUs) };
    const near = ended.slice(endedBy(fromUs), endedBy(untilUs + this.longestUs));
    return [...near, open].filter((wait) => wait.fromUs < untilUs);
  }

  /** The longest wait that overlaps an interval; µs. */
  longestIn(fromUs: number, untilUs: number): number {
    return this.overlapping(fromUs, untilUs).reduce((us, one) => Math.max(us, lengthOf(one)), 0);
  }
}

function lengthOf({ fromUs, untilUs }: ClientWait): number {
  return untilUs - fromUs;
}
