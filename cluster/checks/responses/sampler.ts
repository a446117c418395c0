import { SECOND_US } from '../../../base/time-units.ts';

const WINDOW_US = 60 * SECOND_US;
/** The cost that each class of responses may use in a window. A small response costs 1. */
export const ALLOWANCE = 1000;
/** After that, one response in this many is checked. A prime, so that no workload repeats in it. */
const STRIDE = 17;

/**
 * Selects the responses for the rules that cost as much as the response itself.
 *
 * Responses fall into classes by their request and their outcome, and each class has its own
 * allowance. So routine responses are sampled, while retries, errors and other rare paths are all
 * checked. Every minute starts afresh, so the age of a run makes no difference.
 */
export class Sampler {
  private readonly credits = new Map<string, { left: number }>();
  private windowEndUs = 0;
  /** Set in the replay of a failure. */
  private largeFromUs: number | undefined = undefined;

  constructor(private readonly nowUs: () => number) {}

  /** Selects every response from now on; one that exceeds the allowance only from that time. */
  takeAll(largeFromUs: number): void {
    this.largeFromUs = largeFromUs;
  }

  /** Whether everything is checked now, whatever it costs. */
  get isUnlimited(): boolean {
    return this.largeFromUs !== undefined && this.nowUs() >= this.largeFromUs;
  }

  /** The highest cost that can be selected now. */
  get maxCost(): number {
    return this.isUnlimited ? Number.POSITIVE_INFINITY : ALLOWANCE;
  }

  takes(responseClass: string, cost = 1): boolean {
    if (cost > ALLOWANCE || this.largeFromUs !== undefined) return cost <= this.maxCost;
    const nowUs = this.nowUs();
    if (nowUs >= this.windowEndUs) {
      this.windowEndUs = nowUs - (nowUs % WINDOW_US) + WINDOW_US;
      this.credits.clear();
    }
    let credit = this.credits.get(responseClass);
    if (credit === undefined) {
      credit = { left: ALLOWANCE * STRIDE };
      this.credits.set(responseClass, credit);
    }
    credit.left += cost;
    if (credit.left < cost * STRIDE) return false;
    credit.left -= cost * STRIDE;
    return true;
  }
}
