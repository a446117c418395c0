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

/** The slowest, the mean and the ninth tenth of some times. */
export interface TimesSummary {
  readonly avgUs: number;
  readonly p90Us: number;
  readonly maxUs: number;
  readonly maxAddress: string;
}

/**
 * Cost of a statement's reads so far: one entry for each answer that was taken in. Source: TiDB
 * `util/execdetails`.
 */
export class ExecDetails {
  copUs = 0;
  processUs = 0;
  waitUs = 0;
  backoffUs = 0;
  totalKeys = 0;
  processKeys = 0;
  /** Requests that were answered and consumed. */
  requestCount = 0;
  private readonly tasks: CopTaskDetails[] = [];

  get numCopTasks(): number {
    return this.tasks.length;
  }

  /** An answer was taken in, for which the reader had waited `copUs`. */
  add(task: CopTaskDetails, copUs: number): void {
    this.tasks.push(task);
    this.requestCount++;
    this.copUs += copUs;
    this.processUs += task.processUs;
    this.waitUs += task.waitUs;
    this.backoffUs += task.backoffUs;
    this.totalKeys += task.totalKeys;
    this.processKeys += task.processKeys;
  }

  /** How the stores' work was spread over the tasks; there must be one. */
  processTimes(): TimesSummary {
    return summary(this.tasks, 'processUs');
  }

  waitTimes(): TimesSummary {
    return summary(this.tasks, 'waitUs');
  }
}

function summary(tasks: readonly CopTaskDetails[], time: 'processUs' | 'waitUs'): TimesSummary {
  const sorted = [...tasks].sort((a, b) => a[time] - b[time]);
  const n = sorted.length;
  const last = sorted[n - 1] as CopTaskDetails;
  return {
    avgUs: sorted.reduce((sum, task) => sum + task[time], 0) / n,
    p90Us: (sorted[Math.floor((n * 9) / 10)] as CopTaskDetails)[time],
    maxUs: last[time],
    maxAddress: last.address,
  };
}
