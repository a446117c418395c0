/**
 * How long a leader may serve local reads after a quorum has confirmed it, µs. It is shorter than
 * the minimum election timeout, and measured on the monotonic clock. Source: TiKV
 * `raft-store-max-leader-lease`, 9 s.
 */
export const LEASE_US = 9_000_000;

/** With less than this left, a read also renews the lease. */
const RENEW_US = LEASE_US / 4;

/**
 * The leader lease. It starts before the proposal or heartbeat round that a quorum acknowledged,
 * because no member of that quorum votes for another peer within it. That does not hold during a
 * leader transfer, so the lease is then *suspect*.
 */
export class Lease {
  private untilUs = 0;
  private suspectSinceUs = -1;

  /** A quorum confirmed leadership as of `sinceUs`. */
  renew(sinceUs: number): void {
    if (this.suspectSinceUs >= sinceUs) return;
    this.suspectSinceUs = -1;
    if (sinceUs + LEASE_US > this.untilUs) this.untilUs = sinceUs + LEASE_US;
  }

  /** A leader transfer has started: earlier confirmations no longer count. */
  suspect(nowUs: number): void {
    this.untilUs = 0;
    this.suspectSinceUs = nowUs;
  }

  /** Leadership is lost. */
  expire(): void {
    this.untilUs = 0;
  }

  isValid(nowUs: number): boolean {
    return nowUs < this.untilUs;
  }

  /** Whether it is time to renew. */
  endsSoon(nowUs: number): boolean {
    return this.untilUs - nowUs < RENEW_US;
  }
}
