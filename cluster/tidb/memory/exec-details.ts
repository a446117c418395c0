/** Cost of one consumed answer of the coprocessor. */
export interface CopTaskDetails {
  /** Times that the store reports: its own work, and the request's wait for it. */
  readonly processUs: number;
  readonly waitUs: number;
  /** Slept between attempts. */
  readonly backoffUs: number;
  /** Versions looked at, and those of them that were visible. */
  readonly totalKeys: number;
  readonly processKeys: number;
  readonly address: string;
}

/**
 * Cost of a statement's reads so far: one entry for each answer that was taken in. Source: TiDB
 * `util/execdetails`.
 */
export class ExecDetails {
  /** How long the readers have waited for them. */
  copUs = 0;
  readonly tasks: CopTaskDetails[] = [];

  add(task: CopTaskDetails, copUs: number): void {
    this.tasks.push(task);
    this.copUs += copUs;
  }

  total(figure: Exclude<keyof CopTaskDetails, 'address'>): number {
    return this.tasks.reduce((sum, task) => sum + task[figure], 0);
  }

  /** The mean, the ninth tenth and the slowest of the tasks; there must be one. */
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
