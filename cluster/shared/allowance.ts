import { SECOND_US } from '../../base/time-units.ts';

const MINUTE_US = 60 * SECOND_US;

/**
 * Limits costly work to a rate in virtual time, so that the start of a run cannot use it up. It may
 * be overdrawn once, so work of any size gets its turn.
 */
export class Allowance {
  /** When all that was spent will have been earned again. */
  private repaidUs = 0;

  /** @param burst the most that can be saved up; it is available from the start */
  constructor(
    private readonly perMinute: number,
    private readonly burst = 0,
  ) {}

  isAvailable(nowUs: number): boolean {
    return this.repaidUs - nowUs <= (this.burst / this.perMinute) * MINUTE_US;
  }

  spend(nowUs: number, amount: number): void {
    this.repaidUs = Math.max(this.repaidUs, nowUs) + (amount / this.perMinute) * MINUTE_US;
  }
}
