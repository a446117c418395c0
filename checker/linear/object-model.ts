import type { OperationEvent } from '../recorded/event-reader.ts';
import type { Scalars } from '../recorded/scalars.ts';
import { PairIndex } from '../typed-arrays/pair-index.ts';

/** The result of a step that the model does not allow. */
export const ILLEGAL = -1;
/** An unknown state, which allows any first operation. */
export const ANY_STATE = -2;
/** The kind of an operation that does not constrain the order. */
export const IGNORED = 255;

/** An operation as codes: its key, its kind and up to two arguments. */
export interface ObjectCall {
  key: number;
  kind: number;
  a: number;
  b: number;
}

/**
 * The sequential specification of an object such as a register or a lock. States are numbered from
 * 0. A history may have many such objects, each with a key.
 */
export abstract class ObjectModel {
  abstract readonly kinds: Readonly<Record<string, number>>;

  constructor(protected readonly scalars: Scalars) {}

  /** Fills in the key and arguments of a call from its invocation or completion. */
  abstract parse(call: ObjectCall, event: OperationEvent, isCompletion: boolean): void;

  abstract step(state: number, kind: number, a: number, b: number): number;

  /** The name of an object in a message; the key is nil if there is only one object. */
  abstract name(key: number): string;

  /** The state before the first operation. */
  initialState(): number {
    return 0;
  }

  /** Whether a call leaves every known state as it is. */
  isReadOnly(_kind: number, _a: number, _b: number): boolean {
    return false;
  }

  /** The position of a call in the order, if its response reveals it; see `Calls.rank`. */
  rank(_a: number): number {
    return Number.NaN;
  }

  describe(kind: number, a: number, _b: number): string {
    const word = Object.keys(this.kinds).find((each) => this.kinds[each] === kind);
    return `${word} ${this.scalars.literalOf(a)}`;
  }

  /** Why a call of this kind was illegal, if there is only one possible reason. */
  whyIllegal(_kind: number): string {
    return '';
  }
}

/** The node of the value of an event. For `[key value]`, also sets the key of the call. */
export function keyedValue(
  call: Pick<ObjectCall, 'key'>,
  { tape, f, value, key }: OperationEvent,
): number {
  call.key = key;
  if (!tape.isCollection(value)) return value;
  if (!tape.isTuple(value, 2)) {
    throw tape.unexpected(value, `expected ${tape.scalars.textOf(f)} with a value or [key value]`);
  }
  call.key = tape.codeAt(value + 1);
  return tape.after(value + 1);
}

/** Numbers the states that are strings by a 64-bit hash, so that their length costs no memory. */
export class TextStates<Content = string> {
  /** The content of each state, if one was given. */
  readonly contents: Content[] = [];
  private readonly hashes = new PairIndex(256);

  stateOf(text: string, content?: Content): number {
    const state = this.extended(0, 0, text);
    if (content !== undefined) this.contents[state] = content;
    return state;
  }

  /** The state of a string after more is appended. */
  stateAfterAppend(state: number, more: string): number {
    const { highs, lows } = this.hashes;
    return this.extended(highs[state] as number, lows[state] as number, more);
  }

  private extended(high: number, low: number, more: string): number {
    let a = high;
    let b = low;
    for (let i = 0; i < more.length; i++) {
      const unit = more.charCodeAt(i) + 1;
      a = (Math.imul(a, 0x01000193) + unit) | 0;
      b = (Math.imul(b ^ (b >>> 15), 0x85ebca6b) + unit) | 0;
    }
    return this.hashes.numberOf(a, b);
  }
}
