import type { VerdictKind } from '../../checker/checker.ts';

/** The data of a store's index page, newest first. */
export interface StoreIndex {
  readonly runs: readonly IndexedRun[];
  readonly soaks: readonly IndexedSoak[];
}

/** A row of the index. Links are URLs relative to the index page. */
export interface Indexed {
  readonly name: string;
  /** ISO 8601, wall time. */
  readonly startedAt: string;
  readonly case: string;
  /** Its target and seeded defects; absent for a run without a result. */
  readonly tested?: string;
  readonly verdict: VerdictKind;
  readonly cause: string;
  readonly simulatedSeconds: number;
  readonly wallSeconds: number;
}

export interface IndexedRun extends Indexed {
  readonly seed: string;
  /** Preset and nemeses. */
  readonly configuration: string;
  /** Equal for runs that appear to have failed for the same reason; empty if valid. */
  readonly signature: string;
  /** Signatures of the other failed checks; absent if there are none. */
  readonly also?: readonly string[];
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
  readonly outcomes: readonly (readonly [outcome: string, count: number])[];
  /** Finished seeds whose runs were not saved, and so are not among the runs of the index. */
  readonly unsavedSeeds: number;
  /** Short hash of the commit that CI tested; absent if unknown. */
  readonly commit?: string;
  readonly failures: readonly IndexedFailure[];
  /** The failures of recent soaks of its case that it did not have, in words. */
  readonly notSeen?: readonly {
    readonly signature: string;
    readonly also?: readonly string[];
    readonly text: string;
  }[];
  /** The rows of its result. */
  readonly rows: readonly (readonly [name: string, value: string])[];
  /** Its page, or the text of an older soak; empty if it has neither. */
  readonly summary: string;
  readonly folder: string;
}

/** A distinct failure that a soak found. */
export interface IndexedFailure {
  readonly outcome: string;
  readonly verdict: VerdictKind;
  readonly signature: string;
  /** The other signatures of its seeds; absent if there are none. */
  readonly also?: readonly string[];
  /** Present if its seeds are within `--max-unknown`. */
  readonly isTolerated?: true;
  /** `new`, or since when it is known; empty if there was no earlier soak to compare with. */
  readonly novelty: string;
  /** The check that its smallest run failed, and the cause. */
  readonly what: string;
  /** Absent if there are none. */
  readonly seededDefects?: readonly string[];
  readonly count: number;
  readonly seed: string;
  readonly command: string;
  /** The report of its smallest run, or else the run folder; empty if the store lacks the run. */
  readonly link: string;
}
