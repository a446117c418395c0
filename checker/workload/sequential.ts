import { cached } from '../../base/cached.ts';
import { StreamingChecker } from '../recorded/checker.ts';
import type { OperationEvent } from '../recorded/event-reader.ts';
import { OK } from '../recorded/operations.ts';
import type { Tape } from '../recorded/tape.ts';

/** An element that a read returned, and an earlier one that it missed. */
type ChainGap = readonly [seen: string, missing: string];

/**
 * A client appends elements to its chain in order with `write [chain element]`, and others read it
 * with `read [chain [elements]]`. A read that returns an element must return all earlier ones.
 *
 * Jepsen's `write chain` inserts all elements, and its read lists them from the last to the first,
 * with nil for an absent one: `read [7 [nil "7_1" "7_0"]]`.
 */
export class SequentialChecker extends StreamingChecker {
  readonly names = ['write', 'read'];
  private readonly write = this.scalars.codeOf('write');
  /** The acknowledged elements of each chain, in order. */
  private readonly chains = new Map<number, number[]>();
  private reads = 0;

  end(operation: number, outcome: number, { f, tape, value }: OperationEvent): void {
    if (outcome !== OK || !tape.isCollection(value)) return;
    const chain = tape.codeAt(value + 1);
    const second = tape.after(value + 1);
    const added = cached(this.chains, chain, () => []);
    if (f === this.write) {
      added.push(tape.numberAt(second));
      return;
    }
    this.reads++;
    const gap = nilAfterElement(tape, second) ?? gapAmong(added, tape, second);
    if (gap === undefined) return;
    const [last, missing] = gap;
    const key = `chain ${this.scalars.textOf(chain)}`;
    const explain = (name: string) => ({
      text: `${name} saw ${last} in ${key}, but not ${missing}, which was written earlier`,
      keys: [key],
    });
    this.log.add('out-of-order', [operation], explain, () => `read ${tape.textAt(value)}`);
  }

  protected finish(): string | undefined {
    return this.reads === 0 ? 'no chain was read' : undefined;
  }
}

function gapAmong(added: readonly number[], tape: Tape, list: number): ChainGap | undefined {
  const found = new Set<number>();
  for (let node = list + 1; node < tape.after(list); node++) found.add(tape.numberAt(node));
  const last = [...found].reduce((one, other) => Math.max(one, other), Number.NEGATIVE_INFINITY);
  const missing = added.find((element) => element < last && !found.has(element));
  return missing === undefined ? undefined : [`${last}`, `${missing}`];
}

function nilAfterElement(tape: Tape, list: number): ChainGap | undefined {
  for (let node = list + 2; node < tape.after(list); node++) {
    if (tape.isNil(node) && !tape.isNil(node - 1))
      return [tape.textAt(node - 1), 'its predecessor'];
  }
  return undefined;
}
