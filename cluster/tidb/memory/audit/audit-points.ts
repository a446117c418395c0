import type { MemoryAction } from '../actions/action.ts';
import type { Tracker } from '../tracker.ts';
import type { Holder, Holding } from './holders.ts';

/** When an operator is audited, as the words of a message. */
export type AuditPoint =
  | 'while reading its input'
  | 'at the end of its input'
  | 'after a spill'
  | 'while returning rows'
  | 'at the end of its output';

/** A running operator. */
export interface AuditedOperator {
  readonly id: number;
  readonly name: string;
  readonly holds: readonly Holding[];
}

/**
 * The calls with which an operator submits to the memory audit (`cluster/checks/memory/`). They
 * are written as `memory.audit?.compare(…)`, which evaluates no argument if there is no audit.
 */
export interface MemoryAudit {
  opened(operator: AuditedOperator): void;
  /** Requires that a tracker counts `held` bytes besides those of its children, and is attached. */
  compare(holder: Holder, tracker: Tracker, held: number, point: AuditPoint): void;
  /** Recomputing the held bytes would have cost too much. */
  notCompared(): void;
  /** Requires that a tracker still counts what its operator held at the last comparison. */
  compareAgain(tracker: Tracker, point: AuditPoint): void;
  /**
   * For an audit point in a loop: true at the 1st, 2nd, 4th, 8th, … call. Recomputing all that an
   * operator holds after each of its chunks would take quadratic time.
   *
   * @param loop any object that identifies the loop
   */
  isDue(loop: object): boolean;
  /**
   * An operator that can spill takes more input. Its action must be registered, and after a request
   * to spill it may finish only the chunk that it was already waiting for.
   */
  accepted(tracker: Tracker, action: MemoryAction | undefined, isRequested: boolean): void;
  /** An action requests a spill. Its previous request must not be pending any more. */
  requested(action: MemoryAction, isPending: boolean): void;
  /** An operator has spilled, which must have left none of its rows in memory. */
  spilled(tracker: Tracker, rowsLeft: number): void;
  /** An operator has dropped its rows to take new ones, and must be able to spill those. */
  emptied(tracker: Tracker, isArmed: boolean): void;
  /** An operator starts a pass over its input or its spilled rows, and must be able to spill. */
  beganPass(tracker: Tracker, action: MemoryAction): void;
}
