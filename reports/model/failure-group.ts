import type { VerdictKind } from '../../checker/checker.ts';
import type { Harm } from '../../rules/harm.ts';
import type { Violation } from '../../rules/violation.ts';
import type { FailureAdvice, Headline } from './run-summary.ts';
import type { ShrinkReport } from './shrink-report.ts';
import type { SoakOutcome } from './soak-outcome.ts';

/** Seeds that appear to have failed for the same reason. */
export interface FailureGroup extends FailureAdvice {
  /** The violated rule and its variant; without one, the check and its cause without numbers. */
  readonly signature: string;
  /** All that its violations did to users, the worst first; empty without a verdict. */
  readonly harms: readonly HarmSummary[];
  /** Each of its distinct violations, starting with the one that comes closest to the defect. */
  readonly violations: readonly Violation[];
  /** Present if its seeds are within `--max-unknown`. */
  readonly isTolerated?: true;
  /** Seeded defects enabled with `--bug`; absent if there are none. */
  readonly seededDefects?: readonly string[];
  /** The first soak of the store that had this failure; absent if no earlier night did. */
  readonly knownSince?: KnownSince;
  /** How these seeds ended, such as `invalid` or `hung`. */
  readonly outcome: SoakOutcome;
  /** Verdict on the database; `unknown` also for harness errors. */
  readonly verdict: VerdictKind;
  /** Number of seeds with this failure. */
  readonly count: number;
  /** Up to 20 seeds, starting with the smallest run that has the worst harm. */
  readonly seeds: readonly string[];
  /** The scenarios that had it, starting with that of the first seed; absent without scenarios. */
  readonly scenarios?: readonly string[];
  /** The check that the first seed failed. */
  readonly check: string;
  /** The cause for the first seed. */
  readonly cause: string;
  /** The violation of the first seed, with its evidence; absent if it has none. */
  readonly headline?: Headline;
  /** Signatures of the other seeds, where they differ from the first. */
  readonly also?: readonly string[];
  /** Shell command that reproduces the first seed. */
  readonly command: string;
  /** The seeds that the local cluster of the first seed had run before; absent for a new one. */
  readonly earlierSeeds?: readonly string[];
  /** Run folder of the first seed, relative to the soak folder. */
  readonly runDir: string;
  /** HTML report of the first seed, if one was written. */
  readonly report?: string;
  /** The shrunk run of the first seed, if it was shrunk. */
  readonly smallest?: Pick<ShrinkReport, 'after' | 'command' | 'contributions' | 'noReturn'> &
    Partial<Pick<ShrinkReport, 'ending'>>;
  /** Why the first seed could not be shrunk. */
  readonly notShrunk?: string;
}

/** One harm of a run, a failure or a soak, with its worst violation. */
export interface HarmSummary
  extends Pick<Violation, 'rule' | 'site' | 'finding' | 'cause' | 'isExpected'> {
  /** What happened to the users of the database. */
  readonly harm: Harm;
  /** The seed of that violation; absent if an earlier release did not record it. */
  readonly seed?: string;
  /** The run folder of that seed, relative to the soak folder; absent if it was not saved. */
  readonly runDir?: string;
  /** Number of seeds with this harm. */
  readonly count: number;
  /** Up to 20 of them, starting with `seed`; absent if there is only that. */
  readonly seeds?: readonly string[];
  /** How many operations that violation has affected, if its check can tell. */
  readonly affected?: NonNullable<Violation['affected']>;
  /** All rules whose violations did this harm. */
  readonly rules: readonly string[];
}

/** The soak that first found a failure. */
export interface KnownSince {
  /** Name of its folder. */
  readonly soak: string;
  /** Its start, in ISO 8601. */
  readonly startedAt: string;
  /** The commit that it tested; absent outside CI. */
  readonly commit?: string;
}

/** A failure on a page. */
export interface ShownFailure extends FailureGroup {
  /** Shell command that repeats the saved run of the first seed; absent if that is not possible. */
  readonly replay?: string;
}
