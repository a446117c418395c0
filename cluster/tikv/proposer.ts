import type { Lock } from '../mvcc/records.ts';
import type { RegionError } from './request.ts';

/** Receives the outcome of a proposal. */
export interface Proposer {
  /** It has been applied. `released` are the locks that it removed. */
  applied(released: readonly Lock[]): void;
  /** It was not executed and never will be, unless the error is `StaleCommand`. */
  refused(error: RegionError): void;
}

/**
 * For proposals of PD and of the store itself: PD sees the outcome in the next heartbeat, and the
 * store retries.
 */
export const IGNORE_OUTCOME: Proposer = { applied: () => {}, refused: () => {} };
