/** The failed requests of a run, by cause. Errors in a statement or its data are left out. */
export interface ErrorSummary {
  /** All of them. */
  readonly total: number;
  /** Write conflicts, deadlocks, lock waits and schema changes. */
  readonly conflicts: number;
  /** Limits of memory, disk and time. */
  readonly limits: number;
  /** Those that a client ended with KILL. */
  readonly kills: number;
  /** Those that a finding reports, or that follow a deliberate disconnect; absent: none. */
  readonly ofFindings?: number;
  /** Those that a fault explains, the most frequent first. */
  readonly excused: readonly ExcusedErrors[];
  /** The others, by code. */
  readonly unexplained: readonly UnexplainedErrors[];
}

/** The errors with one symptom that faults of one kind and target explain. */
export interface ExcusedErrors {
  /** Such as `kill tikv-1`. */
  readonly fault: string;
  /** Such as `storage error`. */
  readonly symptom: string;
  /** Number of errors. */
  readonly count: number;
  /** The time of the first, in µs from the start of the run. */
  readonly firstAtUs: number;
}

/** The errors with one code that have no known cause. */
export interface UnexplainedErrors {
  /** MySQL's error code; 2013 for a lost connection. */
  readonly code: number;
  /** Number of errors. */
  readonly count: number;
  /** The time of the first, in µs from the start of the run. */
  readonly firstAtUs: number;
  /** The code and the message of the first. */
  readonly example: string;
}
