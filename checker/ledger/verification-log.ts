import { SECOND_US } from '../../base/time-units.ts';
import { quotaEnding } from '../errors/errors.ts';
import type { Op, OpWith } from '../history.ts';
import type { VerifyValue } from './ledger-ops.ts';

/** Maximum number of failed verifications cited; later ones usually fail like the first. */
const OPS_SHOWN = 5;

/** A verification may take this share of the bound before the bound grows. */
const SHARE_OF_BOUND = 1 / 20;
/** The fastest of this many successes shows what the table costs; the others may have waited. */
const RECENT = 8;
/** A scan begins again if a fault ends its connection. */
const SCAN_ATTEMPTS = 4;

/** A series of failed verifications: the first few, and the latest error. */
export class Failures {
  readonly ops: number[] = [];
  error: string | undefined = undefined;

  add({ index, error }: Op): void {
    if (this.ops.length < OPS_SHOWN) this.ops.push(index);
    this.error = error;
  }
}

/** A summary of a run's verifications. Only those with a wrong total are kept. */
export class VerificationLog {
  attempted = 0;
  succeeded = 0;
  /** Those that the client summed from slices, because the whole query had been cancelled. */
  inParts = 0;
  /** The first that a memory limit ended. */
  firstCancelled: Op | undefined = undefined;
  readonly wrong: OpWith<VerifyValue>[] = [];
  latestSuccess: OpWith<VerifyValue> | undefined = undefined;
  /** The last success before the first gap that exceeded the bound, and the failures since. */
  succeededAtUs = 0;
  failures = new Failures();
  private hasGap = false;
  /** Added to the bound after a scan: the pause until the next, and time for it to fail. */
  private scanUs = 0;
  /** Added to the bound until the next success: a time in which no attempt was allowed. */
  private idleUs = 0;
  private recentUs: number[] = [];

  /** @param leastBoundUs the bound while the table is small */
  constructor(private readonly leastBoundUs: number) {}

  /**
   * The longest allowed time without a success. A verification of a larger table takes longer, and
   * a fault is more likely to end it, so the bound grows with the square of its duration.
   */
  get boundUs(): number {
    const { leastBoundUs, recentUs } = this;
    const addedUs = this.scanUs + this.idleUs;
    if (recentUs.length < RECENT) return leastBoundUs + addedUs;
    const ratio = Math.min(...recentUs) / (SHARE_OF_BOUND * leastBoundUs);
    return leastBoundUs * Math.ceil(Math.max(1, ratio * ratio)) + addedUs;
  }

  add(op: OpWith<VerifyValue>): void {
    const isOk = op.outcome === 'ok';
    if (this.attempted++ === 0) this.succeededAtUs = op.invokedAtUs;
    if (op.value?.parts !== undefined) this.inParts++;
    if (!isOk && quotaEnding(op.error ?? '', false)) this.firstCancelled ??= op;
    if (isOk && op.value) {
      this.succeeded++;
      this.latestSuccess = op;
      if (op.value.total !== '0') this.wrong.push(op);
    }
    if (!isOk && (!this.hasGap || this.succeeded === 0)) this.failures.add(op);
    const { scanPauseUs, idleUs = 0 } = op.value ?? {};
    if (!this.hasGap) this.idleUs += idleUs;
    if (scanPauseUs !== undefined && !this.hasGap) {
      const scanUs = scanPauseUs + SCAN_ATTEMPTS * (op.completedAtUs - op.invokedAtUs);
      this.scanUs = Math.max(this.scanUs, Math.ceil(scanUs / SECOND_US) * SECOND_US);
    }
    this.hasGap ||= op.completedAtUs - this.succeededAtUs > this.boundUs;
    if (!isOk || this.hasGap) return;
    this.succeededAtUs = op.completedAtUs;
    this.idleUs = 0;
    this.failures = new Failures();
    if (scanPauseUs !== undefined) return;
    this.recentUs = [...this.recentUs.slice(1 - RECENT), op.completedAtUs - op.invokedAtUs];
  }
}
