/**
 * # Schedulers
 *
 * The schedulers have the same names as in PD. Three create churn (`shuffle-leader`,
 * `shuffle-region`, `random-merge`), and two balance the load (`balance-leader`, `balance-region`).
 * Enabled together, they work against each other, which is intended. A sixth scheduler,
 * `evict-leader`, moves all leaders off a store before a planned restart. Each scheduler is one
 * function, and is registered by one line in this file.
 *
 * Hot-region scheduling, labels, placement rules, grant-leader and scatter are not simulated.
 */

import type { StoreInfo } from '../inventory/store-info.ts';
import type { RegionOperator } from '../operators/operator.ts';
import type { LimitedKind } from '../operators/operator-controller.ts';
import { BUSY_INTERVAL_US, longerIntervalUs } from '../schedule-config.ts';
import type { ScheduleContext } from '../schedule-context.ts';
import { balanceLeader, balanceRegion, RetryQuota } from './balance.ts';
import { EVICTION_PREFIX, evictLeader } from './evict-leader.ts';
import { randomMerge, shuffleLeader, shuffleRegion } from './shuffle.ts';

interface Scheduler {
  /** It is skipped while the operators of this kind are at their limit. */
  readonly limit: LimitedKind;
  /** One attempt to create operators; empty if there is nothing to do. */
  schedule(context: ScheduleContext, quota: RetryQuota): readonly RegionOperator[];
}

export const SCHEDULERS: ReadonlyMap<string, Scheduler> = new Map<string, Scheduler>([
  ['balance-leader-scheduler', { limit: 'leader', schedule: balanceLeader }],
  ['balance-region-scheduler', { limit: 'region', schedule: balanceRegion }],
  ['random-merge-scheduler', { limit: 'merge', schedule: randomMerge }],
  ['shuffle-leader-scheduler', { limit: 'leader', schedule: shuffleLeader }],
  ['shuffle-region-scheduler', { limit: 'region', schedule: shuffleRegion }],
]);

const EVICTION: Scheduler = { limit: 'leader', schedule: evictLeader };

function schedulerNamed(name: string): Scheduler | undefined {
  return name.startsWith(EVICTION_PREFIX) ? EVICTION : SCHEDULERS.get(name);
}

/** Why the simulation cannot run a scheduler; undefined if it can. */
export function whyNoScheduler(name: string): string | undefined {
  if (schedulerNamed(name) !== undefined) return undefined;
  const names = [...SCHEDULERS.keys(), `${EVICTION_PREFIX}<store id>`];
  return `the simulation has no scheduler "${name}", only ${names.join(', ')}`;
}

/** Attempts in one run before the scheduler is considered idle. */
const TRIES = 10;

interface Timed extends Scheduler {
  readonly quota: RetryQuota;
  intervalUs: number;
  dueUs: number;
}

/**
 * Decides when schedulers run: more often while they find work. One that is at its limit keeps its
 * interval. Source: PD `coordinator.runScheduler`, `scheduleController`.
 */
export class SchedulerController {
  private readonly timed = new Map<string, Timed>();

  constructor(private readonly contextOf: (name: string, nowUs: number) => ScheduleContext) {}

  /** Adds a scheduler; false if the name is unknown or it is already running. */
  add(name: string, nowUs: number): boolean {
    const scheduler = schedulerNamed(name);
    if (scheduler === undefined || this.timed.has(name)) return false;
    const pace = { intervalUs: BUSY_INTERVAL_US, dueUs: nowUs + BUSY_INTERVAL_US };
    this.timed.set(name, { ...scheduler, ...pace, quota: new RetryQuota() });
    return true;
  }

  /** Removes a scheduler; its operators continue. False if it is not running. */
  remove(name: string): boolean {
    return this.timed.delete(name);
  }

  readonly isEvicted = ({ id }: StoreInfo): boolean => this.timed.has(EVICTION_PREFIX + id);

  /** Names of those that run, in the order in which they were added. */
  names(): string[] {
    return [...this.timed.keys()];
  }

  /** Runs every scheduler that is due. */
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
