import type { RegionEvents } from '../../checker/rows/run-check.ts';
import type { TargetPhases } from './target-phases.ts';

/**
 * Counts what happens to regions in the safety phase. The start of a cluster elects leaders and
 * splits regions too, which says nothing about the workload or its faults.
 */
export class WorkloadEvents {
  private atStart: RegionEvents | undefined = undefined;
  private atEnd: RegionEvents | undefined = undefined;

  constructor(private readonly target: Pick<TargetPhases, 'regionEvents'>) {}

  start(): void {
    this.atStart = this.target.regionEvents();
  }

  end(): void {
    this.atEnd = this.target.regionEvents();
  }

  soFar(): RegionEvents | undefined {
    const until = this.atEnd ?? this.target.regionEvents();
    if (until === undefined) return undefined;
    const from = this.atStart ?? until;
    return {
      leaderTransfers: until.leaderTransfers - from.leaderTransfers,
      elections: until.elections - from.elections,
      splits: until.splits - from.splits,
      merges: until.merges - from.merges,
    };
  }
}
