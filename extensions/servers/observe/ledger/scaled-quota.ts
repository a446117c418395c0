/**
 * In TiDB issue 32624 the table outgrew a quota of 1 GiB in four hours. How fast it grows here
 * depends on the machine, so the quota starts above the verification's measured need, and falls.
 *
 * The quotas under which TiDB spills and completes may be a narrow range, with cancellations both
 * above and below it. So a cancellation does not end the fall, and no step can skip that range.
 */
import type { VerificationUsage } from '../../../../reports/model/real-cluster.ts';

const FIRST_FACTOR = 2;

/** Below the need, each quota is at least this share of the previous one. */
const STEP = 0.93;
const STEP_AFTER_SPILL = 0.75;

/** The fall ends with a cancellation below this share of the need. */
const LAST_FACTOR = 1 / 4;

/** Until this share of the run time, a quota stays as long as the statement spills. */
const SPILLS_UNTIL = 2 / 3;

/** Below this, the statement that restores the session's quota could be cancelled too. */
const LEAST_BYTES = 4096;

/** One halving in each third of the run time, and more in the last. */
function halvingsAt(elapsed: number): number {
  return 3 * Math.max(0, elapsed) + 8 * Math.max(0, elapsed - SPILLS_UNTIL);
}

export class ScaledQuota {
  bytes: number;
  private readonly firstBytes: number;

  /** @param needBytes the peak of the verification after the load */
  constructor(private needBytes: number) {
    this.firstBytes = Math.max(LEAST_BYTES, FIRST_FACTOR * needBytes);
    this.bytes = this.firstBytes;
  }

  /** @param elapsed the share of the run time that has passed */
  update(
    { ending, memoryBytes = 0 }: Pick<VerificationUsage, 'ending' | 'memoryBytes'>,
    elapsed: number,
  ): void {
    if (ending === 'completed') this.needBytes = Math.max(this.needBytes, memoryBytes);
    if (ending === 'spilled' && elapsed < SPILLS_UNTIL) return;
    if (ending === 'cancelled' && this.bytes < LAST_FACTOR * this.needBytes) return;
    const step = ending === 'spilled' ? STEP_AFTER_SPILL : STEP;
    const due = this.firstBytes / 2 ** halvingsAt(elapsed);
    this.bytes = Math.round(
      Math.max(due, step * Math.min(this.bytes, this.needBytes), LEAST_BYTES),
    );
  }
}
