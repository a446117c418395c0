import type { PlannedFault } from '../../nemesis/faults/fault.ts';
import type { Harm } from '../../rules/harm.ts';

/** A failed check of a run. Shrinking preserves its rules and its harm. */
export interface FailedCheck {
  readonly check: string;
  /** The cluster invariant that was violated; empty for other checks. */
  readonly rule: string;
  /** The sub-rule that was violated, if the check or the invariant has any. */
  readonly subRule?: string;
  /** What the violation did to users; absent if that need not be the same again. */
  readonly harm?: Harm;
  /** Time of the first violation, in virtual µs from the start of the safety phase. */
  readonly atUs?: number;
}

/** Output of `shrink --json`, also saved with the shrunk run. */
export interface ShrinkReport extends Omit<FailedCheck, 'atUs'> {
  /** Name and version of this format. */
  readonly schema: 'wavetank.shrink/1';
  /** Folder of the original run. */
  readonly run: string;
  /** The number of the failure in the result of that run; absent for the first. */
  readonly failure?: number;
  /** `complete`: no further reduction still fails. */
  readonly ending: 'complete' | 'time' | 'stopped';
  /** Size of the original run: `faults`, `clients`, `nodes`, `operations` and `seconds`. */
  readonly before: RunSize;
  /** Size of the earlier shrunk run from which the search continued; absent if there was none. */
  readonly continuedFrom?: RunSize;
  /** Size of the shrunk run. */
  readonly after: RunSize;
  /** The memory quota in bytes, `before` and `after`, if a lower one replaced hours of growth. */
  readonly quota?: { readonly before: number; readonly after: number };
  /** How each remaining fault and seeded defect contributes to the failure. */
  readonly contributions: readonly Contribution[];
  /** When the failure became inevitable; absent if runs with another timing did not show that. */
  readonly noReturn?: PointOfNoReturn;
  /** Number of trial runs. */
  readonly trials: number;
  /** Trials that were abandoned because they took too long; absent if there were none. */
  readonly timedOut?: number;
  /** Wall time that shrinking took. */
  readonly wallSeconds: number;
  /** Path of the fault plan of the shrunk run. */
  readonly plan: string;
  /** Path of the configuration file of the shrunk run. */
  readonly config: string;
  /** Its HTML report, relative to `run`; absent if nothing was removed, or the budget ran out. */
  readonly report?: string;
  /** Shell command that runs it in any checkout of the project. */
  readonly command: string;
  /** If no configuration can express the run: the folder to replay, relative to `run`. */
  readonly replayed?: string;
}

export interface RunSize {
  readonly faults: number;
  readonly clients: number;
  readonly nodes: number;
  readonly operations: number;
  /** Length of the safety phase in virtual time. */
  readonly seconds: number;
}

/** How one fault or seeded defect contributes to a failure. */
export interface Contribution {
  /** A fault, or the name of a seeded defect. */
  readonly part: PlannedFault | string;
  /** Result of the run without it: `valid`, another failure, or `not tried`. */
  readonly without: string;
  /** Thresholds of its parameters; parameters that make no difference are omitted. */
  readonly limits: readonly FailureThreshold[];
}

/** Two adjacent values: the run fails at one and passes at the other. */
export interface Boundary {
  readonly breaksAt: number;
  readonly holdsAt: number;
}

/** The threshold at which a parameter of a fault makes the run fail. */
export interface FailureThreshold extends Boundary {
  /** `length`, or a parameter of the fault. */
  readonly of: string;
}

/** When a failure became inevitable; virtual µs from the start of the safety phase. */
export interface PointOfNoReturn {
  /** Every branch with another timing from here on failed. 0: every branch fails from the start. */
  readonly lostAtUs: number;
  /** The latest time from which a branch passed with the same operations; absent if none did. */
  readonly openAtUs?: number;
  /** Branches tried at each time. */
  readonly branches: number;
  /** Branches that failed at `openAtUs`. */
  readonly failed: number;
}

/** A contribution, formatted for a table. */
export interface ContributionRow {
  readonly part: string;
  readonly without: string;
  readonly breaksAt: readonly string[];
}
