import { entryOf } from './entry-of.ts';
import { GrowingInt32 } from './growing.ts';
import { PlainChecker } from './recorded/checker.ts';
import type { OperationEvent } from './recorded/event-reader.ts';
import { INFO, OK } from './recorded/operations.ts';
import { NIL } from './recorded/scalars.ts';

interface Tally {
  readonly enqueues: number[];
  readonly dequeues: number[];
}

/**
 * All that goes into a queue comes out: the clients drain it at the end. An element may come out
 * twice, as from every queue that delivers at least once.
 */
export class TotalQueueChecker extends PlainChecker {
  readonly names = ['enqueue', 'dequeue', 'drain'];
  private readonly enqueue = this.scalars.codeOf('enqueue');
  private readonly drain = this.scalars.codeOf('drain');
  /** By operation: code of its name. */
  private readonly name = new GrowingInt32();
  private readonly tallies = new Map<number, Tally>();

  override begin(operation: number, { f, form, value }: OperationEvent): void {
    this.name.push(f);
    if (f === this.enqueue) this.tallyOf(form.codeAt(value)).enqueues.push(operation);
  }

  end(operation: number, outcome: number, { f, form, value }: OperationEvent): void {
    if (f === this.enqueue || outcome !== OK || value < 0) return;
    const isList = f === this.drain && form.isOpen(value);
    const end = form.after(value);
    for (let node = isList ? value + 1 : value; node < end; node = form.after(node)) {
      const element = form.codeAt(node);
      if (element !== NIL) this.tallyOf(element).dequeues.push(operation);
    }
  }

  protected finish(isWhole: boolean): string {
    const { operations } = this;
    const tallies = [...this.tallies].map(([element, { enqueues, dequeues }]) => {
      const added = enqueues.filter((operation) => operations.isOk(operation));
      const missing = Math.max(0, added.length - dequeues.length);
      return { element, missing, added, isKnown: enqueues.length > 0, dequeues };
    });
    const missing = tallies.reduce((sum, tally) => sum + tally.missing, 0);
    // A client without an answer may have taken what is missing.
    const isLost = missing > this.unanswered();
    for (const { element, isKnown, dequeues, added, ...tally } of tallies) {
      if (!isKnown && isWhole) this.tell('unexpected-element', dequeues, element);
      if (isLost && tally.missing > 0) this.tell('lost-element', added, element);
    }
    if (tallies.every(({ dequeues }) => dequeues.length === 0)) {
      return 'no element came out of the queue';
    }
    if (missing === 0) return '';
    return `elements that never came out: ${missing}; clients without an answer may have taken them`;
  }

  /** Elements that may have come out without anybody's knowledge. */
  private unanswered(): number {
    let count = 0;
    for (let operation = 0; operation < this.name.length; operation++) {
      const name = this.name.at(operation);
      if (name === this.enqueue || this.operations.outcome.at(operation) !== INFO) continue;
      count += name === this.drain ? Number.POSITIVE_INFINITY : 1;
    }
    return count;
  }

  private tallyOf(element: number): Tally {
    return entryOf(this.tallies, element, () => ({ enqueues: [], dequeues: [] }));
  }

  /** Tells what is wrong with an element, by the first of some operations. */
  private tell(name: keyof typeof PROBLEMS, [by = 0]: readonly number[], element: number): void {
    const text = this.scalars.textOf(element);
    const spell = (): string => `${this.scalars.textOf(this.name.at(by))} ${text}`;
    this.log.add(name, [by], () => `${text} ${PROBLEMS[name]}`, spell);
  }
}

const PROBLEMS = {
  'unexpected-element': 'came out of the queue, but was never put in',
  'lost-element': 'was put into the queue and never came out',
};
