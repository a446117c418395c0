import type { Downtime } from '../../checker/recovery/summary.ts';

/** How much a run exercised. All counts can be added up over the runs of a soak. */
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

/** The periods of `progress.recovery`, by result. */
export interface RecoveryCounts {
  /** The load returned to its undisturbed level. */
  readonly recovered: number;
  /** It did not, and nothing harmless could explain that. */
  readonly collapsed: number;
  /** The others. */
  readonly notChecked: number;
}

/** Statements that exceeded a memory limit. On real servers: those that a client could observe. */
export interface BreachCounts {
  /** All breaches, including those that were only throttled or logged, or that a fault ended. */
  readonly total: number;
  /** Spilled to disk, and succeeded. */
  readonly spilled: number;
  /** Cancelled with an error, without a session panic. */
  readonly cancelled: number;
  /** Of the cancelled, those that had spilled before; absent if there were none. */
  readonly cancelledAfterSpill?: number;
  /** Ended by a fault, a KILL or another error. */
  readonly interrupted?: number;
  /** Ended in a session panic. */
  readonly panicked: number;
  /** Of the total, those that overlapped a fault. */
  readonly duringFaults: number;
}
