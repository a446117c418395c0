/** Objects whose rule is a few lines long: locks, queues and counters. */

import type { OperationEvent } from '../recorded/event-reader.ts';
import { HistoryProblem, LIST } from '../recorded/form.ts';
import { NIL } from '../recorded/scalars.ts';
import {
  ANYTHING,
  type Call,
  keyedValue,
  ObjectModel,
  REFUSED,
  SILENT,
  TextStates,
} from './object-model.ts';

const ACQUIRE = 0;
const RELEASE = 1;

/** A lock that one client holds at a time, and that any may release. State 1: it is held. */
export class MutexModel extends ObjectModel {
  readonly kinds = { acquire: ACQUIRE, lock: ACQUIRE, release: RELEASE, unlock: RELEASE };

  /** One of many locks is asked for as `[key value]`; answers hold fencing tokens and the like. */
  take(call: Call, { form, value, key }: OperationEvent, isAnswer: boolean): void {
    if (isAnswer) return;
    const isKeyed = form.isOpen(value) && form.kinds[value] === LIST;
    call.key = isKeyed ? form.codeAt(value + 1) : key;
  }

  step(state: number, kind: number): number {
    return state === kind || state === ANYTHING ? 1 - kind : REFUSED;
  }

  name(key: number): string {
    return key === NIL ? 'the lock' : `lock ${this.scalars.textOf(key)}`;
  }

  override describe(kind: number): string {
    return kind === ACQUIRE ? 'acquire' : 'release';
  }

  override why(kind: number): string {
    return kind === ACQUIRE ? 'it was held' : 'nobody held it';
  }
}

const ENQUEUE = 0;
const DEQUEUE = 1;

/**
 * A queue that hands each element out once, in any order. Elements do not touch each other, so each
 * is an object of its own, whose state says how often it is in the queue. That a client found the
 * queue empty is not judged.
 */
export class QueueModel extends ObjectModel {
  readonly kinds = { enqueue: ENQUEUE, dequeue: DEQUEUE };

  take(call: Call, { form, value }: OperationEvent): void {
    call.key = value < 0 ? NIL : form.codeAt(value);
    call.a = call.key;
    if (call.key !== NIL) return;
    if (call.kind === ENQUEUE) throw new HistoryProblem('an enqueue has no value');
    call.kind = SILENT;
  }

  step(state: number, kind: number): number {
    if (state === ANYTHING) return state;
    if (kind === ENQUEUE) return state + 1;
    return state === 0 ? REFUSED : state - 1;
  }

  name(): string {
    return 'the queue';
  }

  override why(): string {
    return 'the queue did not hold it then';
  }
}

const READ = 0;
const ADD = 1;

/** A counter that begins with 0. Where readings are marked as final, only these count. */
export class CounterModel extends ObjectModel {
  readonly kinds = { read: READ, add: ADD };
  private readonly states = new TextStates<number>();
  private hasFinal = false;

  take(call: Call, event: OperationEvent): void {
    const node = keyedValue(call, event);
    this.hasFinal ||= event.isFinal;
    call.a = node < 0 ? NIL : event.form.codeAt(node);
    call.b = event.isFinal ? 1 : 0;
    if (call.a === NIL || Number.isSafeInteger(this.scalars.numberOf(call.a))) return;
    throw event.form.unlike(node, 'a counter needs whole numbers');
  }

  override first(): number {
    return this.stateOf(0);
  }

  step(state: number, kind: number, a: number, isFinal: number): number {
    const number = this.scalars.numberOf(a);
    if (kind === READ) {
      if (this.hasFinal && isFinal === 0) return state;
      const after = this.stateOf(number);
      return state === ANYTHING || state === after ? after : REFUSED;
    }
    return state === ANYTHING ? state : this.stateOf((this.states.contents[state] ?? 0) + number);
  }

  override onlyLooks(kind: number): boolean {
    return kind === READ;
  }

  name(key: number): string {
    return key === NIL ? 'the counter' : `counter ${this.scalars.textOf(key)}`;
  }

  private stateOf(value: number): number {
    return this.states.stateOf(String(value), value);
  }
}
