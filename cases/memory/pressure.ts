import { hasResult } from '../../checker/contract/execution.ts';
import type { SecondEvent } from '../../checker/contract/scenario.ts';
import type { Choices } from '../choices.ts';
import type { ExecutedScenario, Pressure, ReferenceExecution } from './execute/scenario-runner.ts';

/** Hangs and leaks mostly need quotas far below the edge. */
const WHOLE_RANGE_ONE_IN = 2;
const AT_THE_EDGE_FIRST = 2;

/** From 1 % of the need to all of it, each doubling is equally likely. */
const DOUBLINGS = [10, 20, 40, 80, 160, 320, 500];

const STALL_MS = { least: 120, most: 400 };

/**
 * Chooses the quotas of one statement. Most follow the edge between completing and being cancelled,
 * where a statement spills most and still has a result: down after a result, up after an error.
 */
export class PressureSteps {
  private edgeBytes: number;
  private steps = 0;
  /** How long the statement takes near the edge, so that an event can fall into any phase. */
  private tookUs: number;
  /** Its latest execution that spilled and completed. */
  private spilled: ExecutedScenario | undefined = undefined;

  constructor(
    private readonly choices: Choices,
    private readonly reference: ReferenceExecution,
  ) {
    this.edgeBytes = this.percentOf(reference.needBytes, 70, 95);
    this.tookUs = reference.observed.tookUs;
  }

  next(event: SecondEvent | undefined): Pressure {
    const { choices, reference } = this;
    if (event === 'forced spill' || event === 'forced cancellation') {
      // The phases during and after a spill exist only under a quota that causes one.
      const { record, observed } = choices.pick([reference, this.spilled ?? reference]);
      const eventAt = choices.between(1, observed.allocations ?? 1);
      return { quotaBytes: record.quotaBytes, event, eventAt };
    }
    if (event === 'slow reader') {
      return {
        quotaBytes: this.edgeBytes,
        event,
        eventAt: choices.between(STALL_MS.least, STALL_MS.most),
      };
    }
    if (event !== undefined) {
      return {
        quotaBytes: this.edgeBytes,
        event,
        eventAt: this.percentOf(this.tookUs / 1000, 1, 90),
      };
    }
    if (this.steps++ < AT_THE_EDGE_FIRST || !choices.oneIn(WHOLE_RANGE_ONE_IN))
      return { quotaBytes: this.edgeBytes };
    const perMille = choices.pick(DOUBLINGS);
    return { quotaBytes: this.percentOf(reference.needBytes / 10, perMille, 2 * perMille) };
  }

  learn({ record, observed }: ExecutedScenario): void {
    const { quotaBytes, event } = record;
    if (event !== undefined) return;
    if (record.ending === 'spilled') this.spilled = { record, observed };
    if (hasResult(record) && quotaBytes <= this.edgeBytes) {
      this.tookUs = observed.tookUs;
      this.edgeBytes = this.percentOf(quotaBytes, 65, 90);
    } else if (quotaBytes === this.edgeBytes) this.edgeBytes = this.percentOf(quotaBytes, 108, 135);
  }

  private percentOf(whole: number, least: number, most: number): number {
    return Math.max(1, Math.ceil((whole * this.choices.between(least, most)) / 100));
  }
}
