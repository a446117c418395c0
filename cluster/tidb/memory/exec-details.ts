/** Execution details of one consumed coprocessor response. */
export interface CopTaskDetails {
  /** Process time and wait time, as the store reports them. */
  readonly processUs: number;
  readonly waitUs: number;
  /** Time slept between attempts. */
  readonly backoffUs: number;
  /** Versions scanned; `processKeys` counts the visible ones. */
  readonly totalKeys: number;
  readonly processKeys: number;
  readonly address: string;
}

/**
 * Execution details of a statement's reads, one entry per consumed response. Source: TiDB
 * `util/execdetails`.
 */
export class ExecDetails {
  /** Total time that readers have waited for responses. */
  copUs = 0;
  readonly tasks: CopTaskDetails[] = [];

  add(task: CopTaskDetails, copUs: number): void {
    this.tasks.push(task);
    this.copUs += copUs;
  }

  total(figure: Exclude<keyof CopTaskDetails, 'address'>): number {
    return this.tasks.reduce((sum, task) => sum + task[figure], 0);
  }

  /** Mean, 90th percentile and maximum over the tasks. Requires at least one task. */
  spread(time: 'processUs' | 'waitUs') {
    const sorted = this.tasks.toSorted((a, b) => a[time] - b[time]);
    const last = sorted.at(-1) as CopTaskDetails;
    return {
      avgUs: this.total(time) / sorted.length,
      p90Us: (sorted[Math.floor((sorted.length * 9) / 10)] as CopTaskDetails)[time],
      maxUs: last[time],
      maxAddress: last.address,
    };
  }
}
