import type { SizeCounters } from '../quota/size-counts.ts';
import type { ErrorCounters } from '../rows/errors.ts';
import type { FaultCounters } from '../rows/faults.ts';
import type { MemoryCounters } from '../rows/memory.ts';
import type { MoneyCounters } from '../rows/money.ts';
import type { PerformanceCounters } from '../rows/performance.ts';
import type { RecoveryCounts } from '../rows/recovery.ts';
import type { WorkloadCounters } from '../rows/workload.ts';

/** The counters of a run by the name of their row, or their sums over the seeds of a soak. */
export type RowCounters = {
  readonly money?: MoneyCounters;
  readonly workload?: WorkloadCounters;
  readonly memory?: MemoryCounters;
  readonly size?: SizeCounters;
  readonly faults?: FaultCounters;
  readonly errors?: ErrorCounters;
  readonly recovery?: RecoveryCounts;
  readonly performance?: PerformanceCounters;
};
