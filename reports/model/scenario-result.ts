import type { VerdictKind } from '../../checker/checker.ts';
import type { BreachCounts } from '../../checker/quota/breach-counts.ts';
import type { SizeCounters } from '../../checker/quota/size-counts.ts';

/** What the seeds of a scenario, or of one of its combinations, have done. */
export interface ScenarioTotals {
  /** The worst verdict of its seeds; at best unknown if it has not done what was planned. */
  readonly verdict: VerdictKind;
  /** Reason for the verdict, in one sentence. */
  readonly cause: string;
  /** What its seeds ran on, such as `simulated TiDB v8.5.0`; empty until one has finished. */
  readonly target: string;
  /** The number of seeds that have a result. */
  readonly seeds: number;
  /** Those of them that failed. */
  readonly invalidSeeds: number;
  /** Successful operations, such as the transfers of a ledger. */
  readonly operations: number;
  /** Faults that took effect. */
  readonly faults: number;
  /** Statements that exceeded their quota, and how many of them had each outcome. */
  readonly breaches: Omit<BreachCounts, 'duringFaults'>;
  /** Only of the ledger: how its verifications ended, and their peaks at full size. */
  readonly verification?: Pick<SizeCounters, 'endings' | 'peakBytes' | 'requested'>;
  /** Total virtual time of its seeds. */
  readonly simulatedSeconds: number;
}

/** The result of a scenario in a soak. */
export interface ScenarioResult extends ScenarioTotals {
  /** Its name in the configuration file. */
  readonly name: string;
  /** For each situation that it requires, how often that arose. */
  readonly required: Readonly<Record<string, number>>;
  /** Present if `shrink --keep` added it, and the failure that it repeats has occurred again. */
  readonly hasReturned?: true;
  /** One for each combination of its matrix, or a single one without values. */
  readonly combinations: readonly CombinationResult[];
}

/** The result of one combination of a scenario's matrix. */
export interface CombinationResult extends ScenarioTotals {
  /** The values of the matrix, by their keys. */
  readonly values: Readonly<Record<string, string>>;
  /** The seeds that were set aside for it, as on the command line. */
  readonly range: string;
}
