import { SECOND_US } from '../../../../base/time-units.ts';

/**
 * The time that client-go has slept for the lock of a live transaction. Besides prewrites, only
 * pipelined flushes and GC sleep under this name. Reads and lock requests have other names.
 */
const SLEPT_SECONDS = /\ntidb_tikvclient_backoff_seconds_sum\{type="txnLock"\} (\S+)/;

/**
 * Estimates from TiDB's metrics when prewrites wait for other transactions. A scrape shows only the
 * sum of the waits since the one before. They are taken not to overlap, and to begin at the scrape.
 */
export class BlockedPrewrites {
  untilUs = 0;
  private readonly sleptUs = new Map<number, number>();

  /** @param intervalUs the time between two scrapes of a node */
  constructor(private readonly intervalUs: number) {}

  add(node: number, metrics: string, nowUs: number): void {
    const seconds = SLEPT_SECONDS.exec(metrics)?.[1];
    if (seconds === undefined) return;
    const totalUs = Math.round(Number(seconds) * SECOND_US);
    const beforeUs = this.sleptUs.get(node) ?? totalUs;
    this.sleptUs.set(node, totalUs);
    const hasRestarted = totalUs < beforeUs;
    const waitedUs = hasRestarted ? totalUs : totalUs - beforeUs;
    if (waitedUs === 0) return;
    // The waits of many clients cannot cover more than the interval.
    this.untilUs = Math.min(Math.max(this.untilUs, nowUs) + waitedUs, nowUs + this.intervalUs);
  }
}
