/**
 * Decides when a client has missed its liveness bound. Time in which it may be waiting for other
 * clients is not the cluster's fault: they think, sleep in SQL, or queue for the same row.
 */
export class LivenessClock {
  private sinceUs = 0;
  private sleepUs = 0;

  /** The bound counts from this time at the earliest: a client resumes or finishes then. */
  restartAt(atUs: number): void {
    this.sinceUs = Math.max(this.sinceUs, atUs);
  }

  /** One operation has asked for this much `SLEEP`. */
  allowSleep(us: number): void {
    this.sleepUs = Math.max(this.sleepUs, us);
  }

  /** A client may wait for the sleep of another, and then for its own. */
  deadlineUs(fromUs: number, boundUs: number): number {
    return Math.max(fromUs, this.sinceUs) + boundUs + 2 * this.sleepUs;
  }
}
