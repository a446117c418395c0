/**
 * # Schedulers
 *
 * Five ways to move leaders and peers, by the names under which PD knows them. Three are there to
 * make trouble (`shuffle-leader`, `shuffle-region`, `random-merge`), two to even things out
 * (`balance-leader`, `balance-region`); switched on together they work against each other, which is
 * the point. A scheduler is one function, and one line here.
 *
 * Left out: hot regions, labels and placement rules, evict-leader and grant-leader, scatter.
 */

import type { Operator } from '../operators/operator.ts';
import type { LimitedKind } from '../operators/operator-controller.ts';
import { BUSY_INTERVAL_US, longerIntervalUs } from '../schedule-config.ts';
import type { ScheduleContext } from '../schedule-context.ts';
import { balanceLeader, balanceRegion, RetryQuota } from './balance.ts';
import { randomMerge, shuffleLeader, shuffleRegion } from './shuffle.ts';

interface Scheduler {
  /** It rests while the operators of this kind are at their limit. */
  readonly limit: LimitedKind;
  /** One try to find something to do; empty if it found nothing. */
  schedule(context: ScheduleContext, quota: RetryQuota): readonly Operator[];
}

export const SCHEDULERS: ReadonlyMap<string, Scheduler> = new Map<string, Scheduler>([
  ['balance-leader-scheduler', { limit: 'leader', schedule: balanceLeader }],
  ['balance-region-scheduler', { limit: 'region', schedule: balanceRegion }],
  ['random-merge-scheduler', { limit: 'merge', schedule: randomMerge }],
  ['shuffle-leader-scheduler', { limit: 'leader', schedule: shuffleLeader }],
  ['shuffle-region-scheduler', { limit: 'region', schedule: shuffleRegion }],
]);

/** Tries in one run before the scheduler is taken to have nothing to do. */
const TRIES = 10;

interface Timed extends Scheduler {
  readonly quota: RetryQuota;
  intervalUs: number;
  dueUs: number;
}

/**
 * When schedulers run: the sooner, the more they find. One whose limit is reached keeps its pace.
 * Source: PD `coordinator.runScheduler`, `scheduleController`.
 */
export class SchedulerController {
  private readonly timed = new Map<string, Timed>();

  constructor(private readonly contextOf: (name: string, nowUs: number) => ScheduleContext) {}

  /** Adds a scheduler; false if there is none of this name, or it runs already. */
  add(name: string, nowUs: number): boolean {
    const scheduler = SCHEDULERS.get(name);
    if (scheduler === undefined || this.timed.has(name)) return false;
    const pace = { intervalUs: BUSY_INTERVAL_US, dueUs: nowUs + BUSY_INTERVAL_US };
    this.timed.set(name, { ...scheduler, ...pace, quota: new RetryQuota() });
    return true;
  }

  /** Removes a scheduler; its operators go on. False if it does not run. */
  remove(name: string): boolean {
    return this.timed.delete(name);
  }

  /** Names of those that run, in the order in which they were added. */
  names(): string[] {
    return [...this.timed.keys()];
  }

  /** Lets every scheduler run that is due. */
  tick(nowUs: number): void {
    for (const [name, timed] of this.timed) {
      if (timed.dueUs > nowUs) continue;
      this.run(timed, this.contextOf(name, nowUs));
      timed.dueUs = nowUs + timed.intervalUs;
    }
  }

  /** When the next one is due; infinity if there is none. */
  get nextDueUs(): number {
    let nextUs = Number.POSITIVE_INFINITY;
    for (const { dueUs } of this.timed.values()) nextUs = Math.min(nextUs, dueUs);
    return nextUs;
  }

  private run(timed: Timed, context: ScheduleContext): void {
    if (context.operators.isAtLimit(timed.limit)) return;
    for (let attempt = 0; attempt < TRIES; attempt++) {
      const operators = timed.schedule(context, timed.quota);
      if (operators.length === 0) continue;
      timed.intervalUs = BUSY_INTERVAL_US;
      context.operators.addWaiting(operators, context.nowUs);
      return;
    }
    timed.intervalUs = longerIntervalUs(timed.intervalUs);
  }
}
