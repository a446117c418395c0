import { cached } from '../../../base/cached.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { Allowance } from '../../shared/allowance.ts';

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
 * checked. Every minute starts afresh, so the age of a run makes no difference. A response that
 * costs more than a minute's allowance, as scans do once a table has grown, is paid off over time.
 */
export class Sampler {
  private readonly credits = new Map<string, { left: number }>();
  private readonly large = new Map<string, { seen: number; readonly allowance: Allowance }>();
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

  takes(responseClass: string, cost = 1): boolean {
    if (cost > ALLOWANCE) return this.isUnlimited || this.takesLarge(responseClass, cost);
    if (this.largeFromUs !== undefined) return true;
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

  private takesLarge(responseClass: string, cost: number): boolean {
    const start = () => ({ seen: 0, allowance: new Allowance(ALLOWANCE) });
    const state = cached(this.large, responseClass, start);
    // Without the stride, it would always be the first region of a scan.
    if (++state.seen % STRIDE !== 0 || !state.allowance.isAvailable(this.nowUs())) return false;
    state.allowance.spend(this.nowUs(), cost);
    return true;
  }
}
