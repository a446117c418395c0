import { cached } from '../../base/cached.ts';
import { StreamingChecker } from '../recorded/checker.ts';
import type { OperationEvent } from '../recorded/event-reader.ts';
import { INFO, OK } from '../recorded/operations.ts';
import { NIL } from '../recorded/scalars.ts';
import { GrowingInt32 } from '../typed-arrays/growing.ts';

interface Tally {
  readonly enqueues: number[];
  readonly dequeues: number[];
}

/**
 * Every enqueued element must be dequeued; the clients drain the queue at the end. Duplicates are
 * allowed, as in any at-least-once queue.
 */
export class TotalQueueChecker extends StreamingChecker {
  readonly names = ['enqueue', 'dequeue', 'drain'];
  private readonly enqueue = this.scalars.codeOf('enqueue');
  private readonly drain = this.scalars.codeOf('drain');
  /** The code of the `:f` of each operation. */
  private readonly name = new GrowingInt32();
  private readonly tallies = new Map<number, Tally>();

  override begin(operation: number, { f, tape, value }: OperationEvent): void {
    this.name.push(f);
    if (f === this.enqueue) this.tallyOf(tape.codeAt(value)).enqueues.push(operation);
  }

  end(operation: number, outcome: number, { f, tape, value }: OperationEvent): void {
    if (f === this.enqueue || outcome !== OK || value < 0) return;
    const isList = f === this.drain && tape.isCollection(value);
    const end = tape.after(value);
    for (let node = isList ? value + 1 : value; node < end; node = tape.after(node)) {
      const element = tape.codeAt(node);
      if (element !== NIL) this.tallyOf(element).dequeues.push(operation);
    }
  }

  protected finish(hasStart: boolean): string | undefined {
    const { operations } = this;
    const tallies = [...this.tallies].map(([element, { enqueues, dequeues }]) => {
      const added = enqueues.filter((operation) => operations.isOk(operation));
      const missing = Math.max(0, added.length - dequeues.length);
      return { element, missing, added, isKnown: enqueues.length > 0, dequeues };
    });
    const missing = tallies.reduce((sum, tally) => sum + tally.missing, 0);
    // An indeterminate dequeue may have removed a missing element.
    const isLost = missing > this.indeterminateDequeues();
    for (const { element, isKnown, dequeues, added, ...tally } of tallies) {
      if (!isKnown && hasStart) this.report('unexpected-element', dequeues, element);
      if (isLost && tally.missing > 0) this.report('lost-element', added, element);
    }
    if (tallies.every(({ dequeues }) => dequeues.length === 0)) {
      return 'no element was dequeued';
    }
    if (missing === 0) return undefined;
    return `elements never dequeued: ${missing}; indeterminate operations may have removed them`;
  }

  /** The number of elements that indeterminate operations may have removed. */
  private indeterminateDequeues(): number {
    let count = 0;
    for (let operation = 0; operation < this.name.length; operation++) {
      const name = this.name.at(operation);
      if (name === this.enqueue || this.operations.outcome.at(operation) !== INFO) continue;
      count += name === this.drain ? Number.POSITIVE_INFINITY : 1;
    }
    return count;
  }

  private tallyOf(element: number): Tally {
    return cached(this.tallies, element, () => ({ enqueues: [], dequeues: [] }));
  }

  /** Reports an anomaly of an element, with the first of the operations as evidence. */
  private report(name: keyof typeof MESSAGES, [by = 0]: readonly number[], element: number): void {
    const text = this.scalars.literalOf(element);
    const describe = (): string => `${this.scalars.textOf(this.name.at(by))} ${text}`;
    this.log.add(name, [by], () => `${text} ${MESSAGES[name]}`, describe);
  }
}

const MESSAGES = {
  'unexpected-element': 'was dequeued, but never enqueued',
  'lost-element': 'was enqueued, but never dequeued',
};
