import type { Op, OpWith } from '../history.ts';
import type { VerifyValue } from './ledger-ops.ts';

/** Maximum number of failed verifications cited; later ones usually fail like the first. */
const OPS_SHOWN = 5;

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
  /** Those that summed ranges of accounts, because the whole query had been cancelled. */
  inParts = 0;
  readonly wrong: OpWith<VerifyValue>[] = [];
  latestSuccess: OpWith<VerifyValue> | undefined = undefined;
  /** The last success before the first gap that exceeded the bound, and the failures since. */
  succeededAtUs = 0;
  failures = new Failures();
  private hasGap = false;

  /** @param boundUs the longest allowed time without a success */
  constructor(private readonly boundUs: number) {}

  add(op: OpWith<VerifyValue>): void {
    const isOk = op.outcome === 'ok';
    if (this.attempted++ === 0) this.succeededAtUs = op.invokedAtUs;
    if (op.value?.parts !== undefined) this.inParts++;
    if (isOk && op.value) {
      this.succeeded++;
      this.latestSuccess = op;
      if (op.value.total !== '0') this.wrong.push(op);
    }
    if (!isOk && (!this.hasGap || this.succeeded === 0)) this.failures.add(op);
    this.hasGap ||= op.completedAtUs - this.succeededAtUs > this.boundUs;
    if (!isOk || this.hasGap) return;
    this.succeededAtUs = op.completedAtUs;
    this.failures = new Failures();
  }
}
