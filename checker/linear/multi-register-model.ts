import { entryOf } from '../entry-of.ts';
import type { OperationEvent } from '../recorded/event-reader.ts';
import { HistoryProblem } from '../recorded/form.ts';
import { NIL } from '../recorded/scalars.ts';
import {
  ANYTHING,
  type Call,
  ObjectModel,
  REFUSED,
  TextStates,
  type TimedCall,
} from './object-model.ts';
import { FirstValue } from './register-model.ts';

interface Access {
  readonly isWrite: boolean;
  readonly key: number;
  readonly value: number;
}

/** Kinds of a transaction: the readings of one without an answer tell nothing. */
const ASKED = 0;
const ANSWERED = 1;
const WRITES: ReadonlySet<string> = new Set(['w', 'write', 'put']);
const READS: ReadonlySet<string> = new Set(['r', 'read', 'get']);

export class MultiRegisterModel extends ObjectModel {
  readonly kinds = { txn: ASKED };
  /** By code of a transaction's text: what it does. */
  private readonly accesses = new Map<number, readonly Access[]>();
  /** States have the code of each register's value. */
  private readonly states = new TextStates<ReadonlyMap<number, number>>();

  take(call: Call, { form, value }: OperationEvent, isAnswer: boolean): void {
    if (isAnswer) call.kind = ANSWERED;
    call.a = form.codeAt(value);
    if (this.accesses.has(call.a)) return;
    const accesses: Access[] = [];
    for (let node = value + 1; node < form.after(value); node = form.after(node)) {
      const word = form.isOpen(node) ? form.textAt(node + 1) : '';
      const isWrite = WRITES.has(word);
      if (!isWrite && !READS.has(word)) {
        const text = form.textAt(node);
        throw new HistoryProblem(`${text} is no access to registers, such as [:write x 1]`);
      }
      const last = form.after(node + 2);
      const read = last < form.after(node) ? form.codeAt(last) : NIL;
      accesses.push({ isWrite, key: form.codeAt(node + 2), value: read });
    }
    this.accesses.set(call.a, accesses);
  }

  override first(calls: Iterable<TimedCall>): number {
    const values = new Map<number, FirstValue>();
    for (const { a, beganAt, endedAt } of calls) {
      for (const { isWrite, key, value } of this.accesses.get(a) ?? []) {
        const first = entryOf(values, key, () => new FirstValue());
        first.see(value, isWrite, isWrite ? beganAt : endedAt);
      }
    }
    return this.stateOf(new Map([...values].map(([key, first]) => [key, first.code])));
  }

  step(state: number, kind: number, a: number): number {
    const after = new Map(state === ANYTHING ? [] : this.states.contents[state]);
    for (const { isWrite, key, value } of this.accesses.get(a) ?? []) {
      if (!isWrite && kind === ASKED) continue;
      // A register is absent as long as nothing is known of it.
      if (!isWrite && (after.get(key) ?? value) !== value) return REFUSED;
      after.set(key, value);
    }
    return this.stateOf(after);
  }

  override onlyLooks(_kind: number, a: number): boolean {
    return (this.accesses.get(a) ?? []).every(({ isWrite }) => !isWrite);
  }

  name(): string {
    return 'the registers';
  }

  override describe(_kind: number, a: number): string {
    return this.scalars.textOf(a);
  }

  private stateOf(values: ReadonlyMap<number, number>): number {
    const sorted = [...values].sort(([one], [other]) => one - other);
    return this.states.stateOf(sorted.join(' '), values);
  }
}
