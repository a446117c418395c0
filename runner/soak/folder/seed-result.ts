import type { VerdictKind } from '../../../checker/checker.ts';
import type { BaseComparison } from '../../../reports/model/base-comparison.ts';
import type { Coverage } from '../../../reports/model/coverage.ts';
import type { ResultCounters } from '../../../reports/model/result-counters.ts';
import type { FailureAdvice, Headline } from '../../../reports/model/run-summary.ts';
import type { SoakOutcome } from '../../../reports/model/soak-outcome.ts';
import type { Violation } from '../../../rules/violation.ts';
import type { FurtherFailure } from '../../store/json-fields.ts';
import { worseOutcome } from './soak-outcome.ts';

/** Counts of the operations, faults and cluster events of a run. */
export interface Reach {
  readonly case: string;
  readonly operations: number;
  /** Faults that took effect. */
  readonly faults: number;
  /** Counts of rare cluster events, by name. */
  readonly events: Readonly<Record<string, number>>;
}

/**
 * The result of one seed: a line of the results log. Times are wall time unless named otherwise.
 */
export interface SeedResult extends FailureAdvice {
  /** The seed as a decimal string. */
  readonly seed: string;
  /** The name of its scenario. The log omits it, because it follows from the seed and the plan. */
  readonly scenario?: string;
  /** How the run ended, such as `valid`, `invalid` or `hung`. */
  readonly outcome: SoakOutcome;
  /** Verdict on the database; `unknown` also for harness errors. */
  readonly verdict: VerdictKind;
  /** The check or harness component that failed; empty for a valid seed. */
  readonly check: string;
  /** Reason for the outcome, in one sentence. */
  readonly cause: string;
  /** The violation with its evidence; absent without one. */
  readonly headline?: Headline;
  /** All its violations, or the reason for no verdict; absent if there is neither. */
  readonly violations?: readonly Violation[];
  /** The comparison with the build that `--base` names; absent without that flag. */
  readonly base?: BaseComparison;
  /** Identifies the failure; absent if the run has no verdict. */
  readonly signature?: string;
  /** Signatures of its other symptoms; absent if there are none. */
  readonly also?: readonly string[];
  /** Its failures that are independent of that one; absent if none. */
  readonly further?: readonly FurtherFailure[];
  /** Signatures of its violations that the configuration expects; absent if there are none. */
  readonly expected?: readonly string[];
  /** Present if one of those left checks undecided. */
  readonly isCutShort?: true;
  /** Present if it failed only for known defects of TiDB. */
  readonly hasOnlyKnownDefects?: true;
  /** Present if the soak cut the run short. A resumed soak runs such a seed again if it passed. */
  readonly endedEarly?: true;
  /** Present if this seed had a newer generator than the one that began the soak. */
  readonly newerGenerator?: true;
  /** Shell command that runs this seed again. */
  readonly command: string;
  /** Run folder, relative to the soak folder; empty if the run was not saved. */
  readonly runDir: string;
  /** Such as `simulated TiDB v8.5.0`; absent if the run did not finish. */
  readonly target?: string;
  /** Trace hash; empty if the run did not finish. */
  readonly hash: string;
  /** Whether the seed was run twice and the traces were compared. */
  readonly compared: boolean;
  /** Duration of the run in virtual time. */
  readonly simulatedSeconds: number;
  /** Wall time of the run, as measured by the worker. */
  readonly wallSeconds: number;
  /** Peak resident memory of the worker, in bytes. */
  readonly peakMemoryBytes: number;
  /** Nemeses of the run. */
  readonly nemeses: readonly string[];
  /** Counts of the run; absent if it did not finish. */
  readonly reach?: Reach;
  /** The counters of its checks; absent if it did not finish. */
  readonly counters?: ResultCounters;
  /** Coverage of the run; absent if it did not finish. */
  readonly coverage?: Coverage;
  /** Checks that examined a case, separated by commas to keep a million results small. */
  readonly exercised?: string;
  /** The other checks of the run, in the same format. */
  readonly notExercised?: string;
  /** One bit for each rare path taken and fault point fired; `summary.json` has their names. */
  readonly reached?: string;
  /** The second faults that acted, in the encoding of `name-list.ts`; absent if none did. */
  readonly pairs?: string;
  /** The edge cases that operators of generated SQL met, in the same encoding. */
  readonly combinations?: string;
  /** The styles, schema changes, table features and switches that ran, separated by commas. */
  readonly dimensions?: string;
  /** On real servers: what was asked for and did not happen, such as a fault; absent if nothing. */
  readonly shortfalls?: readonly string[];
  /** The seeds that its local cluster had run before; absent for a new cluster. */
  readonly earlierSeeds?: readonly string[];
  /** Elapsed wall time of the soak, over all its sessions, when the seed finished. */
  readonly soakSeconds: number;
}

/** Whether a seed needs no further run: it was not cut short, or has failed already. */
export function isFinal({ endedEarly, outcome }: SeedResult): boolean {
  return endedEarly === undefined || outcome !== 'valid';
}

/** Whether a later result of a seed replaces the known one: it is worse, or else longer. */
export function supersedes(result: SeedResult, known: SeedResult): boolean {
  if (worseOutcome(known.outcome, result.outcome) !== known.outcome) return true;
  if (!isFinal(known)) return isFinal(result) || result.simulatedSeconds > known.simulatedSeconds;
  // A saved run is logged again when a late replay has traced its failure.
  const isSameRun = result.runDir !== '' && result.runDir === known.runDir;
  return isSameRun && result.outcome === known.outcome && result.headline !== undefined;
}

/** Seeds are decimal strings of up to 64 bits. */
export function compareSeeds(a: string, b: string): number {
  return a.length - b.length || (a < b ? -1 : Number(a > b));
}
