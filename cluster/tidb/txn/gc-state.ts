/**
 * TiDB's shortest GC lifetime, µs. The protocol assumes that no transaction is overtaken by GC
 * within this time, so a simulation with a shorter lifetime still guarantees that.
 */
export const PROTECTED_US = 600_000_000;

/** The start timestamp of a node's oldest transaction, as last reported. */
interface Report {
  startTs: number;
  untilUs: number;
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

  /** Adds a new transaction to its node's report. The next report may be a GC lifetime away. */
  began(node: number, startTs: number, nowUs: number): void {
    const report = this.reports.get(node);
    if (report === undefined) this.report(node, startTs, nowUs + PROTECTED_US);
    else {
      report.startTs = Math.min(report.startTs, startTs);
      report.untilUs = nowUs + PROTECTED_US;
    }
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
