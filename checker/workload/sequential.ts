import { cached } from '../../base/cached.ts';
import { StreamingChecker } from '../recorded/checker.ts';
import type { OperationEvent } from '../recorded/event-reader.ts';
import { OK } from '../recorded/operations.ts';
import type { Tape } from '../recorded/tape.ts';

/** An element that a read returned, and an earlier one that it missed. */
type ChainGap = readonly [seen: string, missing: string];

interface Chain {
  /** The first operation that tried to write each element. */
  readonly writers: Map<number, number>;
  readonly acknowledged: (readonly [element: number, writer: number])[];
}

interface ChainRead {
  readonly operation: number;
  readonly chain: number;
  readonly elements: ReadonlySet<number>;
}

/**
 * Clients add elements to a chain with `write [chain element]`, and read it with
 * `read [chain [elements]]`. A read that returns an element must return all whose writes were
 * acknowledged before its write began. In Jepsen's `comments` several clients write one chain, so
 * the values of the elements say nothing about their order.
 *
 * Jepsen's `write chain` inserts all elements, and its read lists them from the last to the first,
 * with nil for an absent one: `read [7 [nil "7_1" "7_0"]]`.
 */
export class SequentialChecker extends StreamingChecker {
  readonly names = ['write', 'read'];
  private readonly write = this.scalars.codeOf('write');
  private readonly chains = new Map<number, Chain>();
  /** A run records a write when it ends, which may be after a read has returned its element. */
  private readonly postponed: (readonly [read: ChainRead, text: string])[] = [];
  private reads = 0;

  override begin(operation: number, { f, tape, value }: OperationEvent): void {
    if (f !== this.write || !tape.isCollection(value)) return;
    const { writers } = this.chainOf(tape.codeAt(value + 1));
    cached(writers, tape.numberAt(tape.after(value + 1)), () => operation);
  }

  end(operation: number, outcome: number, { f, tape, value }: OperationEvent): void {
    if (outcome !== OK || !tape.isCollection(value)) return;
    const chain = tape.codeAt(value + 1);
    const second = tape.after(value + 1);
    const { writers, acknowledged } = this.chainOf(chain);
    if (f === this.write) {
      cached(writers, tape.numberAt(second), () => operation);
      acknowledged.push([tape.numberAt(second), operation]);
      return;
    }
    this.reads++;
    const read = { operation, chain, elements: elementsOf(tape, second) };
    const gap = nilAfterElement(tape, second) ?? this.gapIn(read);
    if (gap !== undefined) this.report(read, gap, tape.textAt(value));
    else if (acknowledged.length > 0 && [...read.elements].some((one) => !writers.has(one)))
      this.postponed.push([read, tape.textAt(value)]);
  }

  protected finish(): string | undefined {
    for (const [read, text] of this.postponed) {
      const gap = this.gapIn(read);
      if (gap !== undefined) this.report(read, gap, text);
    }
    return this.reads === 0 ? 'no chain was read' : undefined;
  }

  private chainOf(code: number): Chain {
    return cached(this.chains, code, () => ({ writers: new Map(), acknowledged: [] }));
  }

  private gapIn({ chain, elements }: ChainRead): ChainGap | undefined {
    const { writers, acknowledged } = this.chainOf(chain);
    const seen = [...writers].filter(([element]) => elements.has(element));
    for (const [element, writer] of acknowledged) {
      if (elements.has(element)) continue;
      const later = seen.findLast(([, other]) => this.precedes(writer, other));
      if (later !== undefined) return [`${later[0]}`, `${element}`];
    }
    return undefined;
  }

  /** Equal times order only the operations of one client. */
  private precedes(first: number, second: number): boolean {
    const { process, invokedAt, completedAt } = this.operations;
    if (process.at(first) === process.at(second)) return first < second;
    return completedAt.at(first) < invokedAt.at(second);
  }

  private report({ operation, chain }: ChainRead, [seen, missing]: ChainGap, text: string): void {
    const key = `chain ${this.scalars.textOf(chain)}`;
    const explain = (name: string) => ({
      text: `${name} saw ${seen} in ${key}, but not ${missing}, which was written earlier`,
      keys: [key],
    });
    this.log.add('out-of-order', [operation], explain, () => `read ${text}`);
  }
}

function elementsOf(tape: Tape, list: number): Set<number> {
  const elements = new Set<number>();
  for (let node = list + 1; node < tape.after(list); node++) elements.add(tape.numberAt(node));
  return elements;
}

function nilAfterElement(tape: Tape, list: number): ChainGap | undefined {
  for (let node = list + 2; node < tape.after(list); node++) {
    if (tape.isNil(node) && !tape.isNil(node - 1))
      return [tape.textAt(node - 1), 'its predecessor'];
  }
  return undefined;
}
