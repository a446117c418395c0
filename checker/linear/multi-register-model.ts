import type { OperationEvent } from '../recorded/event-reader.ts';
import { NIL } from '../recorded/scalars.ts';
import { ANY_STATE, ILLEGAL, type ObjectCall, ObjectModel, TextStates } from './object-model.ts';
import type { RegistersModel } from './register-checker.ts';

interface Access {
  readonly isWrite: boolean;
  readonly key: number;
  readonly value: number;
}

/** Kinds of a transaction. The reads of one that never completed are unknown. */
const INVOKED = 0;
const COMPLETED = 1;
const WRITES: ReadonlySet<string> = new Set(['w', 'write', 'put']);
const READS: ReadonlySet<string> = new Set(['r', 'read', 'get']);

/** Several registers that transactions read and write atomically. */
export class MultiRegisterModel extends ObjectModel implements RegistersModel {
  readonly kinds = { txn: INVOKED };
  /** The accesses of each transaction, by the code of its text. */
  private readonly accesses = new Map<number, readonly Access[]>();
  private readonly keys = new Set<number>();
  /** A state maps each key to the code of its value; a key is absent while that is unknown. */
  private readonly states = new TextStates<ReadonlyMap<number, number>>();

  parse(call: ObjectCall, { tape, value }: OperationEvent, isCompletion: boolean): void {
    if (isCompletion) call.kind = COMPLETED;
    call.a = tape.codeAt(value);
    if (this.accesses.has(call.a)) return;
    const accesses: Access[] = [];
    for (let node = value + 1; node < tape.after(value); node = tape.after(node)) {
      const word = tape.isCollection(node) ? tape.textAt(node + 1) : '';
      const isWrite = WRITES.has(word);
      if (!isWrite && !READS.has(word)) {
        throw tape.unexpected(node, 'expected a register access such as [:write x 1]');
      }
      const key = tape.codeAt(node + 2);
      const last = tape.after(node + 2);
      accesses.push({ isWrite, key, value: last < tape.after(node) ? tape.codeAt(last) : NIL });
      this.keys.add(key);
    }
    this.accesses.set(call.a, accesses);
  }

  stateOf(code: number): number {
    return this.intern(new Map([...this.keys].map((key) => [key, code])));
  }

  step(state: number, kind: number, a: number): number {
    const after = new Map(state === ANY_STATE ? [] : this.states.contents[state]);
    for (const { isWrite, key, value } of this.accesses.get(a) ?? []) {
      if (!isWrite && kind === INVOKED) continue;
      if (!isWrite && (after.get(key) ?? value) !== value) return ILLEGAL;
      after.set(key, value);
    }
    return this.intern(after);
  }

  override isReadOnly(_kind: number, a: number): boolean {
    return (this.accesses.get(a) ?? []).every(({ isWrite }) => !isWrite);
  }

  caveat(): string {
    return '';
  }

  name(): string {
    return 'the registers';
  }

  override describe(_kind: number, a: number): string {
    return this.scalars.textOf(a);
  }

  private intern(values: ReadonlyMap<number, number>): number {
    const sorted = [...values].sort(([one], [other]) => one - other);
    return this.states.stateOf(sorted.join(' '), values);
  }
}
