/**
 * The history of a run: the requests to the database and their outcomes, in order of virtual time.
 * It is all that a checker sees. The terms are Jepsen's: an operation is invoked by a process and
 * completes as `ok`, `fail` (definitely not applied) or `info` (unknown outcome).
 */

import type { TxnInfo } from '../cluster/shared/session.ts';
import type { FurtherRead, KeyAccess } from './timestamps/transaction.ts';

/** One completed operation. */
export interface Op {
  /** Position in the history, from 0; completions are in order of `completedAtUs`. */
  readonly index: number;
  /** Client number. After an `info` outcome the process is retired and gets a new number. */
  readonly process: number;
  /** Name of the operation: `transfer`, `verify`, `read`, … */
  readonly f: string;
  /** `ok`: it took effect; `fail`: it did not; `info`: the outcome is unknown. */
  readonly outcome: 'ok' | 'fail' | 'info';
  /** Operation-specific value; plain JSON data. Integers beyond 2^53 are decimal strings. */
  readonly value: unknown;
  /** When it was invoked; virtual time in µs. */
  readonly invokedAtUs: number;
  /** When it completed; virtual time in µs. */
  readonly completedAtUs: number;
  /** Error code and text for `fail` and `info`, e.g. `1213 Deadlock found …`. */
  readonly error?: string;
  /** Start timestamp of its transaction, where that is known and it had something to commit. */
  readonly startTs?: number;
  /** What TiDB reported of its last transaction. */
  readonly txn?: TxnInfo;
  /** The values of `--txn-styles` that its transaction used; absent if none. */
  readonly styles?: readonly string[];
  /** The reads and writes of its statements, if they show more than its value does. */
  readonly accesses?: readonly KeyAccess[];
  /** The queries of the style `further-reads`, or of an aimed read. */
  readonly reads?: readonly FurtherRead[];
  /** The timestamp in the past that an aimed read has asked for. */
  readonly readTs?: string;
  /** Every writing operation that was invoked before this time is in the history by now; µs. */
  readonly completeUntilUs?: number;
}

/** An operation that has begun. Its value is the one that an outcome other than `ok` records. */
export type Invocation = Pick<Op, 'process' | 'f' | 'value' | 'invokedAtUs'>;

/** An operation whose value has a known type. A failed one may have no value. */
export type OpWith<Value> = Op & { readonly value: Value | null | undefined };

/** The sender of an operation. It is not stored; a replay finds the statements by it. */
export interface Origin {
  /** Number of the client. Unlike a process number, it never changes. */
  readonly client: number;
  /** Id of its session, if it has one. */
  readonly connection: number | undefined;
}

/** Receives the operations of a history. The runner streams them to disk; tests keep them. */
export interface HistorySink {
  record(op: Omit<Op, 'index'>, origin?: Origin): void;
  /** Called before an operation sends anything, if a check needs it in a partial history. */
  invoke?(invocation: Invocation): void;
  /** An operation of the workload begins (1) or ends (-1). */
  inFlight?(change: 1 | -1, invokedAtUs?: number): void;
}
