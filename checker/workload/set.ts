import { cached } from '../../base/cached.ts';
import { StreamingChecker } from '../recorded/checker.ts';
import type { OperationEvent } from '../recorded/event-reader.ts';
import { FAIL, OK } from '../recorded/operations.ts';
import { NIL } from '../recorded/scalars.ts';
import { GrowingInt32 } from '../typed-arrays/growing.ts';

const MESSAGES = {
  'duplicate-elements': 'appears twice in one read',
  'lost-element': 'was added, but is missing from the last read',
  'unexpected-element': 'was read, but never added',
  G1a: 'was read, although its add failed',
};

/** The state of one set. Elements are codes. */
class SetState {
  /** The add of each element; of several, one that did not fail. */
  readonly adds = new Map<number, number>();
  /** The first read that returned each element. */
  readonly firstReads = new Map<number, number>();
  /** The successful read with the latest invocation, and its elements. */
  lastRead = -1;
  lastElements: ReadonlySet<number> = new Set();
}

/**
 * Clients add elements to a set and read it. As in Jepsen's `set-full`, an element is lost if it
 * was acknowledged or read before the last read began, and that read lacks it. In addition, no read
 * may return an element twice, or one that was not added. `[key value]` selects one of many sets.
 */
export class SetChecker extends StreamingChecker {
  readonly names = ['add', 'broadcast', 'read'];
  private readonly read = this.scalars.codeOf('read');
  /** The element that each operation adds; nil for a read. */
  private readonly element = new GrowingInt32();
  private readonly key = new GrowingInt32();
  private readonly sets = new Map<number, SetState>();
  private hasKeys = false;

  override begin(_operation: number, { f, tape, value }: OperationEvent): void {
    const isRead = f === this.read;
    const isKeyed = tape.isTuple(value, 2) && (!isRead || tape.isNil(tape.after(value + 1)));
    this.hasKeys ||= isKeyed;
    this.key.push(isKeyed ? tape.codeAt(value + 1) : NIL);
    const node = isKeyed ? tape.after(value + 1) : value;
    this.element.push(isRead || node < 0 ? NIL : tape.codeAt(node));
  }

  end(operation: number, outcome: number, { f, tape, value }: OperationEvent): void {
    if (outcome !== OK || f !== this.read) return;
    let list = value;
    if (this.hasKeys && !tape.isNil(value)) {
      if (!tape.isTuple(value, 2)) throw tape.unexpected(value, 'expected a read of [key set]');
      this.key.values[operation] = tape.codeAt(value + 1);
      list = tape.after(value + 1);
    }
    // Go encodes an empty slice as null, and Maelstrom accepts that as the empty set.
    if (!tape.isNil(list) && !tape.isCollection(list)) {
      throw tape.unexpected(list, 'expected a read of the elements of a set');
    }
    const set = this.setOf(operation);
    const elements = new Set<number>();
    for (let node = list + 1; node < tape.after(list); node = tape.after(node)) {
      const element = tape.codeAt(node);
      if (elements.has(element)) this.report('duplicate-elements', [operation], element);
      elements.add(element);
      if (!set.firstReads.has(element)) set.firstReads.set(element, operation);
    }
    const { invokedAt } = this.operations;
    if (set.lastRead >= 0 && invokedAt.at(operation) < invokedAt.at(set.lastRead)) return;
    set.lastElements = elements;
    set.lastRead = operation;
  }

  protected finish(hasStart: boolean): string | undefined {
    const { operations } = this;
    for (let operation = 0; operation < operations.length; operation++) {
      const element = this.element.at(operation);
      if (element === NIL) continue;
      const { adds } = this.setOf(operation);
      const earlier = adds.get(element);
      const isBetter =
        earlier === undefined ||
        (!operations.isOk(earlier) && operations.outcome.at(operation) !== FAIL);
      if (isBetter) adds.set(element, operation);
    }
    const sets = [...this.sets.values()].filter(({ lastRead }) => lastRead >= 0);
    if (sets.length === 0) return 'no read of the set succeeded';
    for (const set of sets) this.checkSet(set, hasStart);
    const { names, notes } = this.log;
    if (names.length > 0 && !names.includes('lost-element')) {
      notes.push("no element was lost, which is all that Maelstrom and Jepsen's set-full check");
    }
    const unread = this.sets.size - sets.length;
    if (unread > 0) notes.push(`sets that were never read, and so not checked: ${unread}`);
    return sets.some(({ firstReads }) => firstReads.size > 0)
      ? undefined
      : 'no read returned an element';
  }

  private checkSet({ adds, firstReads, lastRead, lastElements }: SetState, hasStart: boolean) {
    const { invokedAt, completedAt, outcome } = this.operations;
    const isEarlier = (operation: number): boolean =>
      completedAt.at(operation) < invokedAt.at(lastRead);
    for (const [element, add] of adds) {
      if (lastElements.has(element) || outcome.at(add) === FAIL) continue;
      const proof = [add, firstReads.get(element) ?? add].find(isEarlier);
      if (proof !== undefined) this.report('lost-element', [proof, lastRead], element);
    }
    for (const [element, read] of firstReads) {
      const add = adds.get(element);
      if (add === undefined) {
        if (hasStart) this.report('unexpected-element', [read], element);
      } else if (outcome.at(add) === FAIL) this.report('G1a', [add, read], element);
    }
  }

  private setOf(operation: number): SetState {
    return cached(this.sets, this.key.at(operation), () => new SetState());
  }

  private report(name: keyof typeof MESSAGES, evidence: readonly number[], element: number): void {
    this.log.add(name, evidence, () => `${this.scalars.literalOf(element)} ${MESSAGES[name]}`);
  }

  protected override describe(operation: number): string {
    const element = this.element.at(operation);
    const key = this.key.at(operation);
    const set = key === NIL ? 'the set' : `set ${this.scalars.literalOf(key)}`;
    if (element === NIL) return `read ${set}`;
    return `add ${this.scalars.literalOf(element)}${key === NIL ? '' : ` to ${set}`}`;
  }
}
