import { SECOND_US } from '../../../base/time-units.ts';
import type { RunSummary } from '../../../reports/model/run-summary.ts';
import type { NamedTrace, OperationTrace } from './recorder.ts';

/** A run with at most this many operations shows all of them. */
const SMALL_RUN = 100;
/** A larger one shows this many, up to the violation. */
const PRECEDING = 12;
/** Maximum number of statements shown of them. */
export const SURROUNDING_STEPS = 2000;

/**
 * The operations around the violation of a user's rule. Such a rule names the operations that saw
 * something wrong, but seldom those that caused it.
 */
export class Surroundings {
  /** The replay must reach this time; µs. */
  readonly untilUs: number;
  private readonly most: number;
  private readonly traces: NamedTrace[] = [];

  constructor({ operations: { ok, fail, info }, simulatedSeconds }: RunSummary, atUs: number) {
    const isSmall = ok + fail + info <= SMALL_RUN;
    this.untilUs = isSmall ? Math.round(simulatedSeconds * SECOND_US) : atUs;
    this.most = isSmall ? Number.POSITIVE_INFINITY : PRECEDING;
  }

  add(trace: OperationTrace): void {
    const { op, statements } = trace;
    if (op === undefined || statements.length === 0 || op.completedAtUs > this.untilUs) return;
    if (this.traces.push({ ...trace, name: `${op.f} #${op.index}` }) > this.most)
      this.traces.shift();
  }

  around(named: readonly NamedTrace[]): NamedTrace[] {
    return [...named, ...this.traces.filter(({ op }) => !named.some((one) => one.op === op))];
  }
}
