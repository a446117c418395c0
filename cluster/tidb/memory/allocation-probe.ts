import type { MemoryAction } from './actions/action.ts';
import { readyToSpill } from './actions/early-spill.ts';
import type { Tracker } from './tracker.ts';

/** An event that is forced on a statement at one of its allocations, counted from 1. */
export interface ForcedEvent {
  readonly kind: 'spill' | 'cancellation';
  readonly allocation: number;
}

interface ProbedStatement {
  readonly peakConsumed: number;
  readonly peakDisk: number;
  readonly limited: Tracker;
  overrideQuota(bytes: number): void;
  quotaExceeded(): void;
  onForcedSpill(action: MemoryAction): void;
}

/**
 * Counts the allocations of one statement, and forces an event at one of them. The
 * model is SQLite's out-of-memory tests, which fail the n-th allocation for every n.
 */
export class AllocationProbe {
  allocations = 0;
  wasForced = false;
  /** Peak bytes, as of the statement's latest allocation or its end. */
  memoryBytes = 0;
  diskBytes = 0;
  /** The most that other operators held above the quota while one was due to spill. */
  shieldedBytes = 0;
  /** The session's settings when the probe was placed. */
  settings = { quotaBytes: 0, cancels: false, throttles: false };
  private allocatedUs: number;

  /** @param clockUs the clock that measures idle time */
  constructor(
    private readonly forced: ForcedEvent | undefined,
    private readonly clockUs: () => number,
  ) {
    this.allocatedUs = clockUs();
  }

  /** Time since the latest allocation, or since the probe was placed. */
  get idleUs(): number {
    return Math.max(0, this.clockUs() - this.allocatedUs);
  }

  allocated(statement: ProbedStatement, bytes: number): void {
    this.allocations++;
    this.allocatedUs = this.clockUs();
    this.measure(statement);
    const { forced, allocations } = this;
    if (forced === undefined || this.wasForced || allocations < forced.allocation) return;
    if (forced.kind === 'spill') this.spill(statement);
    else this.cancel(statement, bytes);
  }

  measure({ peakConsumed, peakDisk }: ProbedStatement): void {
    this.memoryBytes = peakConsumed;
    this.diskBytes = peakDisk;
  }

  /** If no operator holds rows that it could spill, the next allocation tries again. */
  private spill(statement: ProbedStatement): void {
    const ready = readyToSpill(statement.limited);
    const action = ready[this.allocations % ready.length];
    if (action === undefined) return;
    this.wasForced = true;
    action.requestSpill(statement.limited);
    statement.onForcedSpill(action);
  }

  /**
   * Lowers the quota to the size of this allocation, so that the breach is a real one for every
   * check. From v7.6 the kill signal then stops the statement at once; before, its actions run.
   */
  private cancel(statement: ProbedStatement, bytes: number): void {
    this.wasForced = true;
    statement.overrideQuota(bytes);
    statement.limited.limit = bytes;
    statement.quotaExceeded();
  }
}
