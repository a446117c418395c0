import { GrowingFloat64, GrowingInt32, GrowingUint8 } from '../growing.ts';

/** Codes of {@link Operations.outcome}. */
export const OK = 0;
/** Surely not applied. */
export const FAIL = 1;
/** It may have happened, at any time after its invocation. */
export const INFO = 2;

export const OUTCOMES = { ok: OK, fail: FAIL, info: INFO } as const;

/**
 * The operations of a history in the order in which they were begun, as columns. Times are on one
 * axis: µs where the history has them for both ends, else positions in the history.
 */
export class Operations {
  readonly process = new GrowingInt32();
  readonly outcome = new GrowingUint8();
  /** -∞ if the history begins later. */
  readonly invokedAt = new GrowingFloat64();
  /** ∞ if unknown. */
  readonly completedAt = new GrowingFloat64();
  /** Where a person finds it: the position of its last event. */
  readonly position = new GrowingInt32();
  /** Those that ended `ok`, in the order of their ends. */
  readonly completed = new GrowingInt32();

  get length(): number {
    return this.outcome.length;
  }

  /** Begins an operation, whose end is not known yet; returns its number. */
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

  /** Operations by when they began; mostly they are in that order already. */
  inOrderOfBeginning(): Int32Array {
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
   * Goes through all begins and known ends in the order of time. Where a begin and an end have the
   * same time, they may have overlapped: the begin comes first.
   */
  inTime({ begin, end }: Record<'begin' | 'end', (operation: number) => void>): void {
    const { completed, completedAt, invokedAt } = this;
    let ended = 0;
    for (const operation of this.inOrderOfBeginning()) {
      const beganAt = invokedAt.at(operation);
      while (ended < completed.length && completedAt.at(completed.at(ended)) < beganAt) {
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
