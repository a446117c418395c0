import type { VerdictKind } from '../../checker/checker.ts';

/** Everything that a store holds, for its index page: newest first. */
export interface StoreIndex {
  readonly runs: readonly IndexedRun[];
  readonly soaks: readonly IndexedSoak[];
}

/** A row of the index. Links are relative to the index page, and URLs. */
export interface Indexed {
  readonly name: string;
  /** ISO 8601, wall time. */
  readonly startedAt: string;
  readonly case: string;
  readonly verdict: VerdictKind;
  readonly cause: string;
  readonly simulatedSeconds: number;
  readonly wallSeconds: number;
}

export interface IndexedRun extends Indexed {
  readonly seed: string;
  /** Preset, scale and nemeses in a few words. */
  readonly configuration: string;
  /** Equal for runs that failed in the same way, as far as words can tell; empty if valid. */
  readonly signature: string;
  /** Signatures of the other checks that failed; absent if none did. */
  readonly also?: readonly string[];
  /** Seeded defects that it was run with; absent if there were none. */
  readonly defects?: string;
  /** The commit that CI was testing, shortened; empty if that is not known. */
  readonly commit: string;
  /** Name of the soak that it is a part of; empty if of none. */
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
  readonly failures: readonly IndexedFailure[];
  readonly summary: string;
  readonly folder: string;
}

/** A defect that a soak found. */
export interface IndexedFailure {
  readonly outcome: string;
  readonly verdict: VerdictKind;
  readonly signature: string;
  /** The check that its smallest run did not pass, and why. */
  readonly what: string;
  /** Absent if there were none. */
  readonly seededDefects?: readonly string[];
  readonly count: number;
  readonly seed: string;
  readonly command: string;
  /** Report of its smallest run, or the folder of that if there is no report. */
  readonly link: string;
}
