import { PairIndex } from '../pair-index.ts';
import type { OperationEvent } from '../recorded/event-reader.ts';
import { LIST } from '../recorded/form.ts';
import type { Scalars } from '../recorded/scalars.ts';

/** No state: the operation could not have happened. */
export const REFUSED = -1;
/** The state of which nothing is known yet, where a history lacks its beginning. */
export const ANYTHING = -2;
/** Kind of an operation that tells nothing. */
export const SILENT = 255;

/** An operation as an event tells it, in codes: its object, and what was done. */
export interface Call {
  key: number;
  kind: number;
  a: number;
  b: number;
}

/** A call and its time; ∞ if its end is not known. */
export interface TimedCall extends Readonly<Call> {
  readonly beganAt: number;
  readonly endedAt: number;
}

/**
 * An object whose operations seem to take effect one by one: a register, a lock, … Its states are
 * numbers from 0. A history may have many such objects, each with a key.
 */
export abstract class ObjectModel {
  abstract readonly kinds: Readonly<Record<string, number>>;

  constructor(protected readonly scalars: Scalars) {}

  /** Reads key and values of an operation, whose kind is known, as it was asked for or answered. */
  abstract take(call: Call, event: OperationEvent, isAnswer: boolean): void;

  abstract step(state: number, kind: number, a: number, b: number): number;

  /** The object with a key, in a sentence; the key is nil where there is one object only. */
  abstract name(key: number): string;

  /** The state before all calls, given those on one object, failed ones included. */
  first(_calls: Iterable<TimedCall>): number {
    return 0;
  }

  /** Whether a call leaves every known state as it is. */
  onlyLooks(_kind: number, _a: number, _b: number): boolean {
    return false;
  }

  /** Where a call stands in the order, if its answer tells; see `Calls.rank`. */
  rank(_a: number): number {
    return Number.NaN;
  }

  describe(kind: number, a: number, _b: number): string {
    const word = Object.keys(this.kinds).find((each) => this.kinds[each] === kind);
    return `${word} ${this.scalars.textOf(a)}`;
  }

  /** Why a call that fits nowhere was impossible, where that is plain: `it was held`. */
  why(_kind: number): string {
    return '';
  }
}

/** The node of a value; in `[key value]`, as for one of many objects, that of the second. */
export function keyedValue(
  call: Pick<Call, 'key'>,
  { form, f, value, key }: OperationEvent,
): number {
  call.key = key;
  if (!form.isOpen(value)) return value;
  if (form.kinds[value] !== LIST || form.countIn(value) !== 2) {
    throw form.unlike(value, `${form.scalars.textOf(f)} needs one value or [key value]`);
  }
  call.key = form.codeAt(value + 1);
  return form.after(value + 1);
}

/** Numbers for states that are texts, by hashes of 64 bits: a text of any length costs the same. */
export class TextStates<Content = string> {
  /** By state: what its text stands for, where that was told. */
  readonly contents: Content[] = [];
  private readonly hashes = new PairIndex(256);

  stateOf(text: string, content?: Content): number {
    const state = this.extended(0, 0, text);
    if (content !== undefined) this.contents[state] = content;
    return state;
  }

  /** The state of a text with more behind it. */
  stateBehind(state: number, more: string): number {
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
