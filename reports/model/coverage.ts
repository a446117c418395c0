import type { BreachCounts } from '../../checker/quota/breach-counts.ts';
import type { Downtime } from '../../checker/recovery/summary.ts';
import type { RecoveryCounts } from '../../checker/rows/recovery.ts';
import type { RunSummary } from './run-summary.ts';

/** How much a run exercised: the main ones of its `counters`, in a fixed form. */
export interface Coverage {
  /** Committed transfers of the ledger. */
  readonly transfers: number;
  /** Transfers whose COMMIT had an unknown outcome; only of the ledger. */
  readonly unknownCommits?: number;
  /** Other successful operations: those of the other cases, and queries of the ledger's readers. */
  readonly operations: number;
  /** Faults that took effect. */
  readonly faults: number;
  /** Errors that a fault explains. */
  readonly excusedErrors?: number;
  /** Errors without a known cause. */
  readonly unexplainedErrors?: number;
  /** Verifications of the ledger that returned a total. */
  readonly verifications: number;
  /** Statements that exceeded a memory limit, by outcome. */
  readonly breaches: BreachCounts;
  /** Of those, the ledger's verifications that grew into their quota. The rest were provoked. */
  readonly verificationBreaches?: BreachCounts;
  /** How long each kind of fault kept clients waiting, the worst first; absent without faults. */
  readonly downtime?: readonly Downtime[];
  /** The periods whose load was compared with an undisturbed one; absent if there were none. */
  readonly recovery?: RecoveryCounts;
}

/** Output of `run --json`. */
export interface DocumentedSummary extends RunSummary {
  /** How much the run exercised; absent if its counters were not recorded. */
  readonly coverage?: Coverage;
}
