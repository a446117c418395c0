/** The start timestamp of a node's oldest transaction, as last reported. */
interface Report {
  readonly startTs: number;
  readonly untilUs: number;
}

/**
 * The GC state that a cluster's TiDB nodes share. TiDB keeps it in `mysql.tidb` and etcd; here it
 * is one object that all nodes see at once, like the schema.
 */
export class GcState {
  /** Reads below it are rejected, because the versions that they need may be gone. */
  safePoint = 0;
  /** When GC last ran, ms on PD's clock. */
  lastRunMs = 0;
  private leader: number | undefined = undefined;
  private leaseUntilUs = 0;
  private readonly reports = new Map<number, Report>();

  /**
   * Acquires or renews the GC leader lease (`tikv_gc_leader_lease`); false if another node has it.
   */
  acquireLease(node: number, nowUs: number, leaseUs: number): boolean {
    if (this.leader !== node && this.leaseUntilUs > nowUs) return false;
    this.leader = node;
    this.leaseUntilUs = nowUs + leaseUs;
    return true;
  }

  /** Records a node's oldest transaction. The report expires at `untilUs`. */
  report(node: number, startTs: number, untilUs: number): void {
    this.reports.set(node, { startTs, untilUs });
  }

  /** The oldest start timestamp in any unexpired report. */
  oldestStartTs(nowUs: number): number {
    let oldest = Number.POSITIVE_INFINITY;
    for (const { startTs, untilUs } of this.reports.values()) {
      if (untilUs >= nowUs && startTs < oldest) oldest = startTs;
    }
    return oldest;
  }
}
