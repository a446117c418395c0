import { ErrorCauses } from '../../checker/causes/error-causes.ts';
import { type FaultedCluster, FaultPeriods } from '../../checker/causes/fault-periods.ts';
import type { ExecutionRecord } from '../../checker/contract/execution.ts';

export interface TimedRecord {
  readonly record: ExecutionRecord;
  readonly fromUs: number;
  readonly untilUs: number;
}

/** Where the sessions of a run learn of its faults, and report their errors and executions. */
export class ClientReports {
  readonly periods: FaultPeriods;
  readonly errors: ErrorCauses;
  /** Executions that the judge has not seen yet. */
  readonly records: TimedRecord[] = [];
  /** Executions that are still being supervised, even if their client has given up. */
  running = 0;
  /** The connections that close from now on are closed by Wavetank. */
  isEnding = false;
  /** Learns of each execution before its client does. */
  onExecuted: ((record: ExecutionRecord) => void) | undefined = undefined;
  /** Only of a run with schema changes. */
  schemaChangesSince: ((fromUs: number) => readonly string[]) | undefined = undefined;

  constructor(readonly cluster: FaultedCluster) {
    this.periods = new FaultPeriods(cluster);
    this.errors = new ErrorCauses(this.periods, cluster.isVirtual === true);
  }

  /** Counts an execution as running until it has ended. */
  async timed(execution: Promise<ExecutionRecord>): Promise<TimedRecord> {
    const fromUs = this.cluster.nowUs();
    this.running++;
    const record = await execution.finally(() => this.running--);
    this.onExecuted?.(record);
    return { record, fromUs, untilUs: this.cluster.nowUs() };
  }
}
