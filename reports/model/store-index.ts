import type { VerdictKind } from '../../checker/checker.ts';
import type { FigureUnit } from '../../checker/figures/compared.ts';
import type { ResultRow } from '../../checker/rows/run-check.ts';
import type { Violation } from '../../rules/violation.ts';
import type { ComparedFigure } from './comparison.ts';
import type { HarmSummary, ShownFailure } from './failure-group.ts';
import type { CombinationResult, ScenarioResult } from './scenario-result.ts';

/** The data of a store's index page, newest first. */
export interface StoreIndex {
  readonly runs: readonly IndexedRun[];
  readonly soaks: readonly IndexedSoak[];
  readonly trends?: readonly NightlyTrend[];
  /** The pages that compare two results, relative to the index. */
  readonly comparisons?: readonly string[];
}

/** The figures of one scenario over the nights, or of the soaks that had the same load. */
export interface NightlyTrend {
  /** Their scenario, or else their case. */
  readonly title: string;
  /** Oldest first. */
  readonly nights: readonly TrendNight[];
  readonly figures: readonly TrendFigure[];
}

export interface TrendNight extends Pick<Indexed, 'name' | 'startedAt' | 'verdict'> {
  /** Its scenario and the values of its matrix; absent for a soak without scenarios. */
  readonly scenario?: string;
  /** Of the database. */
  readonly version: string;
  readonly commit?: string;
  /** What is clearly worse than before, and the link to a comparison that shows it. */
  readonly worse?: { readonly figures: readonly WorseFigure[]; readonly link: string };
  /** Whether a regression of every other figure is ruled out. */
  readonly isDecided: boolean;
}

export interface WorseFigure extends ComparedFigure {
  /** The start of the oldest night, if the figure is worse than on that; absent after a step. */
  readonly since?: string;
}

export interface TrendFigure {
  readonly name: string;
  readonly unit: FigureUnit;
  /** One for each night; null if it has no sample. */
  readonly values: readonly (number | null)[];
}

/** A row of the index. Links are URLs relative to the index page. */
export interface Indexed {
  readonly name: string;
  /** ISO 8601, wall time. */
  readonly startedAt: string;
  /** The id of the run of CI that produced it. */
  readonly ciRun?: string;
  readonly case: string;
  /** Its target and seeded defects; absent for a run without a result. */
  readonly tested?: string;
  /** A digest of the settings that a repetition must share; absent if they are unknown. */
  readonly settings?: string;
  readonly verdict: VerdictKind;
  readonly cause: string;
  readonly simulatedSeconds: number;
  readonly wallSeconds: number;
}

export interface IndexedRun extends Indexed {
  readonly seed: string;
  /** The time at which its workload was stopped; absent if it ran to its end. */
  readonly endedEarlyAtSeconds?: number;
  /** Preset and nemeses. */
  readonly configuration: string;
  /** That of its first violation; empty if valid. A page of an earlier release groups by it. */
  readonly signature: string;
  /** Absent if there are none. */
  readonly violations?: readonly Violation[];
  /** Seeded defects that were enabled; absent if there are none. */
  readonly defects?: string;
  /** Short hash of the commit that CI tested; empty if unknown. */
  readonly commit: string;
  /** Name of its soak; empty for a standalone run. */
  readonly soak: string;
  /** Its report; empty if there is none. */
  readonly report: string;
  readonly folder: string;
}

export interface IndexedSoak extends Indexed {
  readonly seeds: string;
  /** A digest of its settings and seeds, which its shards and its repetitions share. */
  readonly planDigest?: string;
  /** Only if it has scenarios, and was declared a night. */
  readonly firstSeed?: string;
  /** As `passed` and `failed` in its summary; absent if they are unknown. */
  readonly passedSeeds?: string;
  readonly failedSeeds?: string;
  /** `2/8`; absent if it is not a shard. */
  readonly shard?: string;
  /** Absent if it has none. */
  readonly scenarios?: readonly IndexedScenario[];
  /** The longest run time that it may generate. */
  readonly runTimeUs?: number;
  readonly outcomes: readonly (readonly [outcome: string, count: number])[];
  /** Finished seeds whose runs were not saved, and so are not among the runs of the index. */
  readonly unsavedSeeds: number;
  /** Short hash of the commit that CI tested; absent if unknown. */
  readonly commit?: string;
  readonly harms: readonly HarmSummary[];
  /** The `runDir` of a failure is empty unless the store has that run. */
  readonly failures: readonly ShownFailure[];
  /** Number of soaks with which those were compared. */
  readonly earlierSoaks: number;
  /** The reports of the seeds that those name, by seed; only those that exist. */
  readonly links: Readonly<Record<string, string>>;
  /** The failures of recent soaks of its case that it did not have, in words. */
  readonly notSeen?: readonly {
    readonly signature: string;
    readonly also?: readonly string[];
    readonly text: string;
  }[];
  /** The rows of its result. */
  readonly rows: readonly ResultRow[];
  /** Its page, or the text of an older soak; empty if it has neither. */
  readonly summary: string;
  readonly folder: string;
}

export interface IndexedScenario
  extends Pick<ScenarioResult, 'name' | 'verdict' | 'cause' | 'target'> {
  readonly combinations: readonly (Pick<CombinationResult, 'range' | 'seeds'> &
    Pick<Indexed, 'settings'>)[];
}
