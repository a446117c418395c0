import type { Rng } from '../../sim/index.ts';
import type { RegionOperator } from './operator.ts';
import type { OperatorStep } from './steps.ts';

/** Weights of the buckets by priority: low, medium, high, urgent. */
const WEIGHTS = [1, 4, 9, 16] as const;

/**
 * Waiting operators, in one bucket per priority. Higher priorities are served more often, but none
 * starves. The two operators of a merge are queued and served together. Source: PD
 * `schedule.RandBuckets`.
 */
export class WaitingOperators {
  private readonly buckets = WEIGHTS.map((weight) => ({
    weight,
    groups: [] as RegionOperator[][],
  }));

  constructor(private readonly rng: Rng) {}

  /** One operator, or the two of a merge. */
  put(group: [RegionOperator, ...RegionOperator[]]): void {
    this.buckets[group[0].priority]?.groups.push(group);
  }

  /** Removes the next group, from a bucket chosen at random by weight. */
  take(): readonly RegionOperator[] | undefined {
    const filled = this.buckets.filter(({ groups }) => groups.length > 0);
    if (filled.length === 0) return undefined;
    let lot = this.rng.nextInt(filled.reduce((total, { weight }) => total + weight, 0));
    for (const { weight, groups } of filled) {
      if (lot < weight) return groups.shift();
      lot -= weight;
    }
    return undefined;
  }

  /** How many groups of this description wait. */
  count(description: string): number {
    let count = 0;
    for (const { groups } of this.buckets) {
      for (const group of groups) if (group[0]?.description === description) count++;
    }
    return count;
  }
}

/** An operator whose region has not reported for this long is pushed again. */
const FAST_NOTIFY_US = 2_000_000;
const SLOW_NOTIFY_US = 5_000_000;

/**
 * When running operators are due to be pushed. There are only two delays, so each has its own
 * queue, which stays sorted because a `Map` keeps the order of insertion. Source: PD
 * `operatorQueue`, which is a heap.
 */
export class NotifyQueue {
  private readonly fast = new Map<RegionOperator, number>();
  private readonly slow = new Map<RegionOperator, number>();

  /** Moves an operator to the end of the queue of its delay. */
  put(operator: RegionOperator, step: OperatorStep | undefined, nowUs: number): void {
    this.delete(operator);
    if (step?.isFast === true) this.fast.set(operator, nowUs + FAST_NOTIFY_US);
    else this.slow.set(operator, nowUs + SLOW_NOTIFY_US);
  }

  delete(operator: RegionOperator): void {
    this.fast.delete(operator);
    this.slow.delete(operator);
  }

  /** Takes out and returns an operator that is due, the fast ones first. */
  take(nowUs: number): RegionOperator | undefined {
    for (const queue of [this.fast, this.slow]) {
      for (const [operator, dueUs] of queue) {
        if (dueUs > nowUs) break;
        queue.delete(operator);
        return operator;
      }
    }
    return undefined;
  }

  /** When the next one is due; infinity if there is none. */
  get nextDueUs(): number {
    const [fastUs = Number.POSITIVE_INFINITY] = this.fast.values();
    const [slowUs = Number.POSITIVE_INFINITY] = this.slow.values();
    return Math.min(fastUs, slowUs);
  }
}
