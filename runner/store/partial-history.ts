import type { Op } from '../../checker/history.ts';
import { asIndeterminate, type HistoryCut } from '../../checker/invocations.ts';
import { readHistory } from './history-files.ts';
import { latestInvocations } from './invocation-log.ts';

/** The history of a run that did not reach its end. Its fields are set by reading it. */
export class PartialHistory implements HistoryCut {
  completeUntilUs = Number.NEGATIVE_INFINITY;
  /** As `info`. Empty if they are not known. */
  inFlight: readonly Op[] = [];

  constructor(private readonly folder: string) {}

  /** The operations that had completed. */
  async *completed(): AsyncGenerator<Op> {
    const latestIndex = new Map<string, number>();
    let length = 0;
    let endUs = 0;
    for await (const op of readHistory(this.folder)) {
      latestIndex.set(keyOf(op), op.index);
      length++;
      endUs = op.completedAtUs;
      this.completeUntilUs = op.completeUntilUs ?? this.completeUntilUs;
      yield op;
    }
    const invoked = await latestInvocations(this.folder, length);
    if (invoked === undefined) return;
    const open = invoked.filter((one) => (latestIndex.get(keyOf(one)) ?? -1) < one.position);
    this.inFlight = asIndeterminate(open, length, endUs);
    this.completeUntilUs = Number.POSITIVE_INFINITY;
  }

  /** The operations that had completed, and then those in flight. */
  async *all(): AsyncGenerator<Op> {
    yield* this.completed();
    yield* this.inFlight;
  }
}

function keyOf({ process, f }: Pick<Op, 'process' | 'f'>): string {
  return `${process} ${f}`;
}
