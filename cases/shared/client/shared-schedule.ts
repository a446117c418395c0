import { SECOND_US } from '../../../base/time-units.ts';
import type { Deadline } from './deadline.ts';

/** Turns that are late by no more than this are made up for. */
const TIMER_LAG_US = 50_000;

/** Gives the waiting clients of a run their turns, at a rate that may change at any time. */
export class SharedSchedule {
  private latest: Promise<void> = Promise.resolve();
  private dueUs = 0;

  constructor(
    private readonly rate: { readonly perSecond: number },
    private readonly nowUs: () => number,
  ) {}

  turn(deadline: Deadline): Promise<void> {
    this.latest = this.latest.then(async () => {
      const nowUs = this.nowUs();
      this.dueUs = Math.max(nowUs - TIMER_LAG_US, this.dueUs + SECOND_US / this.rate.perSecond);
      if (this.dueUs > nowUs && !deadline.hasPassed) await deadline.sleep(this.dueUs - nowUs);
    });
    return this.latest;
  }
}
