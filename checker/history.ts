/**
 * The history of a run: the requests to the database and their outcomes, in order of virtual time.
 * It is all a checker sees. Words are Jepsen's: an operation is invoked by a process and completes
 * as `ok`, `fail` (surely not applied) or `info` (the outcome is unknown).
 */

/** One completed operation. */
export interface Op {
  /** Position in the history, from 0; completions are in order of `completedAtUs`. */
  readonly index: number;
  /** Client number; a process that met `info` is retired and replaced by a new number. */
  readonly process: number;
  /** Name of the operation: `transfer`, `verify`, `read`, … */
  readonly f: string;
  readonly outcome: 'ok' | 'fail' | 'info';
  /** Operation-specific value; plain JSON data. Integers beyond 2^53 are decimal strings. */
  readonly value: unknown;
  /** Virtual time in µs. */
  readonly invokedAtUs: number;
  readonly completedAtUs: number;
  /** Error code and text for `fail` and `info`, e.g. `1213 Deadlock found …`. */
  readonly error?: string;
  /** Start timestamp of its transaction, where that is known and it had something to commit. */
  readonly startTs?: number;
}

/** An operation whose name tells the type of its value; one that failed may have none. */
export type OpWith<Value> = Op & { readonly value: Value | null | undefined };

/** Something a history can be recorded into; the runner streams it to disk, tests keep it. */
export interface HistorySink {
  record(op: Omit<Op, 'index'>): void;
}
