import type { ExecutionRecord } from '../../../checker/contract/execution.ts';

/**
 * The quotas under which an experiment tries to make a statement spill and complete. Every second
 * one is that of the wrong result, which may have been a race. The others bisect, because EXPLAIN
 * ANALYZE returns no rows to a client or a cursor, and so may spill under a very different quota.
 */
export class ExperimentQuotas {
  private attempts = 0;
  private cancelledBytes: number;
  private ampleBytes: number;

  constructor(
    private readonly failedBytes: number,
    needBytes: number,
  ) {
    this.cancelledBytes = failedBytes / 4;
    this.ampleBytes = Math.max(needBytes, failedBytes);
  }

  next(): number {
    if (this.attempts++ % 2 === 0) return this.failedBytes;
    return Math.ceil((this.cancelledBytes + this.ampleBytes) / 2);
  }

  observe(quotaBytes: number, ending: ExecutionRecord['ending']): void {
    if (ending === 'cancelled') this.cancelledBytes = Math.max(this.cancelledBytes, quotaBytes);
    if (ending === 'completed') this.ampleBytes = Math.min(this.ampleBytes, quotaBytes);
  }
}
