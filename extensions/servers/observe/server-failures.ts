import {
  type Crash,
  type ExecutionRecord,
  UNATTRIBUTED,
} from '../../../checker/contract/execution.ts';
import type { ClientReports } from '../../../runner/phases/client-reports.ts';
import type { ServerLog } from '../logs/server-log.ts';
import type { UnplannedExit } from '../logs/unplanned-exits.ts';

/** Passes the crashes and the logged alarms of all servers to the judge, each once. */
export class ServerFailures {
  private readonly reported = new WeakSet<Crash>();

  constructor(private readonly reports: ClientReports) {}

  addAlarms(log: ServerLog): void {
    for (const alarm of log.take('alarm')) {
      const ageUs = 1000 * Math.max(0, Date.now() - alarm.ms || 0);
      this.report({ alarm }, Math.max(0, this.reports.cluster.nowUs() - ageUs));
    }
  }

  /** @param exits tell the time of a crash that is found only at the end of the run */
  addCrashes(crashes: readonly Crash[], exits: readonly UnplannedExit[] = []): void {
    for (const crash of crashes.filter((each) => !this.reported.has(each))) {
      this.reported.add(crash);
      this.report({ crash }, exits.find(({ node }) => node === crash.node)?.atUs);
    }
  }

  private report(
    failure: Pick<ExecutionRecord, 'alarm' | 'crash'>,
    atUs: number = this.reports.cluster.nowUs(),
  ): void {
    this.reports.records.push({
      record: { ...UNATTRIBUTED, ...failure },
      fromUs: atUs,
      untilUs: atUs,
    });
  }
}
