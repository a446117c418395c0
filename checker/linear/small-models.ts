/** Models of locks, queues and counters. */

import type { OperationEvent } from '../recorded/event-reader.ts';
import { NIL, type Scalars } from '../recorded/scalars.ts';
import { HistoryError, LIST } from '../recorded/tape.ts';
import {
  ANY_STATE,
  IGNORED,
  ILLEGAL,
  keyedValue,
  type ObjectCall,
  ObjectModel,
  TextStates,
} from './object-model.ts';

const ACQUIRE = 0;
const RELEASE = 1;

/** A lock that one client holds at a time and any client may release. State 1 is held. */
export class MutexModel extends ObjectModel {
  readonly kinds = { acquire: ACQUIRE, lock: ACQUIRE, release: RELEASE, unlock: RELEASE };

  /** An invocation with `[key value]` selects a lock. Completions may hold fencing tokens. */
  parse(call: ObjectCall, { tape, value, key }: OperationEvent, isCompletion: boolean): void {
    if (isCompletion) return;
    const isKeyed = tape.isCollection(value) && tape.kinds[value] === LIST;
    call.key = isKeyed ? tape.codeAt(value + 1) : key;
  }

  step(state: number, kind: number): number {
    return state === kind || state === ANY_STATE ? 1 - kind : ILLEGAL;
  }

  name(key: number): string {
    return key === NIL ? 'the lock' : `lock ${this.scalars.textOf(key)}`;
  }

  override describe(kind: number): string {
    return kind === ACQUIRE ? 'acquire' : 'release';
  }

  override whyIllegal(kind: number): string {
    return kind === ACQUIRE ? 'the lock was held' : 'the lock was not held';
  }
}

const ENQUEUE = 0;
const DEQUEUE = 1;

/**
 * An unordered queue that delivers each element once. Elements are independent, so each is a
 * separate object whose state is its number of copies. A dequeue that found the queue empty is not
 * checked.
 */
export class QueueModel extends ObjectModel {
  readonly kinds = { enqueue: ENQUEUE, dequeue: DEQUEUE };

  parse(call: ObjectCall, { tape, value }: OperationEvent): void {
    call.key = value < 0 ? NIL : tape.codeAt(value);
    call.a = call.key;
    if (call.key !== NIL) return;
    if (call.kind === ENQUEUE) throw new HistoryError('an enqueue has no value');
    call.kind = IGNORED;
  }

  step(state: number, kind: number): number {
    if (state === ANY_STATE) return state;
    if (kind === ENQUEUE) return state + 1;
    return state === 0 ? ILLEGAL : state - 1;
  }

  name(): string {
    return 'the queue';
  }

  override whyIllegal(): string {
    return 'the element was not in the queue';
  }
}

const READ = 0;
const ADD = 1;

/** A linearizable counter. If some reads are marked as final, only those are checked. */
export class CounterModel extends ObjectModel {
  readonly kinds = { read: READ, add: ADD };
  private readonly states = new TextStates<number>();
  private hasFinal = false;

  constructor(
    scalars: Scalars,
    private readonly initial = 0,
  ) {
    super(scalars);
  }

  parse(call: ObjectCall, event: OperationEvent): void {
    const node = keyedValue(call, event);
    this.hasFinal ||= event.isFinal === true;
    call.a = node < 0 ? NIL : event.tape.codeAt(node);
    call.b = event.isFinal === true ? 1 : 0;
    if (call.a === NIL || Number.isSafeInteger(this.scalars.numberOf(call.a))) return;
    throw event.tape.unexpected(node, 'expected an integer for a counter');
  }

  override initialState(): number {
    return this.stateOf(this.initial);
  }

  step(state: number, kind: number, a: number, isFinal: number): number {
    const number = this.scalars.numberOf(a);
    if (kind === READ) {
      if (this.hasFinal && isFinal === 0) return state;
      const after = this.stateOf(number);
      return state === ANY_STATE || state === after ? after : ILLEGAL;
    }
    return state === ANY_STATE ? state : this.stateOf((this.states.contents[state] ?? 0) + number);
  }

  override isReadOnly(kind: number): boolean {
    return kind === READ;
  }

  name(key: number): string {
    return key === NIL ? 'the counter' : `counter ${this.scalars.textOf(key)}`;
  }

  private stateOf(value: number): number {
    return this.states.stateOf(String(value), value);
  }
}
