import { cached } from '../../base/cached.ts';
import { StreamingChecker } from '../recorded/checker.ts';
import type { OperationEvent } from '../recorded/event-reader.ts';
import { FAIL, OK } from '../recorded/operations.ts';
import { NIL } from '../recorded/scalars.ts';
import type { Tape } from '../recorded/tape.ts';

/** A read of one group of keys. */
interface GroupRead {
  readonly operation: number;
  /** Whether each key had been written. */
  readonly written: ReadonlyMap<number, boolean>;
  readonly text: string;
}

/**
 * Every key is written once, and groups of keys are read together. Of any two reads of a group, one
 * must include all writes of the other. Otherwise two writes were observed in opposite orders.
 */
export class LongForkChecker extends StreamingChecker {
  readonly names = undefined;
  private readonly read = new Set(['r', 'read', 'get'].map((word) => this.scalars.codeOf(word)));
  /** The distinct states in which each group of keys was read. */
  private readonly groups = new Map<string, Map<string, GroupRead>>();
  private readonly writtenKeys = new Set<number>();
  /** The first value that was read from each key. */
  private readonly values = new Map<number, number>();
  /** A key with several writes or values, between which a fork would go unnoticed. */
  private rewritten: number | undefined = undefined;

  end(operation: number, outcome: number, { tape, value }: OperationEvent): void {
    if (outcome === FAIL || !tape.isCollection(value)) return;
    this.noteWrite(tape, value);
    if (outcome !== OK) return;
    const written = this.statesIn(tape, value);
    if (written.size < 2) return;
    const keys = [...written.keys()].sort((a, b) => a - b);
    const group = cached(this.groups, keys.join(), () => new Map());
    const state = keys.map((key) => (written.get(key) === true ? 1 : 0)).join('');
    if (group.has(state)) return;
    const read = { operation, written, text: tape.textAt(value) };
    for (const other of group.values()) this.compare(other, read);
    group.set(state, read);
  }

  protected finish(): string | undefined {
    if (this.rewritten !== undefined) {
      const key = this.scalars.textOf(this.rewritten);
      return `key ${key} was written more than once, which long-fork cannot check`;
    }
    return this.groups.size === 0 ? 'no read of several keys succeeded' : undefined;
  }

  private noteWrite(tape: Tape, value: number): void {
    const isOneAccess = tape.isTuple(value, 1) && tape.isTuple(value + 1, 3);
    if (!isOneAccess || this.read.has(tape.codeAt(value + 2))) return;
    const key = tape.codeAt(value + 3);
    if (this.writtenKeys.has(key)) this.rewritten ??= key;
    this.writtenKeys.add(key);
  }

  /** For each key that a transaction read, whether it had been written. */
  private statesIn(tape: Tape, value: number): Map<number, boolean> {
    const written = new Map<number, boolean>();
    for (let node = value + 1; node < tape.after(value); node = tape.after(node)) {
      if (!tape.isCollection(node) || !this.read.has(tape.codeAt(node + 1))) continue;
      const key = tape.codeAt(node + 2);
      const read = tape.after(node + 2);
      const found = read < tape.after(node) ? tape.codeAt(read) : NIL;
      written.set(key, found !== NIL);
      if (found !== NIL && cached(this.values, key, () => found) !== found) this.rewritten ??= key;
    }
    return written;
  }

  private compare(one: GroupRead, other: GroupRead): void {
    if (!hasMore(one, other) || !hasMore(other, one)) return;
    const explain = (a: string, b: string) => ({
      text: `${a} and ${b} each saw a write that the other missed`,
      keys: [...one.written]
        .filter(([key, written]) => other.written.get(key) !== written)
        .map(([key]) => this.scalars.textOf(key)),
    });
    const describe = (operation: number): string =>
      (operation === one.operation ? one : other).text;
    this.log.add('long-fork', [one.operation, other.operation], explain, describe);
  }
}

/** Whether one saw a write that the other did not. */
function hasMore(one: GroupRead, other: GroupRead): boolean {
  return [...one.written].some(([key, written]) => written && other.written.get(key) === false);
}
