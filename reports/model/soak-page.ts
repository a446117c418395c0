import type { VerdictKind } from '../../checker/checker.ts';
import type { Downtime } from '../../checker/recovery/summary.ts';
import type { ResultRow } from '../../checker/rows/run-check.ts';
import type { ShownFailure } from './failure-group.ts';
import type { Running } from './run-report.ts';
import type { ScenarioResult } from './scenario-result.ts';
import type { SituationRow } from './situation-row.ts';

/** The data of a soak's page. Links are relative to the page, and empty if there is no file. */
export interface SoakPageData {
  readonly verdict: VerdictKind;
  readonly cause: string;
  /** The worst harm with its seed, and how many failures are new; empty if there is neither. */
  readonly lead: string;
  /** The violations of that harm, each with the link to its report. */
  readonly leading: readonly { readonly cause: string; readonly link: string }[];
  /** The name of its folder. */
  readonly name: string;
  readonly case: string;
  /** Its target and seeded defects. */
  readonly tested: string;
  /** The seeds that were asked for, in words. */
  readonly seeds: string;
  /** ISO 8601, wall time. */
  readonly startedAt: string;
  /** How much ran, in a sentence. */
  readonly extent: string;
  readonly scenarios?: readonly ScenarioResult[] | undefined;
  readonly rows: readonly ResultRow[];
  readonly situations: readonly SituationRow[];
  /** A failure has `smallest` only if the files of that run exist. */
  readonly failures: readonly ShownFailure[];
  /** Number of soaks with which those were compared. */
  readonly earlierSoaks: number;
  /** The reports of the seeds that those name, by seed; only those that exist. */
  readonly links: Readonly<Record<string, string>>;
  /** The reports of their shrunk runs, in the same form. */
  readonly shrunkLinks: Readonly<Record<string, string>>;
  /** A sentence for each recent failure that has not recurred. */
  readonly notSeen: readonly string[];
  readonly downtime?: readonly Downtime[] | undefined;
  readonly cases: readonly PageCase[];
  /** Those that did not pass first; a large soak omits the last. */
  readonly finished: readonly PageSeed[];
  readonly seedsOmitted: number;
  readonly totals: readonly (readonly [name: string, value: string])[];
  /** Shell command that continues the soak; empty if it is complete. */
  readonly resume: string;
  readonly files: readonly (readonly [name: string, link: string])[];
  /** Present until the soak has ended. */
  readonly running?: Running & { readonly seeds: readonly RunningSeed[] };
}

/** The totals of the seeds of one case. */
export interface PageCase {
  readonly name: string;
  readonly verdict: VerdictKind;
  /** `12 valid, 1 invalid`. */
  readonly outcomes: string;
  readonly faults: number;
}

export interface PageSeed {
  readonly seed: string;
  /** Its scenario with the values of its matrix. */
  readonly scenario?: string;
  readonly verdict: VerdictKind;
  readonly outcome: string;
  readonly case: string;
  readonly target: string;
  readonly nemeses: string;
  /** Empty if it passed. */
  readonly cause: string;
  /** `lost data (ledger.acked-present)` for each harm; absent without one. */
  readonly harms?: string;
  readonly report: string;
}

/** How far a seed has come, and what it has found so far. */
export interface RunningSeed {
  readonly seed: string;
  /** Completed fraction of the safety phase, 0 to 1. */
  readonly part: number;
  /** `3:37:54 of 6:00:00 60 %`, or the phase before or after that. */
  readonly position: string;
  /** `12 spilled, 3 cancelled, 0 panics`. */
  readonly breaches: string;
  /** The first violation of each check. */
  readonly violations: readonly string[];
}
