import { SECOND_US } from '../../base/time-units.ts';

/** A client may still notice a fault this long after it was healed: a timeout, or a stale lock. */
const AFTERMATH_US = 30 * SECOND_US;

/** The periods in which a fault may explain an error, a lost connection or a long wait. */
export class FaultPeriods {
  private readonly periods: { readonly fromUs: number; untilUs: number }[] = [];
  private begun = 0;
  private updatedUs = 0;

  update(
    nowUs: number,
    faults: { readonly begun: number; readonly running: number } | undefined,
  ): void {
    const { begun = 0, running = 0 } = faults ?? {};
    if (running > 0 || begun > this.begun) {
      const last = this.periods.at(-1);
      if (last !== undefined && last.untilUs >= this.updatedUs) last.untilUs = nowUs + AFTERMATH_US;
      else this.periods.push({ fromUs: this.updatedUs, untilUs: nowUs + AFTERMATH_US });
    }
    this.begun = begun;
    this.updatedUs = nowUs;
  }

  overlaps(fromUs: number, untilUs: number): boolean {
    const period = this.periods.findLast((each) => each.fromUs <= untilUs);
    return period !== undefined && period.untilUs >= fromUs;
  }
}
