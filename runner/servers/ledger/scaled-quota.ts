/**
 * In TiDB issue 32624 the table outgrew a quota of 1 GiB in four hours. How fast it grows here
 * depends on the machine, so the quota comes to meet it. It starts above the verification's
 * measured need, and falls with the run time until the verification is cancelled.
 */

const FIRST_FACTOR = 2;

/**
 * TiDB spills only down to about half of the need, so the quota passes that range slowly. It then
 * falls faster, for a version that holds out longer.
 */
function halvingsAt(elapsed: number): number {
  return 3 * Math.max(0, elapsed) + 8 * Math.max(0, elapsed - 2 / 3);
}

/** After an outage, one large step would skip the quotas under which the statement spills. */
const LARGEST_STEP = 0.75;

/** Below this, the statement that restores the session's quota could be cancelled too. */
const LEAST_BYTES = 4096;

export class ScaledQuota {
  /** Undefined until the first verification has been measured. */
  bytes: number | undefined = undefined;
  private firstBytes = 0;

  /**
   * Called when a verification has returned its total. Only that lowers the quota.
   *
   * @param elapsed the share of the run time that has passed
   */
  completed(memoryBytes: number, elapsed: number): void {
    if (this.bytes === undefined) this.firstBytes = FIRST_FACTOR * memoryBytes;
    const due = this.firstBytes / 2 ** halvingsAt(elapsed);
    this.bytes = Math.round(Math.max(due, LARGEST_STEP * (this.bytes ?? 0), LEAST_BYTES));
  }
}
