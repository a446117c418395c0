import { SECOND_US } from '../../../base/time-units.ts';
import type { Truth } from '../../../cluster/inspect/truth.ts';
import type { RunSummary } from '../../../reports/model/run-summary.ts';
import { type DataRead, LastWriters } from './last-writers.ts';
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
  private readonly writers = new LastWriters();

  constructor(
    { operations: { ok, fail, info }, simulatedSeconds }: RunSummary,
    private readonly atUs: number,
  ) {
    const isSmall = ok + fail + info <= SMALL_RUN;
    this.untilUs = isSmall ? Math.round(simulatedSeconds * SECOND_US) : atUs;
    this.most = isSmall ? Number.POSITIVE_INFINITY : PRECEDING;
  }

  add(trace: OperationTrace): void {
    const { op, statements } = trace;
    if (op === undefined || statements.length === 0) return;
    const named = { ...trace, name: `${op.f} #${op.index}` };
    // A commit may be visible before its own client has the response.
    if (op.invokedAtUs <= this.atUs) this.writers.add(named);
    if (op.completedAtUs <= this.untilUs && this.traces.push(named) > this.most)
      this.traces.shift();
  }

  /** What the first operation that the rule names has read. The others are drawn anyway. */
  dataReadBy(named: readonly NamedTrace[], truth: Truth): DataRead | undefined {
    const read = named[0] && this.writers.readBy(named[0], truth);
    const isNew = ({ name }: { readonly name: string }): boolean =>
      !named.some((one) => one.name === name);
    return (
      read && {
        ...read,
        writers: read.writers.filter(isNew),
        transactions: read.transactions.filter(isNew),
      }
    );
  }

  around(named: readonly NamedTrace[]): NamedTrace[] {
    return [...named, ...this.traces.filter(({ op }) => !named.some((one) => one.op === op))];
  }
}
