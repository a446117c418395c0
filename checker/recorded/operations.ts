import { GrowingFloat64, GrowingInt32, GrowingUint8 } from '../typed-arrays/growing.ts';

/** Codes of {@link Operations.outcome}. */
export const OK = 0;
/** Definitely not applied. */
export const FAIL = 1;
/** Indeterminate: it may have taken effect at any time after its invocation. */
export const INFO = 2;

export const OUTCOMES = { ok: OK, fail: FAIL, info: INFO } as const;

/**
 * The operations of a history in order of invocation, stored as columns. Times are in µs if the
 * history has timestamps for both events, otherwise they are positions in the history.
 */
export class Operations {
  readonly process = new GrowingInt32();
  readonly outcome = new GrowingUint8();
  /** -∞ if the invocation precedes the start of the history. */
  readonly invokedAt = new GrowingFloat64();
  /** ∞ if unknown. */
  readonly completedAt = new GrowingFloat64();
  /** Index of its last event, by which reports refer to it. */
  readonly position = new GrowingInt32();
  /** The `ok` operations in order of completion. */
  readonly completed = new GrowingInt32();

  get length(): number {
    return this.outcome.length;
  }

  /** Records an invocation and returns the number of the operation. */
  begin(process: number, at: number, position: number): number {
    this.process.push(process);
    this.outcome.push(INFO);
    this.invokedAt.push(at);
    this.completedAt.push(Number.POSITIVE_INFINITY);
    this.position.push(position);
    return this.length - 1;
  }

  end(operation: number, outcome: number, at: number, position: number): void {
    this.outcome.values[operation] = outcome;
    this.position.values[operation] = position;
    if (outcome !== OK) return;
    this.completedAt.values[operation] = at;
    this.completed.push(operation);
  }

  /** Operations sorted by invocation time; most histories are sorted already. */
  inInvocationOrder(): Int32Array {
    const { invokedAt, length } = this;
    const order = new Int32Array(length);
    let isSorted = true;
    for (let operation = 0; operation < length; operation++) {
      order[operation] = operation;
      isSorted &&= operation === 0 || invokedAt.at(operation - 1) <= invokedAt.at(operation);
    }
    return isSorted ? order : order.sort((a, b) => invokedAt.at(a) - invokedAt.at(b) || a - b);
  }

  /**
   * Visits all invocations and `ok` completions in time order. An invocation and a completion with
   * equal times may have overlapped, so the invocation is visited first.
   */
  inTimeOrder({ begin, end }: Record<'begin' | 'end', (operation: number) => void>): void {
    const { completed, completedAt, invokedAt } = this;
    let ended = 0;
    for (const operation of this.inInvocationOrder()) {
      const now = invokedAt.at(operation);
      while (ended < completed.length && completedAt.at(completed.at(ended)) < now) {
        end(completed.at(ended++));
      }
      begin(operation);
    }
    while (ended < completed.length) end(completed.at(ended++));
  }

  isOk(operation: number): boolean {
    return this.outcome.at(operation) === OK;
  }

  name(operation: number): string {
    return `operation ${this.position.at(operation)}`;
  }
}
