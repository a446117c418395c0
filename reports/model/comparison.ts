import type { VerdictKind } from '../../checker/checker.ts';
import type { FigureUnit } from '../../checker/figures/compared.ts';
import type { BreachCounts } from '../../checker/quota/breach-counts.ts';
import type { EndingCounts } from '../../checker/quota/pressure-counts.ts';
import type { HarmSummary } from './failure-group.ts';

/** Output of `report A B --json`. Every change is that from A to B. */
export interface ResultComparison {
  /** Name and version of this format. */
  readonly schema: 'wavetank.comparison/1';
  /** What both results are. */
  readonly kind: 'run' | 'soak';
  /** The first result. */
  readonly a: ComparedSide;
  /** The second result. */
  readonly b: ComparedSide;
  /** Only what differs. */
  readonly setup: readonly SetupDifference[];
  /** The scenarios of both soaks whose verdict has changed; absent if there are none. */
  readonly scenarios?: readonly ComparedScenario[];
  /** The failures of either result, the worst harm first. */
  readonly failures: readonly ComparedFailure[];
  /** Of two ledger runs: the quota breaches of the verification in each, if either had one. */
  readonly verification?: { readonly a: ComparedVerification; readonly b: ComparedVerification };
  /** Those that are worse or better come first, the largest change first. */
  readonly figures: readonly ComparedFigure[];
  /** Which figures are incomparable and why, and what was assumed; one sentence each. */
  readonly notes: readonly string[];
  /** Path of the HTML page; absent if it could not be written. */
  readonly page?: string;
}

/** One of the two results. */
export interface ComparedSide {
  /** Its folder. */
  readonly folder: string;
  /** Its case, its target, and its seed or the number of its seeds. */
  readonly title: string;
  /** Its verdict. */
  readonly verdict: VerdictKind;
}

/** A scenario whose verdict has changed. */
export interface ComparedScenario {
  /** Its name in the configuration file. */
  readonly name: string;
  /** Its verdict in A. */
  readonly a: VerdictKind;
  /** Its verdict in B. */
  readonly b: VerdictKind;
}

/** A part of the set-up that differs. */
export interface SetupDifference {
  /** `version`, `commit`, `faults`, `machine`, or the flag of a setting. */
  readonly name: string;
  /** Its value in A; empty if it was not set or not recorded. */
  readonly a: string;
  /** Its value in B; empty if it was not set or not recorded. */
  readonly b: string;
}

/** A distinct failure. Its fields are those of B, unless only A has it. */
export interface ComparedFailure {
  /** Whether only B has it, only A, or both. `undecided`: only A, and B could not have shown it. */
  readonly change: 'appeared' | 'disappeared' | 'remains' | 'undecided';
  /** Why B could not have shown it; only if it is undecided. */
  readonly reason?: string;
  /** All that it did to users, the worst first; empty if it only prevented a verdict. */
  readonly harms: readonly HarmSummary[];
  /** The check that failed. */
  readonly check: string;
  /** Its cause in one sentence. */
  readonly cause: string;
  /** Number of seeds that had it. */
  readonly count: number;
}

/** With `too few samples`, a regression is neither shown nor ruled out. */
export type FigureResult =
  | 'worse'
  | 'better'
  | 'no clear difference'
  | 'too few samples'
  | 'incomparable';

/** A figure that at least one of the results has measured. */
export interface ComparedFigure {
  /** Such as `latency without a fault`. */
  readonly name: string;
  /** The unit of its values. A `share` is between 0 and 1. */
  readonly unit: FigureUnit;
  /** The direction of a regression. */
  readonly worseIf: 'higher' | 'lower';
  /** Its value in all of A, as the trend shows it; absent without a sample. */
  readonly a?: number;
  /** Its value in all of B; absent without a sample. */
  readonly b?: number;
  /**
   * The values that were tested, if they differ from those of the whole results: each of the seeds
   * or cases that both have counts alike on both sides, and the others are left out.
   */
  readonly matched?: {
    readonly a: number;
    readonly b: number;
    /** Such as `3 seeds`. */
    readonly over: string;
  };
  /** The numbers of samples of A and of B that were compared. */
  readonly samples: readonly [a: number, b: number];
  /** The probability of such a difference by chance; absent if it was not tested. */
  readonly p?: number;
  /** What the samples support. */
  readonly result: FigureResult;
}

/** The quota breaches of a ledger's verification. */
export interface ComparedVerification extends BreachCounts {
  /** How all its executions ended, also those that stayed below the quota. */
  readonly endings: EndingCounts;
}
